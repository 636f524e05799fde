package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.Attempt.Planned;
import dev.pinfold.cql.pins.changes.ChangeLog;
import dev.pinfold.cql.pins.changes.Events;
import dev.pinfold.cql.pins.changes.Fence;
import dev.pinfold.cql.pins.changes.Unfinished;
import dev.pinfold.cql.pins.counts.CountDeltas;
import dev.pinfold.cql.pins.counts.Counts;
import dev.pinfold.cql.pins.rows.RecentPins;
import dev.pinfold.cql.pins.stats.SlotStatistics;
import dev.pinfold.cql.pins.writers.Numbers;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Mutations;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.rules.Change;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Completes changes after their conditional write. It writes the secondary data of applied
/// changes, marks the others as aborted, and settles their change numbers. A failed completion is
/// retried in the background.
///
/// Safe for use by many threads.
final class Completion {

  /// Maximum wait of an answer for durable counts. In this process they are visible before.
  private static final Duration LONGEST_COUNTING = Duration.ofSeconds(10);

  private final Cql cql;
  private final Fence fence;
  private final ChangeLog log;
  private final Events events;
  private final Counts counts;
  private final Numbers numbers;
  private final Unfinished unfinished;
  private final SlotStatistics statistics;
  private final RecentPins recent;

  Completion(
      Cql cql,
      Fence fence,
      ChangeLog log,
      Events events,
      Counts counts,
      Numbers numbers,
      Unfinished unfinished,
      SlotStatistics statistics,
      RecentPins recent) {
    this.recent = recent;
    this.statistics = statistics;
    this.cql = cql;
    this.fence = fence;
    this.log = log;
    this.events = events;
    this.counts = counts;
    this.numbers = numbers;
    this.unfinished = unfinished;
  }

  private Applied applied(Attempt attempt) {
    Planned plan = attempt.plan();
    Change change = plan.change();
    List<Statement<?>> writes = new ArrayList<>(plan.lists().deletions());
    List<PinEvent> happened = attempt.events();
    if (attempt.proposal.replacesEvents() && !happened.isEmpty()) {
      writes.add(events.deletion(attempt.cid, plan.number(), plan.number()));
    }
    writes.addAll(events.writes(attempt.cid, plan.number(), happened));
    Instant at = attempt.proposal instanceof Installed ? null : plan.at();
    return new Applied(plan.number(), writes, CountDeltas.of(change.before(), change.after(), at));
  }

  /// Answers applied changes after their secondary data is durable, or will be.
  void finish(List<Attempt> attempts) {
    List<Applied> changes = new ArrayList<>();
    for (Attempt attempt : attempts) {
      Applied change = applied(attempt);
      statistics.changed(attempt.cid, attempt.plan().change(), attempt::before);
      recent.add(attempt.cid, attempt.plan().after());
      changes.add(change);
      attempt.outcome = attempt.plan().change().outcome();
    }
    counts.inOneRound(() -> changes.forEach(change -> change.count(counts)));
    try {
      List<Statement<?>> writes = new ArrayList<>();
      changes.forEach(change -> writes.addAll(change.writes()));
      cql.writeDeferred(Mutations.packed(cql, writes));
      trim(attempts);
      long end = System.nanoTime() + LONGEST_COUNTING.toNanos();
      for (Applied change : changes) {
        change.awaitCounts(Duration.ofNanos(Math.max(0, end - System.nanoTime())));
      }
      changes.forEach(change -> numbers.settle(change.number()));
    } catch (ProblemException _) {
      // The changes are applied. Their secondary data will be written by this node, or by the one
      // that takes its writer id over.
      changes.forEach(change -> unfinished.add(() -> complete(change)));
    }
  }

  private void trim(List<Attempt> attempts) {
    for (Attempt attempt : attempts) {
      if (!attempt.events().isEmpty() && Events.trims(attempt.plan().number())) {
        cql.writeDeferred(events.trimming(attempt.cid, attempt.plan().number()));
      }
    }
  }

  private void complete(Applied change) {
    cql.writeDeferred(change.writes());
    change.awaitCounts(Duration.ZERO);
    numbers.settle(change.number());
  }

  /// Marks changes as aborted that were not applied and never will be.
  void abort(List<Attempt> attempts) {
    if (attempts.isEmpty()) {
      return;
    }
    try {
      cql.writeDeferred(
          Mutations.joined(
              attempts.stream()
                  .flatMap(
                      attempt -> log.voids(attempt.plan().segment(), attempt.intent()).stream())
                  .toList()));
      attempts.forEach(attempt -> numbers.settle(attempt.plan().number()));
    } catch (ProblemException _) {
      for (Attempt attempt : attempts) {
        unfinished.add(abortion(attempt));
      }
    }
  }

  /// Returns the action that aborts the current plan of an attempt, which may get another one.
  private Runnable abortion(Attempt attempt) {
    long number = attempt.plan().number();
    List<BoundStatement> marks = log.voids(attempt.plan().segment(), attempt.intent());
    return () -> {
      cql.writeDeferred(marks);
      numbers.settle(number);
    };
  }

  /// Resolves an unknown outcome in the background, and completes the change.
  void resolveLater(Attempt attempt) {
    Applied change = applied(attempt);
    Planned plan = attempt.plan();
    Runnable abortion = abortion(attempt);
    unfinished.add(() -> {
      if (change.isCounted() || fence.applied(attempt.cid, plan.number())) {
        change.count(counts);
        complete(change);
      } else {
        abortion.run();
      }
    });
  }
}
