package dev.pinfold.shards.leader;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Access;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.lock.rules.LockRequest;
import dev.pinfold.documents.transaction.CollectionState;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.value.Portable;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Listing;
import dev.pinfold.shards.map.Orders;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.map.Transfer;
import dev.pinfold.shards.wire.Refusals;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A shard's own steps in a transfer: it copies as the target, and deletes what is not its own in
/// the end. A new leader goes on where the last one was.
///
/// For one thread.
record Transferring(Office office, Decisions decisions) {
  private static final System.Logger LOG = System.getLogger(Transferring.class.getName());
  private static final String PROGRESS = "progress";
  private static final int DELETED_AT_ONCE = 500;

  /// With so few changes in one answer the target is near enough for the fence.
  private static final int FEW = 250;

  /// How far the target is, stored with the documents.
  ///
  /// @param commit of the source, behind which changes are yet to be followed
  /// @param collection of the last document that was pulled
  /// @param whole whether it has all, behind the fence
  record Progress(
      long transfer,
      long commit,
      int collection,
      @Nullable String after,
      boolean pulled,
      boolean whole) {}

  /// Does what is next.
  ///
  /// @return whether there is more to do at once
  boolean step(Orders orders, Transfer transfer) {
    boolean isTarget = transfer.target() == office.id;
    if (transfer.isOpen()) {
      return isTarget && orders.shard().stage() == Shard.Stage.READY && takeOrUndo(transfer);
    }
    if (isTarget == (transfer.step() == Transfer.Step.FLIPPED)) {
      return false;
    }
    // A shard without slots goes as a whole.
    if (orders.shard().slots().isEmpty() ? decisions.areGone() : clean(transfer.slots())) {
      report(new Event.Cleaned(transfer.id()));
    }
    return false;
  }

  private void report(Event event) {
    office.host.router().amend(event);
  }

  private boolean takeOrUndo(Transfer transfer) {
    try {
      return take(transfer);
    } catch (ProblemException e) {
      if (Refusals.isPassing(e)
          || e.problem().kind() == Problem.Kind.BUSY
          || office.leadership.hasEnded()) {
        throw e;
      }
      LOG.log(
          System.Logger.Level.WARNING,
          "shard "
              + office.id
              + " cannot take the slots "
              + transfer.slots()
              + ", which stay where they are: "
              + e.problem().message());
      report(new Event.Undo(transfer.id()));
      return false;
    }
  }

  private boolean take(Transfer transfer) {
    Progress stored = office.own.get(PROGRESS, Progress.class);
    Progress at = stored == null || stored.transfer() != transfer.id() ? null : stored;
    int source = transfer.source();
    if (at != null && at.whole()) {
      report(new Event.Copied(transfer.id()));
      return false;
    }
    if (at == null || !at.pulled()) {
      Reply.Delivery next =
          office
              .host
              .router()
              .ask(
                  source,
                  new Request.Pull(
                      source,
                      transfer.slots(),
                      at == null ? 0 : at.collection(),
                      at == null ? null : at.after()),
                  Reply.Delivery.class);
      Reply.Moved last = next.more() ? next.documents().getLast() : null;
      return write(
          transfer,
          next,
          new Progress(
              transfer.id(),
              at == null ? next.commit() : at.commit(),
              last == null ? 0 : last.collection(),
              last == null ? null : last.id(),
              last == null,
              false));
    }
    Reply.Delivery next =
        office
            .host
            .router()
            .ask(
                source,
                new Request.Follow(source, transfer.id(), transfer.slots(), at.commit()),
                Reply.Delivery.class);
    Progress reached =
        new Progress(transfer.id(), next.commit(), 0, null, true, next.counters() != null);
    if (!reached.equals(at) && !write(transfer, next, reached)) {
      return false;
    }
    if (transfer.step() == Transfer.Step.COPYING && !next.more() && next.documents().size() < FEW) {
      report(new Event.CaughtUp(transfer.id()));
    }
    return true;
  }

  /// Commits documents together with the progress.
  ///
  /// @return false if the transfer is decided by now
  private boolean write(Transfer transfer, Reply.Delivery delivery, Progress progress) {
    List<Reply.Moved> documents =
        delivery.documents().stream()
            .filter(each -> !office.host.map().isDropped(each.collection()))
            .toList();
    Map<String, Long> deltas = new HashMap<>();
    if (delivery.counters() != null) {
      deltas.putAll(delivery.counters());
      shares(transfer.slots()).forEach((share, value) -> deltas.merge(share, -value, Long::sum));
    }
    Engine engine = office.shard.engine();
    List<LockRequest.WriteDocument> locks =
        documents.stream()
            .map(
                each ->
                    new LockRequest.WriteDocument(
                        engine.collection(Listing.stored(each.collection())).id(),
                        each.id().getBytes(UTF_8)))
            .toList();
    Transfer now = Objects.requireNonNull(office.orders()).transfer();
    if (now == null || now.id() != transfer.id() || !now.isOpen()) {
      return false;
    }
    return engine.transact(
        "take slots",
        Durability.SYNCED,
        locks,
        transaction -> {
          for (Reply.Moved each : documents) {
            CollectionState collection = engine.collection(Listing.stored(each.collection()));
            if (each.document() == null) {
              transaction.delete(collection, each.id());
            } else {
              transaction.copy(collection, each.id(), Portable.reader(each.document()));
            }
          }
          deltas.forEach(transaction::add);
          Ledger.parts(PROGRESS, progress)
              .forEach(
                  (id, body) ->
                      transaction.put(engine.collection(office.own.collection()), id, body));
          return true;
        });
  }

  private Map<String, Long> shares(Slots slots) {
    try (ReadView view = office.database.readView()) {
      return Office.counters(view, "", slots);
    }
  }

  /// Deletes the documents and counters of some slots.
  private boolean clean(Slots slots) {
    for (int number : office.collections()) {
      String collection = Listing.stored(number);
      for (List<String> ids = ids(collection, slots, null);
          !ids.isEmpty();
          ids = ids(collection, slots, ids.getLast())) {
        List<String> some = ids;
        Access access = office.database.access();
        some.forEach(id -> access.writes(collection, id));
        office.database.transact(
            access,
            transaction -> {
              some.forEach(id -> transaction.delete(collection, id));
              return true;
            });
      }
    }
    Map<String, Long> shares = shares(slots);
    return office.database.transact(
        transaction -> {
          shares.forEach((share, value) -> transaction.add(share, -value));
          return true;
        });
  }

  private List<String> ids(String collection, Slots slots, @Nullable String after) {
    List<String> ids = new ArrayList<>();
    try (ReadView view = office.database.readView();
        DocumentCursor all = view.scan(collection, slots.from(), slots.to(), after)) {
      while (ids.size() < DELETED_AT_ONCE && all.next()) {
        ids.add(all.id());
      }
    }
    return ids;
  }
}
