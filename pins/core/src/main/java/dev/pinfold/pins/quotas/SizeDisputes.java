package dev.pinfold.pins.quotas;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Command.Acknowledge;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.rules.SizeRules;
import dev.pinfold.pins.work.PinWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Compares the sizes that peers report, so that no single peer decides a bill or a quota.
///
/// A pin has a [SizeDispute] in the registry while its peers disagree, or while a report of an
/// exceeded quota awaits a second one. Reports that agree cost no read and no write. A periodic
/// review finds the records of other servers and completes interrupted corrections.
///
/// Thread-safe, also across servers.
public final class SizeDisputes {

  /// Beyond this number the oldest record is dropped, and its pin keeps its current size.
  private static final int RECORDS_MAX = 10_000;

  private static final int REVIEW_PAGE = 200;
  private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(5);

  /// Measurements that are in flight usually arrive within this time.
  private static final Duration VERIFY_DELAY = Duration.ofMinutes(1);

  /// Limits the verifications that one peer's reports can cause on another peer.
  private static final Duration VERIFY_INTERVAL = Duration.ofHours(1);

  /// How long a size stays unbilled while it awaits a second report.
  private static final Duration SECOND_REPORT_TIMEOUT = Duration.ofHours(1);

  /// How long an unconfirmed excess can delay the other owners of a pin. It is shorter than a
  /// lease, after which the peer repeats its report.
  private static final Duration SHARED_DELAY_MAX = Duration.ofMinutes(4);

  private record Summary(Set<String> suspects, Set<String> toMeasure) {}

  private final PinWriter writer;
  private final PinStore store;
  private final Registry registry;
  private final Predicate<String> isAvailable;
  private final Consumer<String> verify;
  private final IntConsumer onExceeded;
  private final Clock clock;

  /// The records that this server knows, the oldest first. Synchronize on the map.
  private final SequencedMap<Cid, Summary> known = new LinkedHashMap<>();

  // The state of the review, guarded by this object.
  private final Map<String, Instant> verified = new HashMap<>();
  private Instant reviewed = Instant.EPOCH;
  private String cursor = "";

  /// @param isAvailable selects the peers whose agent and daemon are up
  /// @param verify asks a peer's agent to verify all of its placements
  /// @param onExceeded receives the number of each owner whose pin has failed because of a quota
  public SizeDisputes(
      PinWriter writer,
      PinStore store,
      Registry registry,
      Predicate<String> isAvailable,
      Consumer<String> verify,
      IntConsumer onExceeded,
      Clock clock) {
    this.writer = writer;
    this.store = store;
    this.registry = registry;
    this.isAvailable = isAvailable;
    this.verify = verify;
    this.onExceeded = onExceeded;
    this.clock = clock;
  }

  /// Returns the disputed CIDs of each peer whose reports are contradicted.
  public SortedMap<String, List<Cid>> suspects() {
    SortedMap<String, List<Cid>> suspects = new TreeMap<>();
    synchronized (known) {
      known.forEach(
          (cid, summary) -> {
            for (String peer : summary.suspects()) {
              suspects.computeIfAbsent(peer, _ -> new ArrayList<>()).add(cid);
            }
          });
    }
    return suspects;
  }

  /// Returns whether a peer that holds a pin should report its size.
  public boolean needsMeasurement(Pin pin, String peer) {
    Summary summary = summary(pin.cid());
    return pin.size() == 0 || (summary != null && summary.toMeasure().contains(peer));
  }

  private @Nullable Summary summary(Cid cid) {
    synchronized (known) {
      return known.get(cid);
    }
  }

  /// Records a report that exceeds a quota, and returns the bytes that a second peer confirms. The
  /// only peer of a pin needs no confirmation.
  ///
  /// @param isShared whether other requests wait for the decision. One report then suffices if no
  ///     second one arrives in time
  long corroborate(Pin pin, Acknowledge report, boolean isShared) {
    if (pin.placements().size() == 1) {
      return report.size();
    }
    SizeDispute dispute = record(pin, report);
    return isShared
            && (dispute.isOlderThan(SHARED_DELAY_MAX)
                || !expectsReport(pin, dispute, report.peer()))
        ? report.size()
        : Math.min(report.size(), dispute.largestExcept(report.peer()));
  }

  /// Compares an applied report with the pin that resulted from it.
  void compare(Acknowledge report, Pin after) {
    if (report.size() > 0
        && (report.size() != after.size() || summary(after.cid()) != null)
        && SizeDispute.isAssigned(after.placements().get(report.peer()))) {
      // Later reports of the same batch may have changed the pin.
      Pin pin = store.pin(after.cid());
      if (pin != null) {
        enforce(pin, record(pin, report));
      }
    }
  }

  private SizeDispute record(Pin pin, Acknowledge report) {
    Instant now = clock.instant();
    SizeDispute.Stored stored =
        SizeDispute.TABLE.update(
            registry,
            pin.cid().toString(),
            old -> new SizeDispute(old, pin, report, now).toStored());
    SizeDispute dispute = new SizeDispute(stored, pin, null, now);
    remember(pin.cid(), dispute);
    return dispute;
  }

