package dev.pinfold.pins.quotas;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.model.Charges;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Command.Acknowledge;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.requests.Retentions;
import dev.pinfold.pins.rules.AdmissionRules;
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.rules.SizeRules;
import dev.pinfold.pins.work.PinWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Admits or rejects the [unchecked][RequestRef#unchecked] requests once their size is known, and
/// asks the holders for that size.
///
/// A size that fits admits a request. An excess needs the reports of two peers, unless no other
/// peer can report it in time. Only the marker on the pin is durable: after a restart, the peers
/// are asked again.
///
/// Thread-safe, also across servers.
public final class QuotaChecks {

  /// How long an excess waits for the report of a second peer.
  private static final Duration SECOND_REPORT_TIMEOUT = Duration.ofMinutes(4);

  /// A request for a measurement can be lost. The delay doubles, because it reads the whole DAG.
  private static final Duration FIRST_RETRY = Duration.ofSeconds(30);

  private static final int DOUBLINGS_MAX = 7;
  private static final int REMEMBERED_MAX = 100_000;

  /// Another server can decide a pin, and its requests can be removed.
  private static final Duration UNUSED_KEPT = Duration.ofMinutes(2);

  private record Content(Cid cid, PinMode mode) {}

  /// The sizes that this server has received for some content, by peer.
  private record Reports(Instant since, Map<String, Long> bytes) {}

  private record Attempt(int number, Instant at) {}

  private final PinWriter writer;
  private final PinStore store;
  private final ByteLimits limits;
  private final Retentions retentions;
  private final Predicate<String> isAvailable;
  private final BiConsumer<String, Pin> measure;
  private final IntConsumer onExceeded;
  private final Clock clock;

  private final Cache<Content, Reports> reports =
      Caffeine.newBuilder().maximumSize(REMEMBERED_MAX).expireAfterAccess(UNUSED_KEPT).build();

  private final Cache<Cid, Attempt> attempts =
      Caffeine.newBuilder().maximumSize(REMEMBERED_MAX).expireAfterAccess(UNUSED_KEPT).build();

  /// @param measure asks a peer for the sizes of a pin and of its root block
  /// @param onExceeded receives the number of each owner whose request is rejected
  public QuotaChecks(
      PinWriter writer,
      PinStore store,
      ByteLimits limits,
      Retentions retentions,
      Predicate<String> isAvailable,
      BiConsumer<String, Pin> measure,
      IntConsumer onExceeded,
      Clock clock) {
    this.writer = writer;
    this.store = store;
    this.limits = limits;
    this.retentions = retentions;
    this.isAvailable = isAvailable;
    this.measure = measure;
    this.onExceeded = onExceeded;
    this.clock = clock;
  }

  /// Reviews a pin after a peer's report has been applied to it.
  void reported(Pin pin, Acknowledge report) {
    long bytes = SizeRules.isMeasurement(report) ? report.size() : 0;
    reported(pin, report.peer(), bytes, report.findings().rootBytes());
  }

  /// Reviews a pin after a peer has reported its sizes, each of which is 0 if unknown.
  void reported(Pin pin, String peer, long bytes, long rootBytes) {
    if ((bytes == 0 && rootBytes == 0)
        || !AdmissionRules.hasUnchecked(pin)
        || !SizeDispute.isAssigned(pin.placements().get(peer))) {
      return;
    }
    if (rootBytes > 0) {
      reportsOn(pin, PinMode.DIRECT).bytes.put(peer, rootBytes);
    }
    if (bytes > 0) {
      reportsOn(pin, pin.mode()).bytes.put(peer, bytes);
    }
    decide(pin);
  }

  private Reports reportsOn(Pin pin, PinMode mode) {
    return reports.get(
        new Content(pin.cid(), Charges.isSingleBlock(pin) ? PinMode.DIRECT : mode),
        _ -> new Reports(clock.instant(), new ConcurrentHashMap<>()));
  }

  /// Decides the requests of a pin as far as possible, and requests the missing measurements.
  public void review(Cid cid) {
    Pin found = store.pin(cid);
    Pin pin = found == null ? null : decide(found);
    if (pin == null) {
      return;
    }
    Attempt last = attempts.getIfPresent(cid);
    int number = last == null ? 0 : last.number + 1;
    if (last != null
        && !hasElapsed(
            FIRST_RETRY.multipliedBy(1L << Math.min(last.number, DOUBLINGS_MAX)), last.at)) {
      return;
    }
    pin.placements()
        .forEach((peer, placement) -> {
          if (placement.status() == PlacementStatus.PINNED && isAvailable.test(peer)) {
            measure.accept(peer, pin);
            attempts.put(cid, new Attempt(number, clock.instant()));
          }
        });
  }

  private boolean hasElapsed(Duration time, Instant since) {
    return Duration.between(since, clock.instant()).abs().compareTo(time) >= 0;
  }

  /// Returns the resulting pin if it still has unchecked requests.
  private @Nullable Pin decide(Pin pin) {
    for (PinMode mode : List.of(PinMode.RECURSIVE, PinMode.DIRECT)) {
      Set<Integer> owners = payers(decidable(pin, mode));
      if (!owners.isEmpty()) {
        limits.admitting(owners, () -> decide(pin.cid(), mode, owners)).forEach(onExceeded::accept);
      }
    }
    Pin after = store.pin(pin.cid());
    if (after != null && AdmissionRules.hasUnchecked(after)) {
      return after;
    }
    forget(pin.cid());
    return null;
  }

  /// Returns the unchecked requests whose size is known or no longer needed.
  private List<RequestRef> decidable(Pin pin, PinMode mode) {
    boolean pending = Charges.expected(pin, mode) == 0 && AdmissionRules.isMeasured(pin, mode);
    return pin.requests().stream()
        .filter(request -> request.unchecked() && request.mode() == mode)
        .filter(request -> !pending || limits.limit(request.id().payer()).bytes() == 0)
        .toList();
  }

  /// Returns the owners whose requests it has rejected. The caller holds the locks of `owners`.
  private Set<Integer> decide(Cid cid, PinMode mode, Set<Integer> owners) {
    Pin pin = store.pin(cid);
    if (pin == null) {
      return Set.of();
    }
    long bytes = smallestSize(pin, mode);
    SizeCheck check = new SizeCheck(limits, retentions);
    List<RequestRef> requests =
        decidable(pin, mode).stream()
            .filter(request -> owners.contains(request.id().payer()))
            .toList();
    List<RequestRef> failing = check.exceeding(pin, requests, bytes);
    Set<Integer> exceeded = payers(failing);
    List<RequestRef> fitting =
        requests.stream().filter(request -> !exceeded.contains(request.id().payer())).toList();
    if (!fitting.isEmpty()) {
      writer.applyVerdict(SizeRules.admit(pin, fitting, writer.allocator()));
    }
    if (failing.isEmpty() || !isConfirmed(pin, mode)) {
      return Set.of();
    }
    writer.applyVerdict(SizeRules.reject(cid, failing, bytes, writer.allocator()));
    return exceeded;
  }

  private static Set<Integer> payers(List<RequestRef> requests) {
    return requests.stream().map(request -> request.id().payer()).collect(Collectors.toSet());
  }

  /// One peer's false size must not fail a request, even while it is the stored size.
  private long smallestSize(Pin pin, PinMode mode) {
    long stored = Charges.expected(pin, mode);
    return stored == 0 ? 0 : reportsOn(pin, mode).bytes.values().stream().reduce(stored, Math::min);
  }

  private boolean isConfirmed(Pin pin, PinMode mode) {
    Reports received = reportsOn(pin, mode);
    return received.bytes.size() > 1
        || hasElapsed(SECOND_REPORT_TIMEOUT, received.since)
        || pin.placements().entrySet().stream()
            .filter(each -> !received.bytes.containsKey(each.getKey()))
            .noneMatch(
                each -> OverQuota.canRefute(each.getValue()) && isAvailable.test(each.getKey()));
  }

  private void forget(Cid cid) {
    attempts.invalidate(cid);
    for (PinMode mode : PinMode.values()) {
      reports.invalidate(new Content(cid, mode));
    }
  }
}
