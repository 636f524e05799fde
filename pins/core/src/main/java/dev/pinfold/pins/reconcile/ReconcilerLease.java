package dev.pinfold.pins.reconcile;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Selects the one server that moves replicas or resolves tracked names, so that the limits hold
/// for
/// the whole cluster. No replica's safety depends on it. After [#start], a server may take the
/// lease that it found then, so a failover does not wait for it.
///
/// Not thread-safe.
public final class ReconcilerLease {

  private final Registry registry;
  private final String id;
  private final Duration term;
  private final Runnable onTakeover;
  private final String self = UUID.randomUUID().toString();
  private boolean started;
  private byte @Nullable [] inherited;
  private boolean held;

  /// @param onTakeover runs when this server succeeds another one
  public ReconcilerLease(Registry registry, String id, Duration term, Runnable onTakeover) {
    this.id = id;
    this.term = term;
    this.registry = registry;
    this.onTakeover = onTakeover;
  }

  /// Reads the lease of the predecessor on the first call.
  void start() {
    if (!started) {
      inherited = RecordKind.RECONCILER_LEASE.get(registry, id);
      started = true;
    }
  }

  /// Acquires or renews the lease, and returns whether this server has it.
  public boolean acquire(Instant now) {
    byte[] stored = RecordKind.RECONCILER_LEASE.get(registry, id);
    held &= isOwn(stored);
    if (isDue(stored, now)) {
      stored =
          RecordKind.RECONCILER_LEASE.update(
              registry, id, old -> isDue(old, now) ? encode(now) : old);
    }
    if (isOwn(stored) && !held) {
      onTakeover.run();
    }
    held = isOwn(stored);
    return held;
  }

  private boolean isOwn(byte @Nullable [] stored) {
    return stored != null && RecordJson.read(stored).path("server").asText().equals(self);
  }

  private boolean isDue(byte @Nullable [] stored, Instant now) {
    return stored == null
        || Arrays.equals(stored, inherited)
        || Reconciler.hasElapsed(
            isOwn(stored) ? term.dividedBy(3) : term,
            Instant.ofEpochMilli(RecordJson.read(stored).path("renewed").asLong()),
            now);
  }

  private byte[] encode(Instant now) {
    return RecordJson.write(
        JsonNodeFactory.instance
            .objectNode()
            .put("server", self)
            .put("renewed", now.toEpochMilli()));
  }
}
