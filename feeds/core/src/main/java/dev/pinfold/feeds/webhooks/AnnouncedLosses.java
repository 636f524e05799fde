package dev.pinfold.feeds.webhooks;

import dev.pinfold.model.Cid;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The stored list of CIDs whose owners were notified that the content is unavailable, and not yet
/// that it has returned. One record covers many CIDs of one owner. An instance has only the CIDs of
/// one range, and that range's share of the limits.
///
/// Used by one thread. After a failed write, create a new instance.
final class AnnouncedLosses {

  private static final int TOTAL_MAX = 100_000;
  private static final int OWNER_MAX = 10_000;
  private static final int OWNER_SHARE_MIN = 100;

  /// @param at the time of the events in Unix milliseconds, which is part of their ids
  /// @param queued whether the events are in the queues of the owner's webhooks
  record Loss(String id, int owner, long at, boolean queued, List<String> cids) {
    static final Loss NONE = new Loss("", 0, 0, true, List.of());

    Loss queuedWith(List<String> remaining) {
      return new Loss(id, owner, at, true, remaining);
    }
  }

  private static final RecordTable<Loss> TABLE =
      RecordTable.of(RecordKind.WEBHOOK_LOSSES, Loss.class).withDefault(Loss.NONE);

  private final Registry registry;
  private final KeyRange range;
  private final Predicate<String> own;
  private final Map<String, Loss> losses = new HashMap<>();
  private final Map<Integer, Set<String>> byOwner = new HashMap<>();
  private int total;

  AnnouncedLosses(Registry registry, PinStore store, KeyRange range) {
    this.registry = registry;
    this.range = range;
    this.own = cid -> range.level() == 0 || range.contains(store.keyOf(Cid.parse(cid)));
    TABLE.forEach(
        registry,
        (_, loss) ->
            remember(
                new Loss(
                    loss.id(),
                    loss.owner(),
                    loss.at(),
                    loss.queued(),
                    loss.cids().stream().filter(own).toList())));
  }

  List<Loss> all() {
    return List.copyOf(losses.values());
  }

  boolean contains(int owner, Cid cid) {
    return byOwner.getOrDefault(owner, Set.of()).contains(cid.toString());
  }

  /// Returns the number of further CIDs that can be stored for an owner.
  int capacity(int owner) {
    int stored = byOwner.getOrDefault(owner, Set.of()).size();
    int ownerMax = Math.max(OWNER_SHARE_MIN, OWNER_MAX >> range.level());
    return Math.max(
        0, Math.min(Math.max(ownerMax, TOTAL_MAX >> range.level()) - total, ownerMax - stored));
  }

  /// Stores a record, or removes it if it has no CIDs.
  void save(Loss loss) {
    TABLE.edit(
        registry,
        loss.id(),
        old -> {
          List<String> foreign = old.cids().stream().filter(own.negate()).toList();
          List<String> cids = Stream.concat(foreign.stream(), loss.cids().stream()).toList();
          // After a split, the holder of the other half may still have to queue its events.
          boolean queued = loss.queued() && (old.queued() || foreign.isEmpty());
          return cids.isEmpty()
              ? Loss.NONE
              : new Loss(loss.id(), loss.owner(), loss.at(), queued, cids);
        });
    remember(loss);
  }

  private void remember(Loss loss) {
    Loss replaced = loss.cids().isEmpty() ? losses.remove(loss.id()) : losses.put(loss.id(), loss);
    List<String> before = replaced == null ? List.of() : replaced.cids();
    Set<String> cids = byOwner.computeIfAbsent(loss.owner(), _ -> new HashSet<>());
    before.forEach(cids::remove);
    cids.addAll(loss.cids());
    total += loss.cids().size() - before.size();
    if (cids.isEmpty()) {
      byOwner.remove(loss.owner());
    }
  }
}
