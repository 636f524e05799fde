package dev.pinfold.pins.allocation;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.allocation.Candidates.Absence;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// Records the peers that allocations have lacked, so that their return starts a sweep.
///
/// Thread-safe.
public final class AwaitedPeers {

  /// @param bytes the smallest size that did not fit
  private record Awaited(long bytes) {}

  private static final RecordTable<Awaited> PEERS =
      RecordTable.of(RecordKind.AWAITED_PEERS, Awaited.class);
  private static final RecordTable<Awaited> ROOM =
      RecordTable.of(RecordKind.AWAITED_ROOM, Awaited.class);

  private record Key(RecordTable<Awaited> table, String peer) {

    Absence absence(long bytes) {
      return new Absence(peer, table.equals(ROOM), bytes);
    }
  }

  private final Registry registry;
  private final Predicate<Absence> isOver;

  /// The absences that are not stored yet, each with the smallest size that did not fit.
  private final Map<Key, Long> missed = new ConcurrentHashMap<>();

  private final Map<Key, Long> stored = new ConcurrentHashMap<>();

  /// @param isOver tests whether a peer can accept the pins again, or was removed
  public AwaitedPeers(Registry registry, Predicate<Absence> isOver) {
    this.registry = registry;
    this.isOver = isOver;
  }

  /// Notes absences without accessing the store.
  public void miss(List<Absence> absences) {
    for (Absence absence : absences) {
      missed.merge(
          new Key(absence.full() ? ROOM : PEERS, absence.peer()), absence.bytes(), Math::min);
    }
  }

  /// Stores the absences that were noted since the last call.
  public void store() {
    missed.forEach(
        (key, bytes) -> {
          if (bytes < stored.getOrDefault(key, Long.MAX_VALUE)) {
            Awaited kept =
                key.table.update(
                    registry,
                    key.peer,
                    old -> old != null && old.bytes <= bytes ? old : new Awaited(bytes));
            stored.put(key, Objects.requireNonNull(kept).bytes);
          }
          missed.remove(key, bytes);
        });
  }

  /// Returns the smallest size that waits for room on a peer, or 0 if none does.
  public static long awaitedBytes(Registry registry, String peer) {
    return ROOM.getOrDefault(registry, peer).bytes;
  }

  /// Forgets the absences that are over, because another server may have removed their records.
  public void forgetReturned() {
    stored.entrySet().removeIf(entry -> isOver.test(entry.getKey().absence(entry.getValue())));
  }

  /// Removes the records of the absences that are over, and returns whether there were any.
  public boolean takeReturned() {
    store();
    List<Key> over = new ArrayList<>();
    Map<Key, Long> vanished = new HashMap<>(stored);
    for (RecordTable<Awaited> table : List.of(PEERS, ROOM)) {
      table.forEach(
          registry,
          (peer, record) -> {
            Key key = new Key(table, peer);
            vanished.remove(key);
            if (isOver.test(key.absence(record.bytes))) {
              over.add(key);
            }
          });
    }
    // A server that has not learned of an absence yet takes it for one that is over.
    vanished.forEach(
        (key, bytes) -> {
          stored.remove(key);
          if (!isOver.test(key.absence(bytes))) {
            missed.merge(key, bytes, Math::min);
          }
        });
    store();
    for (Key key : over) {
      stored.remove(key);
      key.table.remove(registry, key.peer());
    }
    return !over.isEmpty();
  }
}
