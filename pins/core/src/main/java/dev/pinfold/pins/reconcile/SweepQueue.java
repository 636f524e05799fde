package dev.pinfold.pins.reconcile;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The sweeps in the registry. Any server can add one. Thread-safe.
final class SweepQueue {

  private static final RecordTable<SweepRecord> SWEEPS =
      RecordTable.of(RecordKind.SWEEPS, SweepRecord.class);

  /// A record that consists of one time.
  record Time(@JsonValue Instant time) {}

  private static final RecordTable<Time> REPEATS =
      RecordTable.of(RecordKind.SWEEP_REPEATS, Time.class);

  private static final int SWEEPS_MAX = 20_000;

  /// The subject of a sweep for several new peers sorts before the sweeps that wait for it.
  private static final String MERGED = " merged ";

  private final Registry registry;
  private final Fleet fleet;

  SweepQueue(Registry registry, Fleet fleet) {
    this.registry = registry;
    this.fleet = fleet;
  }

  /// Starts or restarts a sweep.
  void begin(SweepId id) {
    begin(id, "");
  }

  /// @param cids see [SweepRecord#cids]
  void begin(SweepId id, String cids) {
    SWEEPS.put(registry, id.stored(), SweepRecord.start(UUID.randomUUID().toString(), cids));
  }

  /// Starts a sweep now, and restarts it once all servers know its cause. Until then, they can
  /// allocate pins behind its cursor by their outdated view of the peers.
  void beginTwice(SweepId id) {
    REPEATS.put(registry, id.stored(), new Time(fleet.now()));
    begin(id);
  }

  /// Restarts the sweeps whose causes all servers have read by now.
  void repeatDue() {
    REPEATS.forEach(
        registry,
        (id, started) -> {
          if (fleet.isKnownToAllServers(started.time)) {
            begin(SweepId.parse(id));
            REPEATS.replaceIf(registry, id, started::equals, null);
          }
        });
  }

  @Nullable SweepRecord get(SweepId id) {
    return SWEEPS.get(registry, id.stored());
  }

  /// Returns all sweeps in the order of their ids.
  Map<SweepId, SweepRecord> all() {
    Map<SweepId, SweepRecord> all = new LinkedHashMap<>();
    SWEEPS.list(registry, "", SWEEPS_MAX).forEach((id, sweep) -> all.put(SweepId.parse(id), sweep));
    return all;
  }

  /// Replaces a record, or removes it if `next` is null. Returns false if the sweep was restarted
  /// or continued by another server meanwhile.
  boolean replace(SweepId id, SweepRecord expected, @Nullable SweepRecord next) {
    AtomicBoolean replaced = new AtomicBoolean();
    SWEEPS.replaceIf(
        registry,
        id.stored(),
        stored -> {
          replaced.set(stored.equals(expected));
          return replaced.get();
        },
        next);
    return replaced.get();
  }

  /// Replaces the sweeps of several new peers by one, and returns whether it did. A running merged
  /// sweep is never restarted, so a peer that keeps returning cannot prevent it from finishing.
  boolean mergeJoined(Map<SweepId, SweepRecord> all) {
    List<SweepId> joined =
        all.keySet().stream().filter(id -> id.reason() == SweepId.Reason.JOINED).toList();
    if (joined.size() < 2
        || all.entrySet().stream()
            .anyMatch(
                each -> each.getKey().subject().startsWith(MERGED) && !each.getValue().parked())) {
      return false;
    }

    // The id is new, because another server may be about to remove the previous merged sweep.
    begin(new SweepId(SweepId.Reason.JOINED, MERGED + UUID.randomUUID()));
    joined.forEach(id -> SWEEPS.remove(registry, id.stored()));
    return true;
  }
}
