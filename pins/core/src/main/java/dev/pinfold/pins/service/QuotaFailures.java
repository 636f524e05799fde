package dev.pinfold.pins.service;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Keeps for a week the requests that an earlier release removed from a shared pin because they
/// exceeded their owner's byte quota. Such requests now stay on their pin, so no record is added.
///
/// Thread-safe.
public final class QuotaFailures {

  private static final Duration KEPT = Duration.ofDays(7);

  /// A request that was removed, and the reason.
  ///
  /// @param request the removed request, with only its name and the status `failed`
  public record Failed(PinRequest request, String reason) {}

  private record Stored(Cid cid, String name, String reason, Instant at) {}

  private static final RecordTable<Stored> FAILURES =
      RecordTable.of(RecordKind.QUOTA_FAILURES, Stored.class);

  private final Registry registry;
  private final Clock clock;

  QuotaFailures(Registry registry, Clock clock) {
    this.registry = registry;
    this.clock = clock;
  }

  /// Returns the failure of an owner's request, or null if there is none.
  public @Nullable Failed find(Owner owner, RequestId id) {
    Stored stored = id.owner() == owner.number() ? FAILURES.get(registry, id.toString()) : null;
    if (stored == null) {
      return null;
    }
    return new Failed(
        new PinRequest(
            id,
            stored.cid(),
            false,
            new PinSpec.Builder().name(stored.name()).build(),
            Instant.ofEpochMilli(id.millis()),
            PinStatus.FAILED,
            0),
        stored.reason());
  }

  /// Deletes the failure of an owner's request, and returns whether there was one.
  public boolean remove(Owner owner, RequestId id) {
    return id.owner() == owner.number() && FAILURES.remove(registry, id.toString());
  }

  void removeAll(Owner owner) {
    FAILURES.forEach(
        registry, (id, _) -> RequestId.parse(id).ifPresent(request -> remove(owner, request)));
  }

  void forgetExpired() {
    long oldest = clock.millis() - KEPT.toMillis();
    FAILURES.forEach(
        registry,
        (id, stored) -> {
          if (stored.at().toEpochMilli() < oldest) {
            FAILURES.remove(registry, id);
          }
        });
  }
}
