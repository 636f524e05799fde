package dev.pinfold.pins.quotas;

import dev.pinfold.model.Charges;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.requests.Retentions;
import dev.pinfold.pins.rules.AdmissionRules;
import dev.pinfold.pins.rules.DirectRules;
import dev.pinfold.pins.rules.SizeRules;
import dev.pinfold.pins.usage.Usage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Checks the first sizes of some pins against the quotas of their owners, and adds up the accepted
/// sizes until they are stored. The caller holds the [locks][ByteLimits#admitting] of the owners.
///
/// Not thread-safe.
public final class SizeCheck {

  private final ByteLimits limits;
  private final Retentions retentions;
  private final Map<Integer, Long> remaining = new HashMap<>();
  private final Map<Integer, Long> added = new HashMap<>();
  private final Set<Cid> accepted = new HashSet<>();

  public SizeCheck(ByteLimits limits, Retentions retentions) {
    this.limits = limits;
    this.retentions = retentions;
  }

  /// Returns the requests that need all of a pin's content, which excludes direct ones on a
  /// recursive pin.
  static List<RequestRef> fetching(Pin pin) {
    PinMode mode = pin.mode();
    return pin.requests().stream().filter(ref -> ref.isActive() && ref.mode() == mode).toList();
  }

  /// Returns the requests that a quota can still fail at the end of a fetch. There are none once
  /// the content is accepted. [QuotaChecks] decides the unchecked ones.
  public List<RequestRef> undecided(Pin pin) {
    if (pin.size() > 0 || pin.status() == PinStatus.PINNED || DirectRules.isNarrowing(pin)) {
      return List.of();
    }
    long stored =
        pin.placements().values().stream()
            .filter(placement -> placement.status() == PlacementStatus.PINNED)
            .mapToLong(placement -> placement.observed().toEpochMilli())
            .min()
            .orElse(Long.MAX_VALUE);
    return fetching(pin).stream()
        .filter(ref -> {
          ByteLimits.Limit limit = limits.limit(ref.id().payer());
          return limit.bytes() > 0
              && !ref.unchecked()
              && pin.statusOf(ref) != PinStatus.PINNED
              && stored >= limit.sinceMillis();
        })
        .toList();
  }

  /// Finds the quotas that another server has just set for the owners of unmeasured requests.
  public void refreshLimits(Pin pin) {
    if (pin.size() == 0 || DirectRules.lacksBlockSize(pin)) {
      pin.requests().stream()
          .filter(ref -> ref.isActive() && Charges.expected(pin, ref.mode()) == 0)
          .filter(ref -> pin.statusOf(ref) != PinStatus.PINNED)
          .mapToInt(ref -> ref.id().payer())
          .distinct()
          .forEach(limits::refresh);
    }
  }

  /// Returns the owners of the [#undecided] requests.
  public Set<Integer> owners(Pin pin) {
    return undecided(pin).stream().map(ref -> ref.id().payer()).collect(Collectors.toSet());
  }

  /// Returns a size above which the content fits none of a pin's [#undecided] requests.
  long upperBound(Pin pin) {
    Map<Integer, Long> charges = Charges.of(pin);
    long bound = 0;
    for (RequestRef request : undecided(pin)) {
      int owner = request.id().payer();
      long max = limits.limit(owner).bytes();
      long free = Math.min(SizeRules.BYTES_MAX, remaining(owner)) + charges.getOrDefault(owner, 0L);
      bound = Math.max(bound, free);
      if (bound < max && retentions.isSuccessor(pin.cid(), request.id())) {
        bound = max;
      }
    }
    return bound;
  }

  /// Returns the unfinished direct requests with a quota whose root block has no size, and is not
  /// checked at the end of a fetch.
  List<RequestRef> awaitingRoot(Pin pin) {
    Predicate<RequestRef> awaiting =
        ref ->
            ref.mode() == PinMode.DIRECT
                && ref.isActive()
                && !ref.id().isRetention()
                && !ref.unchecked()
                && pin.statusOf(ref) != PinStatus.PINNED;
    if (pin.requests().kinds().stream().noneMatch(awaiting)
        || !AdmissionRules.isMeasuredSeparately(pin, PinMode.DIRECT)) {
      return List.of();
    }
    return pin.requests().stream()
        .filter(awaiting.and(ref -> limits.limit(ref.owner()).bytes() > 0))
        .toList();
  }

  /// Returns the [#undecided] requests whose owners cannot keep content of this size.
  public List<RequestRef> exceeding(Pin pin, long bytes) {
    return exceeding(pin, undecided(pin), bytes);
  }

  /// Returns those of some requests whose owners cannot keep content of this size.
  List<RequestRef> exceeding(Pin pin, List<RequestRef> undecided, long bytes) {
    Map<Integer, Long> charges = Charges.of(pin);
    Set<Integer> fitting = new HashSet<>();
    for (RequestRef request : undecided) {
      int owner = request.id().payer();
      long more = bytes - charges.getOrDefault(owner, 0L);
      if (!fitting.contains(owner) && (more <= 0 || fits(pin.cid(), request.id(), null, more))) {
        fitting.add(owner);
      }
    }
    return undecided.stream().filter(ref -> !fitting.contains(ref.id().payer())).toList();
  }

  /// Returns whether the owner of a request can add bytes for it. The cheaper conditions come
  /// first.
  ///
  /// @param replacement the CID to which the bytes belong if it is about to replace the request
  public boolean fits(Cid cid, RequestId id, @Nullable Cid replacement, long bytes) {
    int owner = id.payer();
    long pending = added.getOrDefault(owner, 0L);
    return Math.max(1, bytes) <= remaining(owner) - pending
        || bytes
            <= limits.remaining(owner, () -> retentions.credit(cid, id, replacement, null))
                - pending
        || bytes
            <= limits.remaining(
                    owner, () -> retentions.credit(cid, id, replacement, this::isCounted))
                - pending;
  }

  private boolean isCounted(Pin pin) {
    return pin.size() > 0 || accepted.contains(pin.cid());
  }

  private long remaining(int owner) {
    return remaining.computeIfAbsent(owner, limits::remaining);
  }

  /// Counts a size that is about to be stored.
  public void accept(Pin pin, long bytes) {
    accepted.add(pin.cid());
    Usage.differences(pin, pin.withSize(bytes))
        .forEach((owner, usage) -> added.merge(owner, usage.bytes(), Long::sum));
  }
}
