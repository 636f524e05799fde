package dev.pinfold.pins.tracking;

import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.pins.names.NameError;
import dev.pinfold.pins.names.NameRecords;
import dev.pinfold.pins.names.Resolution;
import dev.pinfold.pins.names.TrackedName;
import dev.pinfold.pins.names.Versions.Version;
import dev.pinfold.pins.service.Services;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Stores the result of a resolution, if it has to be stored.
record NameUpdater(Services services, NameRecords records) {

  /// An unchanged result is stored only this often, to record its time.
  static final Duration CHECKPOINT = Duration.ofHours(1);

  /// Stores a result that has changed, and completes a requested refresh.
  ///
  /// @param name the state in which the resolution began
  /// @return the name's new state, or null if it no longer exists
  @Nullable TrackedName store(TrackedName name, Resolution result) {
    Resolution before = name.resolution();
    if (!name.refresh() && !mustStore(before, result)) {
      return records.find(name.id());
    }
    TrackedName updated =
        records.update(
            name.id(),
            stored -> {
              if (!stored.resolution().equals(before)) {
                // Another server has stored a result, which may be newer.
                return stored;
              }
              return name.refresh()
                  ? stored
                      .with(result)
                      .withRefresh(false)
                      .with(stored.versions().withRejections(List.of()))
                  : stored.with(result);
            });
    if (updated != null && name.refresh()) {
      retryFailed(updated, result);
    }
    return updated;
  }

  private static boolean mustStore(Resolution before, Resolution result) {
    Instant stored = before.attempted();
    return stored == null
        || Duration.between(stored, result.attempted()).abs().compareTo(CHECKPOINT) >= 0
        || !Objects.equals(before.target(), result.target())
        || !before.marks().equals(result.marks())
        || !code(before.error()).equals(code(result.error()));
  }

  private static String code(@Nullable NameError error) {
    return error == null ? "" : error.code();
  }

  private void retryFailed(TrackedName name, Resolution result) {
    Version pending = name.versions().pending();
    PinRequest request = pending == null ? null : services.store().request(pending.request());
    Resolution.Target target = result.target();
    if (request != null
        && request.status() == PinStatus.FAILED
        && target != null
        && target.cid().equals(request.cid())
        && !services.pins().isDenied(request.cid())) {
      VersionWriter.actor(name)
          .run(
              () ->
                  services
                      .pins()
                      .recover(List.of(request.cid()), null, owner -> owner == request.owner())
                      .getFirst()
                      .orThrow());
    }
  }
}
