package dev.pinfold.pins.rules;

import dev.pinfold.model.Charges;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Builds the [markers][RequestId#isMarker] of a pin. The rules change only their summaries, and
/// this class derives the stored requests.
final class MarkerRequests {

  private MarkerRequests() {}

  static RequestId blockSize(Pin pin, long bytes) {
    return RequestId.ofBlockSize(Math.min(bytes, RequestId.BLOCK_BYTES_MAX), tie(pin));
  }

  static RequestId quotaCheck(Pin pin) {
    return RequestId.ofQuotaCheck(tie(pin));
  }

  private static long tie(Pin pin) {
    return UUID.nameUUIDFromBytes(pin.cid().bytes()).getLeastSignificantBits();
  }

  static RequestRef ref(RequestId id) {
    return new RequestRef(id, false, PinMode.DIRECT, 1, 1);
  }

  /// Adds the creation and the removal of markers to a change.
  static Change complete(Change change) {
    Pin before = change.before();
    Pin after = change.after();
    List<RequestId> old = of(before);
    List<RequestId> next = of(after);
    if (old.equals(next)) {
      return change;
    }
    List<PinRequest> put = new ArrayList<>(change.put());
    List<PinRequest> removed = new ArrayList<>(change.removed());
    if (before != null) {
      old.stream().filter(id -> !next.contains(id)).forEach(id -> removed.add(request(id, before)));
    }
    if (after != null) {
      next.stream().filter(id -> !old.contains(id)).forEach(id -> put.add(request(id, after)));
    }
    return new Change(before, after, put, removed, change.events(), change.outcome());
  }

  private static List<RequestId> of(@Nullable Pin pin) {
    if (pin == null) {
      return List.of();
    }
    RequestId size = Charges.blockSize(pin);
    if (AdmissionRules.hasUnchecked(pin)) {
      return size == null ? List.of(quotaCheck(pin)) : List.of(quotaCheck(pin), size);
    }
    return size == null ? List.of() : List.of(size);
  }

  private static PinRequest request(RequestId id, Pin pin) {
    PinSpec spec =
        new PinSpec.Builder()
            .name(id.isBlockSize() ? "size of the root block" : "pending quota check")
            .mode(PinMode.DIRECT)
            .replication(1, 1)
            .metadata(
                Map.of(
                    DirectRules.SUCCESSOR_CID,
                    pin.cid().toString(),
                    DirectRules.SUCCESSOR_REQUEST,
                    RequestId.of(0, id.owner(), id.uuid().getLeastSignificantBits()).toString()))
            .build();
    return new PinRequest(id, pin.cid(), false, spec, Instant.EPOCH, pin.status(), pin.version());
  }
}
