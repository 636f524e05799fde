package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.Attempt.Planned;
import dev.pinfold.cql.pins.changes.ChangeLog;
import dev.pinfold.cql.pins.changes.Fence;
import dev.pinfold.cql.pins.lists.Lists;
import dev.pinfold.cql.pins.rows.History;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.cql.pins.writers.Writers;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Decided;
import dev.pinfold.cql.session.Decision;
import dev.pinfold.cql.session.Mutations;
import dev.pinfold.pins.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Commits planned changes. It writes their intents and new list entries, and then executes the
/// conditional batches that decide whether they are applied.
///
/// Safe for use by many threads.
final class ChangeDecider {

  private final Cql cql;
  private final Slots slots;
  private final Writers writers;
  private final KnownPins known;
  private final Lists lists;
  private final ChangeLog log;
  private final History history;
  private final Batches batches;
  private final Fence fence;
  private final Completion completion;

  ChangeDecider(
      Cql cql,
      Slots slots,
      Writers writers,
      KnownPins known,
      Lists lists,
      ChangeLog log,
      History history,
      Batches batches,
      Fence fence,
      Completion completion) {
    this.cql = cql;
    this.slots = slots;
    this.writers = writers;
    this.known = known;
    this.lists = lists;
    this.log = log;
    this.history = history;
    this.batches = batches;
    this.fence = fence;
    this.completion = completion;
  }

  /// Writes everything that must be durable before the decisions.
  ///
  /// @throws ProblemException if that fails, after aborting all changes
  void prepare(List<Attempt> planned) {
    try {
      List<Statement<?>> writes = new ArrayList<>();
      for (Attempt attempt : planned) {
        Planned plan = attempt.plan();
        writes.addAll(plan.lists().puts());
        writes.addAll(log.write(plan.segment(), attempt.intent()));
        attempt.marker = marker(attempt, writes);
      }
      cql.write(Mutations.packed(cql, writes));
      // After the intents: a node that takes the writer id over later finds them.
      writers.awaitLease();
    } catch (ProblemException e) {
      // Some intents may be written, or may still arrive.
      completion.abort(planned);
      throw e;
    }
    for (Attempt attempt : planned) {
      lists.written(attempt.plan().lists(), attempt.plan().number());
    }
  }

  /// Returns the columns of a change's marker, and adds the write of the state that it refers to.
  private Map<String, Object> marker(Attempt attempt, List<Statement<?>> writes) {
    Stored before = attempt.seen.stored();
    if (before.pin() == null) {
      return before.columns();
    }
    Planned plan = attempt.plan();
    writes.addAll(history.writes(writers.number(), plan.number(), before, plan.change().after()));
    return History.reference(writers.number());
  }

  /// Decided changes. Those with an unknown outcome are in neither list.
  record Results(List<Attempt> applied, List<Attempt> aborted) {}

  Results decide(List<Attempt> planned) {
    List<Attempt> applied = new ArrayList<>();
    List<Attempt> aborted = new ArrayList<>();
    for (List<Attempt> wave : waves(planned)) {
      List<Decided> decisions = Decided.all(cql, wave.stream().map(batches::of).toList());
      for (int i = 0; i < wave.size(); i++) {
        Attempt attempt = wave.get(i);
        boolean cached = attempt.guessed && !attempt.isNew();
        switch (decisions.get(i)) {
          case Decided.Was(Decision.Applied _) -> {
            Planned plan = attempt.plan();
            known.applied(attempt.cid, plan.after(), cached, plan.bytes());
            if (attempt.guessed && attempt.isNew()) {
              known.requested(true);
            }
            applied.add(attempt);
          }
          case Decided.Was(Decision.Refused _) -> {
            known.overtaken(attempt.cid, cached);
            attempt.haveRead();
            aborted.add(attempt);
          }
          case Decided.Was(Decision.Unknown(Problem problem)) -> {
            known.overtaken(attempt.cid, false);
            attempt.haveRead();
            resolve(attempt, problem, applied, aborted);
          }
          case Decided.Unsent(ProblemException e) -> {
            attempt.refuse(e.problem());
            aborted.add(attempt);
          }
        }
      }
    }
    return new Results(applied, aborted);
  }

  /// Separates changes of one slot, which would compete.
  private List<List<Attempt>> waves(List<Attempt> attempts) {
    List<List<Attempt>> waves = new ArrayList<>();
    Map<Integer, Integer> waveOfSlot = new HashMap<>();
    for (Attempt attempt : attempts) {
      int wave = waveOfSlot.merge(slots.of(attempt.cid), 1, Integer::sum) - 1;
      if (wave == waves.size()) {
        waves.add(new ArrayList<>());
      }
      waves.get(wave).add(attempt);
    }
    return waves;
  }

  /// Resolves an unknown outcome, now or in the background.
  private void resolve(
      Attempt attempt, Problem problem, List<Attempt> applied, List<Attempt> aborted) {
    try {
      (fence.applied(attempt.cid, attempt.plan().number()) ? applied : aborted).add(attempt);
    } catch (ProblemException _) {
      attempt.outcome = new Outcome.Unknown(problem);
      completion.resolveLater(attempt);
    }
  }
}
