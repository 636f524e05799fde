package dev.pinfold.feeds.webhooks;

import dev.pinfold.model.Cid;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The stored list of CIDs whose owners were notified that the content is unavailable, and not yet
/// that it has returned. One record covers many CIDs of one owner.
///
/// Used by one thread. After a failed write, create a new instance.
final class AnnouncedLosses {

  private static final int TOTAL_MAX = 100_000;
  private static final int OWNER_MAX = 10_000;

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
  private final Map<String, Loss> losses = new HashMap<>();
  private final Map<Integer, Set<String>> byOwner = new HashMap<>();
  private int total;

  AnnouncedLosses(Registry registry) {
    this.registry = registry;
    TABLE.forEach(registry, (_, loss) -> remember(loss));
  }

  List<Loss> all() {
    return List.copyOf(losses.values());
  }

  boolean contains(int owner, Cid cid) {
    return byOwner.getOrDefault(owner, Set.of()).contains(cid.toString());
  }

  /// Returns the number of further CIDs that can be stored for an owner.
  int capacity(int owner) {
    int own = byOwner.getOrDefault(owner, Set.of()).size();
    return Math.max(0, Math.min(TOTAL_MAX - total, OWNER_MAX - own));
  }

  /// Stores a record, or removes it if it has no CIDs.
  void save(Loss loss) {
    TABLE.edit(registry, loss.id(), _ -> loss.cids().isEmpty() ? Loss.NONE : loss);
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
