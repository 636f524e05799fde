package dev.pinfold.shards.leader;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Access;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.lock.rules.LockRequest;
import dev.pinfold.documents.transaction.CollectionState;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.value.Portable;
import dev.pinfold.shards.leader.SlotCopier.Progress;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardAssignment;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.map.Transfer;
import dev.pinfold.shards.router.Router;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import dev.pinfold.shards.wire.RetryableErrors;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs a shard's steps in a slot transfer. As the target, it copies the documents. When the
/// transfer is decided, it deletes the documents that the shard does not own. A new leader resumes
/// from the stored progress.
///
/// Not thread-safe.
record TransferWorker(LeaderContext context, Decisions decisions) {
  private static final System.Logger LOG = System.getLogger(TransferWorker.class.getName());
  private static final String PROGRESS = "progress";
  private static final int DELETED_AT_ONCE = 500;

  /// Runs the next step.
  ///
  /// @return whether another step should run immediately
  boolean step(ShardAssignment assignment, Transfer transfer) {
    boolean isTarget = transfer.target() == context.id;
    if (transfer.isOpen()) {
      return isTarget && assignment.shard().stage() == Shard.Stage.READY && takeOrUndo(transfer);
    }
    if (isTarget == (transfer.step() == Transfer.Step.FLIPPED)) {
      return false;
    }
    // A shard without slots is removed entirely, so its documents need no cleanup.
    if (assignment.shard().slots().isEmpty() ? retire() : clean(transfer.slots())) {
      report(new Event.Cleaned(transfer.id()));
    }
    return false;
  }

  /// Archives the change log of a shard without slots. Returns whether the shard can be removed.
  private boolean retire() {
    try {
      context.changes.archive();
    } catch (ProblemException e) { // Removing the shard frees space, so it must not wait for any.
      if (!e.problem().code().equals(ErrorCodes.DISK_FULL)) {
        throw e;
      }
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot archive the change log of shard " + context.id + ": " + e.problem().message());
    }
    return decisions.areGone();
  }

  private void report(Event event) {
    context.host.router().amend(event);
  }

  private boolean takeOrUndo(Transfer transfer) {
    try {
      return take(transfer);
    } catch (ProblemException e) {
      if (RetryableErrors.isRetryable(e)
          || e.problem().kind() == Problem.Kind.BUSY
          || context.leadership.hasEnded()) {
        throw e;
      }
      LOG.log(
          System.Logger.Level.WARNING,
          "shard "
              + context.id
              + " cannot import slots "
              + transfer.slots()
              + ", so the transfer is rolled back: "
              + e.problem().message());
      report(new Event.Undo(transfer.id()));
      return false;
    }
  }

  /// Returns whether a shard's database has all documents of a transfer to it.
  static boolean hasCopied(Database database, Transfer transfer) {
    Progress stored = LeaderContext.ownRecords(database).get(PROGRESS, Progress.class);
    return stored != null && stored.transfer() == transfer.id() && stored.whole();
  }

  private boolean take(Transfer transfer) {
    Progress stored = context.own.get(PROGRESS, Progress.class);
    Progress at = stored == null || stored.transfer() != transfer.id() ? null : stored;
    if (at != null && at.whole()) {
      report(new Event.Copied(transfer.id()));
      return false;
    }
    SlotCopier.Outcome outcome =
        new SlotCopier(
                transfer.id(),
                new RemoteSource(context.host.router(), transfer),
                (delivery, progress) -> write(transfer, delivery, progress))
            .step(at);
    if (transfer.step() == Transfer.Step.COPYING && outcome == SlotCopier.Outcome.CAUGHT_UP) {
      report(new Event.CaughtUp(transfer.id()));
    }
    return outcome != SlotCopier.Outcome.ENDED;
  }

  /// Reads from the leader of a transfer's source.
  private record RemoteSource(Router router, Transfer transfer) implements SlotCopier.Source {
    @Override
    public Reply.Delivery pull(int collection, @Nullable String after) {
      return ask(new Request.Pull(transfer.source(), transfer.slots(), collection, after));
    }

    @Override
    public Reply.Delivery follow(long commit) {
      return ask(new Request.Follow(transfer.source(), transfer.id(), transfer.slots(), commit));
    }

    private Reply.Delivery ask(Request request) {
      return router.ask(transfer.source(), request, Reply.Delivery.class);
    }
  }

  /// Commits documents together with the progress.
  ///
  /// @return false if the transfer has been completed or rolled back in the meantime
  private boolean write(Transfer transfer, Reply.Delivery delivery, Progress progress) {
    List<Reply.Moved> documents =
        delivery.documents().stream()
            .filter(each -> !context.host.map().isDropped(each.collection()))
            .toList();
    Map<String, Long> deltas = new HashMap<>();
    if (delivery.counters() != null) {
      deltas.putAll(delivery.counters());
      shares(transfer.slots()).forEach((share, value) -> deltas.merge(share, -value, Long::sum));
    }
    Engine engine = context.shard.engine();
    List<LockRequest.WriteDocument> locks =
        documents.stream()
            .map(
                each ->
                    new LockRequest.WriteDocument(
                        engine.collection(CollectionInfo.stored(each.collection())).id(),
                        each.id().getBytes(UTF_8)))
            .toList();
    Transfer now = Objects.requireNonNull(context.assignment()).transfer();
    if (now == null || now.id() != transfer.id() || !now.isOpen()) {
      return false;
    }
    return engine.transact(
        "import slots",
        Durability.SYNCED,
        locks,
        transaction -> {
          for (Reply.Moved each : documents) {
            CollectionState collection =
                engine.collection(CollectionInfo.stored(each.collection()));
            if (each.document() == null) {
              transaction.delete(collection, each.id());
            } else {
              transaction.copy(collection, each.id(), Portable.reader(each.document()));
            }
          }
          deltas.forEach(transaction::add);
          RecordStore.parts(PROGRESS, progress)
              .forEach(
                  (id, body) ->
                      transaction.put(engine.collection(context.own.collection()), id, body));
          return true;
        });
  }

  private Map<String, Long> shares(Slots slots) {
    try (ReadView view = context.database.readView()) {
      return LeaderContext.counters(view, "", slots);
    }
  }

  /// Deletes the documents and counters in a range of slots.
  private boolean clean(Slots slots) {
    for (int number : context.collections()) {
      String collection = CollectionInfo.stored(number);
      for (List<String> ids = ids(collection, slots, null);
          !ids.isEmpty();
          ids = ids(collection, slots, ids.getLast())) {
        List<String> some = ids;
        Access access = context.database.access();
        some.forEach(id -> access.writes(collection, id));
        context.database.transact(
            access,
            transaction -> {
              some.forEach(id -> transaction.delete(collection, id));
              return true;
            });
      }
    }
    Map<String, Long> shares = shares(slots);
    return context.database.transact(
        transaction -> {
          shares.forEach((share, value) -> transaction.add(share, -value));
          return true;
        });
  }

  private List<String> ids(String collection, Slots slots, @Nullable String after) {
    List<String> ids = new ArrayList<>();
    try (ReadView view = context.database.readView();
        DocumentCursor all = view.scan(collection, slots.from(), slots.to(), after)) {
      while (ids.size() < DELETED_AT_ONCE && all.next()) {
        ids.add(all.id());
      }
    }
    return ids;
  }
}