  private void remember(Cid cid, SizeDispute dispute) {
    Summary summary = new Summary(dispute.suspects(), dispute.toMeasure());
    Cid dropped;
    synchronized (known) {
      known.put(cid, summary);
      dropped = known.size() > RECORDS_MAX ? known.pollFirstEntry().getKey() : null;
    }
    if (dropped != null) {
      SizeDispute.TABLE.remove(registry, dropped.toString());
    }
  }

  /// Applies the result of a dispute. If the pin has changed meanwhile, the next review does so.
  private void enforce(Pin pin, SizeDispute dispute) {
    Acknowledge verdict = verdict(pin, dispute);
    if (verdict != null) {
      Pin after = writer.applyVerdict(verdict);
      if (after != null && OverQuota.hasFailed(after)) {
        after.requests().stream()
            .filter(request -> request.isActive() && request.mode() == pin.mode())
            .map(RequestRef::owner)
            .distinct()
            .forEach(onExceeded::accept);
      }
    }
  }

  private @Nullable Acknowledge verdict(Pin pin, SizeDispute dispute) {
    long size = dispute.agreedSize();
    if (pin.size() > 0) {
      return size == pin.size() ? null : SizeRules.resize(pin, size);
    }
    boolean waiting = expectsReport(pin, dispute, null);
    if (dispute.holders().anyMatch(dispute::hasMeasured)) {
      // The content stays for another owner. Without a second report, all requests stay too.
      return waiting && !dispute.isOlderThan(SECOND_REPORT_TIMEOUT)
          ? null
          : SizeRules.resize(pin, size);
    }
    boolean undecided = pin.status() != PinStatus.PINNED && pin.status() != PinStatus.FAILED;
    return undecided && !waiting && OverQuota.hasStopped(pin) ? SizeRules.failOverQuota(pin) : null;
  }

  /// Returns whether an available peer is still fetching or measuring the content.
  private boolean expectsReport(Pin pin, SizeDispute dispute, @Nullable String except) {
    return pin.placements().entrySet().stream()
        .filter(entry -> !entry.getKey().equals(except) && isAvailable.test(entry.getKey()))
        .anyMatch(
            entry ->
                entry.getValue().status() == PlacementStatus.PINNED
                    ? !dispute.hasMeasured(entry.getKey())
                    : OverQuota.canRefute(entry.getValue()));
  }

  /// Reviews the next page of records if that is due: a step of `Housekeeping`.
  public synchronized boolean step() {
    Instant now = clock.instant();
    if (!hasElapsed(REVIEW_INTERVAL, reviewed, now)) {
      return false;
    }
    reviewed = now;
    verified.values().removeIf(at -> hasElapsed(VERIFY_INTERVAL, at, now));
    List<Cid> cached;
    synchronized (known) {
      cached = List.copyOf(known.keySet());
    }
    String after = cursor;
    SortedMap<String, SizeDispute.Stored> page =
        SizeDispute.TABLE.list(registry, after, REVIEW_PAGE);
    cursor = page.size() < REVIEW_PAGE ? "" : page.lastKey();
    for (Cid cid : cached) {
      String id = cid.toString();
      boolean listed = id.compareTo(after) > 0 && (cursor.isEmpty() || id.compareTo(cursor) <= 0);
      if (listed && !page.containsKey(id)) {
        forget(cid);
      }
    }
    page.forEach((id, stored) -> review(Cid.parse(id), stored, now));
    return false;
  }

  /// A clock that was set back also ends an interval.
  private static boolean hasElapsed(Duration interval, Instant since, Instant now) {
    return now.isBefore(since) || !now.isBefore(since.plus(interval));
  }

  private void review(Cid cid, SizeDispute.Stored listed, Instant now) {
    Pin pin = store.pin(cid);
    // The record is read after the pin, so a verdict never rests on votes that are older than the
    // pin.
    SizeDispute.Stored stored = SizeDispute.TABLE.get(registry, cid.toString());
    SizeDispute dispute = pin == null ? null : new SizeDispute(stored, pin, null, now);
    if (pin == null || dispute == null || pin.isReleased() || dispute.isResolved()) {
      if (SizeDispute.TABLE.update(registry, cid.toString(), old -> listed.equals(old) ? null : old)
          == null) {
        forget(cid);
      }
      return;
    }
    remember(cid, dispute);
    enforce(pin, dispute);
    if (dispute.isOlderThan(VERIFY_DELAY)) {
      for (String peer : dispute.toMeasure()) {
        // A verification lists the placements, which is how agents learn what to measure.
        if (verified.putIfAbsent(peer, now) == null) {
          verify.accept(peer);
        }
      }
    }
  }

  private void forget(Cid cid) {
    synchronized (known) {
      known.remove(cid);
    }
  }
}
