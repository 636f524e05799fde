package dev.pinfold.shards.leader;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.transaction.Change;
import dev.pinfold.documents.transaction.CommittedChanges;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.ShardAssignment;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.map.Transfer;
import dev.pinfold.shards.router.RetiredLogs;
import dev.pinfold.shards.wire.ChangePage;
import dev.pinfold.shards.wire.ChangePage.Handover;
import dev.pinfold.shards.wire.Request;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Serves a shard's change log to readers. It records the commits at which the shard gained or lost
/// slots, and reports only changes in the slots that the shard owned at the time. The copying and
/// the cleanup of a transfer are therefore invisible.
///
/// Safe for use by many threads.
final class ShardChangeLog {
  private static final String OWNERSHIP = "ownership";
  private static final int HANDOVERS_KEPT = 1_000;
  private static final int COMMITS_AT_ONCE = 64;
  private static final int EXAMINED_MAX = 50_000;
  private static final int ARCHIVED_AT_ONCE = 5_000;

  /// The history of the shard's slots, which is stored with each assignment.
  ///
  /// @param epoch the epoch of that assignment. It differs from the stored assignment's if an
  ///     earlier release has written one since; the history is then unreliable.
  /// @param since the commit from which the history is complete
  record Ownership(long epoch, long since, List<Handover> handovers) {
    Ownership with(Handover handover) {
      List<Handover> all = Stream.concat(handovers.stream(), Stream.of(handover)).toList();
      return all.size() <= HANDOVERS_KEPT
          ? new Ownership(epoch, since, all)
          : new Ownership(epoch, all.getFirst().commit() + 1, all.subList(1, all.size()));
    }

    /// Returns the first handover that a reader at this position has not passed, or null.
    @Nullable Handover after(long commit, Slots slots) {
      return handovers.stream()
          .filter(each -> each.isAhead(commit, slots))
          .findFirst()
          .orElse(null);
    }
  }

  /// The shard's state at one instant. No handover that it lacks can precede its `end`.
  private record State(ShardAssignment assignment, Ownership ownership, long end) {}

  private final LeaderContext context;
  private final Database database;
  private @Nullable ShardAssignment assignment;
  private @Nullable Ownership ownership;

  ShardChangeLog(LeaderContext context) {
    this.context = context;
    this.database = context.database;
    this.assignment = context.assignment();
    Ownership stored = context.own.get(OWNERSHIP, Ownership.class);
    this.ownership =
        stored != null && assignment != null && stored.epoch() == assignment.epoch()
            ? stored
            : null;
  }

  /// Commits a new assignment together with the handover that it implies.
  ///
  /// @param write writes the assignment
  synchronized void store(ShardAssignment next, Consumer<DatabaseTransaction> write) {
    long commit = database.sequence();
    Ownership updated =
        ownership == null
            ? new Ownership(next.epoch(), assignment == null ? 0 : commit, List.of())
            : new Ownership(next.epoch(), ownership.since(), ownership.handovers());
    // Slots change only by a transfer that the shard has worked on, so its assignment names it.
    Transfer transfer = assignment == null ? null : assignment.transfer();
    if (assignment != null && !assignment.shard().slots().equals(next.shard().slots())) {
      updated =
          transfer == null
              ? new Ownership(next.epoch(), commit + 1, List.of())
              : updated.with(
                  new Handover(
                      transfer.id(),
                      transfer.target(),
                      commit,
                      assignment.shard().slots(),
                      next.shard().slots()));
    }
    Ownership stored = updated;
    database.transact(
        transaction -> {
          write.accept(transaction);
          context.own.put(transaction, OWNERSHIP, stored);
          return true;
        });
    assignment = next;
    ownership = stored;
  }

  private synchronized State state() {
    ShardAssignment now = assignment;
    if (now == null) {
      throw context.elsewhere("its replicas are still joining");
    }
    if (ownership == null) {
      Ownership first = new Ownership(now.epoch(), database.sequence(), List.of());
      context.own.put(OWNERSHIP, first);
      ownership = first;
    }
    return new State(now, ownership, database.sequence());
  }

