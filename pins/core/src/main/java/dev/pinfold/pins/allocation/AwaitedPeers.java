package dev.pinfold.pins.allocation;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.allocation.Candidates.Absence;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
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

  private record Key(RecordKind kind, String peer) {

    Absence absence(long bytes) {
      return new Absence(peer, kind == RecordKind.AWAITED_ROOM, bytes);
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
      RecordKind kind = absence.full() ? RecordKind.AWAITED_ROOM : RecordKind.AWAITED_PEERS;
      missed.merge(new Key(kind, absence.peer()), absence.bytes(), Math::min);
    }
  }

  /// Stores the absences that were noted since the last call.
  public void store() {
    missed.forEach(
        (key, bytes) -> {
          if (bytes < stored.getOrDefault(key, Long.MAX_VALUE)) {
            byte[] record =
                RecordJson.write(JsonNodeFactory.instance.objectNode().put("bytes", bytes));
            byte[] kept =
                key.kind()
                    .update(
                        registry,
                        key.peer(),
                        old -> old != null && bytes(old) <= bytes ? old : record);
            stored.put(key, bytes(Objects.requireNonNull(kept)));
          }
          missed.remove(key, bytes);
        });
  }

  /// Returns the smallest size that waits for room on a peer, or 0 if none does.
  public static long awaitedBytes(Registry registry, String peer) {
    byte[] record = RecordKind.AWAITED_ROOM.get(registry, peer);
    return record == null ? 0 : bytes(record);
  }

  private static long bytes(byte[] record) {
    return RecordJson.read(record).path("bytes").asLong();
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
    for (RecordKind kind : List.of(RecordKind.AWAITED_PEERS, RecordKind.AWAITED_ROOM)) {
      kind.forEach(
          registry,
          (peer, record) -> {
            Key key = new Key(kind, peer);
            vanished.remove(key);
            if (isOver.test(key.absence(bytes(record)))) {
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
      key.kind().remove(registry, key.peer());
    }
    return !over.isEmpty();
  }
}