  /// Returns the commit after which a new reader starts.
  long locate(Request.LocateChanges request) {
    long start = System.nanoTime();
    State state = state();
    context.confirm(start);
    if (state.assignment().isFenced()
        || !state.assignment().shard().slots().equals(request.slots())) {
      throw context.elsewhere("its slots are changing");
    }
    if (request.millis() == null) {
      return state.end();
    }
    // The first commit is internal, and a reader at 0 would not notice trimmed commits.
    long commit = Math.clamp(lastBefore(Instant.ofEpochMilli(request.millis())), 1, state.end());
    if (commit < state.ownership().since()
        || state.ownership().handovers().stream().anyMatch(each -> each.commit() >= commit)) {
      throw ChangePage.gone(context.id, "it was split, merged or upgraded after that time");
    }
    return commit;
  }

  private long lastBefore(Instant time) {
    return HexFormat.fromHexDigitsToLong(database.changeReader(time).position());
  }

  ChangePage read(Request.ReadChanges request) {
    long start = System.nanoTime();
    State state = state();
    context.confirm(start);
    if (state.assignment().isFenced() && request.after() == state.end()) {
      throw context.elsewhere("it is transferring slots to another shard");
    }
    return page(state, request.slots(), request.after(), request.changes());
  }

  private ChangePage page(State state, Slots slots, long after, int changesMax) {
    Handover next = state.ownership().after(after, slots);
    // The target of a fenced shard's transfer may already accept writes, so the log has no end yet.
    long end =
        state.assignment().isFenced()
            ? Long.MAX_VALUE
            : context.shard.engine().lastVisibleSequence();
    if (slots.isEmpty() && next == null && state.assignment().shard().slots().isEmpty()) {
      throw context.elsewhere("it has not received its slots yet");
    }
    if (!slots.equals(next == null ? state.assignment().shard().slots() : next.before())
        || (!slots.isEmpty() && after < state.ownership().since())) {
      throw ChangePage.gone(context.id, "the history of its slots is not known that far back");
    }
    if (slots.isEmpty() && next != null) {
      return new ChangePage(List.of(), next.commit(), end, next);
    }
    long last = next == null ? state.end() : next.commit();
    List<ChangePage.Commit> found = new ArrayList<>();
    long reached = after;
    int changes = 0;
    int examined = 0;
    // A position beyond the end is passed to the engine, which rejects it.
    while (reached != last && changes < changesMax && examined < EXAMINED_MAX) {
      List<CommittedChanges> commits = database.changes(reached, COMMITS_AT_ONCE);
      if (commits.isEmpty() || commits.getFirst().sequence() > last) {
        throw ChangePage.gone(context.id, "commit " + reached + " was lost or never existed");
      }
      for (CommittedChanges commit : commits) {
        if (commit.sequence() > last || changes >= changesMax) {
          break;
        }
        List<ChangePage.Changed> own = changesIn(commit, slots);
        if (!own.isEmpty()) {
          found.add(new ChangePage.Commit(commit.sequence(), commit.time().toEpochMilli(), own));
        }
        changes += own.size();
        examined += 1 + commit.changes().size();
        reached = commit.sequence();
      }
    }
    return new ChangePage(found, reached, end, reached == last ? next : null);
  }

  private List<ChangePage.Changed> changesIn(CommittedChanges commit, Slots slots) {
    List<ChangePage.Changed> own = new ArrayList<>();
    for (Change change : commit.changes()) {
      int collection = CollectionInfo.numberOf(change.collection());
      if (collection != 0 && slots.has(context.host.map().slot(change.id()))) {
        own.add(new ChangePage.Changed(collection, change.id(), change.kind(), change.path()));
      }
    }
    return own;
  }

  /// Archives the recent log of a shard that has given up all its slots, before it is removed.
  void archive() {
    RetiredLogs logs = new RetiredLogs(context.host.router());
    if (!logs.needs(context.id)) {
      return;
    }
    State state = state();
    long after = Math.max(state.ownership().since(), archiveStart());
    List<RetiredLogs.Segment> segments = new ArrayList<>();
    for (Handover handover : state.ownership().handovers()) {
      for (boolean more = handover.commit() >= after; more; ) {
        ChangePage page = page(state, handover.before(), after, ARCHIVED_AT_ONCE);
        segments.add(logs.write(context.id, handover.before(), after, page));
        after = page.reached();
        more = page.handover() == null;
      }
    }
    logs.complete(context.id, segments);
  }

  private long archiveStart() {
    try {
      return lastBefore(Instant.now().minus(RetiredLogs.KEPT));
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.CHANGES_GONE)) {
        throw e;
      }
      return database.changes(0, 1).getFirst().sequence();
    }
  }
}
