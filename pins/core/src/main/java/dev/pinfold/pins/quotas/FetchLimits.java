package dev.pinfold.pins.quotas;

import dev.pinfold.base.access.Actor;
import dev.pinfold.model.Charges;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Acknowledge;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.EventDetails;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.allocation.Allocators;
import dev.pinfold.pins.requests.Retentions;
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.rules.SizeRules;
import dev.pinfold.pins.work.AcknowledgementBatcher;
import dev.pinfold.pins.work.PinWriter;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Enforces byte quotas on content whose size is learned while or after a peer fetches it.
///
/// A fetch is limited to the largest remaining quota among the owners of the pin. When a peer
/// reports a size, or stops at that limit, each owner's quota is checked:
///
/// - If the content fits no request, that peer's placement fails ([OverQuota]).
/// - If it fits only some, and a second peer confirms that, the others are
///   [rejected][RequestRef#rejected].
///
/// Until then no placement becomes pinned, so no request fails after it was pinned.
///
/// A pin with a size is admitted and is not checked again. [SizeDisputes] handles later reports,
/// and [QuotaChecks] the requests that no fetch decides.
///
/// Thread-safe.
public final class FetchLimits {

  /// An agent that repeats a report without a size after this time cannot measure the content.
  private static final Duration MEASURE_TIMEOUT = Duration.ofMinutes(1);

  /// The time within which an agent normally unpins an excess.
  private static final Duration UNPIN_TIMEOUT = Duration.ofMinutes(1);

  private static final int IMPORT_EVENTS_MAX = 16;
  private static final Set<PinEvent.Kind> CLIENT_EVENTS =
      Set.of(PinEvent.Kind.REQUESTED, PinEvent.Kind.CHANGED, PinEvent.Kind.RECOVERED);

  private final PinWriter writer;
  private final PinStore store;
  private final ByteLimits quotas;
  private final SizeDisputes disputes;
  private final QuotaChecks checks;
  private final IntConsumer onExceeded;
  private final Retentions retentions;

  private final Clock clock;
  private final AcknowledgementBatcher batcher;

  /// @param onExceeded receives the number of each owner that has reached its limit

  public FetchLimits(
      PinWriter writer,
      PinStore store,
      ByteLimits quotas,
      SizeDisputes disputes,
      QuotaChecks checks,
      IntConsumer onExceeded,
      Retentions retentions,
      Clock clock) {
    this.writer = writer;
    this.store = store;
    this.quotas = quotas;
    this.disputes = disputes;
    this.checks = checks;
    this.onExceeded = onExceeded;
    this.retentions = retentions;

    this.clock = clock;

    this.batcher = new AcknowledgementBatcher(writer::apply, AcknowledgementBatcher.WINDOW);
  }

  /// Returns the most bytes that a peer may fetch for a pin, or [ByteLimits#UNLIMITED].
  public long of(Pin pin) {
    if (pin.size() > 0 || !quotas.areInUse()) {
      return ByteLimits.UNLIMITED;
    }
    SizeCheck check = new SizeCheck(quotas, retentions);
    int undecided = check.undecided(pin).size();
    if (undecided > 0 && undecided == SizeCheck.fetching(pin).size()) {
      return Math.min(SizeRules.BYTES_MAX, check.upperBound(pin));
    }
    // Any limit makes the agent measure before it reports, so that an owner with a quota cannot
    // join a pin that is pinned without a size. It also rules out `pin update`.
    return undecided == 0 && pin.spec().pinUpdate() != null
        ? ByteLimits.UNLIMITED
        : SizeRules.BYTES_MAX;
  }

  /// Returns the pins found at a daemon that must go through its work queue, where quotas apply. It
  /// queues an excess again if the daemon has missed the order to unpin it.
  public Set<Command.Verify> holdBack(List<Command.Verify> found) {
    if (!quotas.areInUse()) {
      return Set.of();
    }
    List<Command.Verify> held = found.stream().filter(Command.Verify::held).toList();
    Map<Cid, Pin> pins = PinBatches.byCid(store, held.stream().map(Command::cid).toList());
    SizeCheck check = new SizeCheck(quotas, retentions);
    pins.values().forEach(check::refreshLimits);
    Set<Command.Verify> undecided = new HashSet<>();
    List<Command> retries = new ArrayList<>();
    for (Command.Verify report : held) {
      Pin pin = pins.get(report.cid());
      Placement placement = pin == null ? null : pin.placements().get(report.peer());
      if (pin == null
          || (check.undecided(pin).isEmpty() && check.awaitingRoot(pin).isEmpty())
          || (placement != null
              && (placement.status().isSettled() || !SizeDispute.isAssigned(placement)))) {
        continue;
      }
      undecided.add(report);
      if (placement != null
          && placement.status() == PlacementStatus.FAILED
          && (!OverQuota.hasFailed(placement) || isOlder(placement, UNPIN_TIMEOUT))) {
        retries.add(new Command.Recover(report.cid(), report.peer()));
      }
    }
    if (!retries.isEmpty()) {
      apply(retries);
    }
    return Collections.unmodifiableSet(undecided);
  }

  /// Also returns true if a clock that was ahead by that much recorded the report.
  private boolean isOlder(Placement placement, Duration age) {
    return Duration.between(placement.observed(), clock.instant()).abs().compareTo(age) >= 0;
  }

  /// Applies acknowledgements, after checking the sizes in them against the quotas.
  ///
  /// @return one outcome per acknowledgement, in order
  public List<Outcome> acknowledge(List<Acknowledge> reports) {
    List<Outcome> outcomes =
        reports.stream().anyMatch(OverQuota::isReported) || quotas.areInUse()
            ? QuotaPreconditions.retrying(reports, this::checkAndApply)
            : applyUnlimited(reports);
    for (int i = 0; i < outcomes.size(); i++) {
      if (outcomes.get(i) instanceof Outcome.Done(Pin after, _, _) && after != null) {
        checks.reported(after, reports.get(i));
      }
    }
    return outcomes;
  }

  private List<Outcome> checkAndApply(List<Acknowledge> reports) {
    boolean stopped = reports.stream().anyMatch(OverQuota::isReported);
    List<Cid> cids =
        reports.stream()
            .filter(report -> endsFetch(report) || report.findings().rootBytes() > 0)
            .map(Acknowledge::cid)
            .toList();
    Batch batch = new Batch();
    List<Outcome> outcomes =
        quotas.reporting(
            cids,
            () -> {
              Set<Integer> owners = new HashSet<>();
              Map<Cid, Pin> pins = PinBatches.byCid(store, cids);
              pins.values().forEach(batch.check::refreshLimits);
              pins.values().forEach(pin -> owners.addAll(batch.check.owners(pin)));
              return !stopped && owners.isEmpty()
                  ? applyUnlimited(conditional(reports, pins))
                  : quotas.admitting(
                      owners, () -> batch.run(reports, PinBatches.byCid(store, cids)));
            });
    batch.exceeded.forEach(onExceeded::accept);
    return outcomes;
  }

  private List<Acknowledge> conditional(List<Acknowledge> reports, Map<Cid, Pin> checked) {
    return reports.stream()
        .map(report -> deferring(report, checked.get(report.cid())))
        .map(report -> QuotaPreconditions.unlessJoined(report, checked.get(report.cid())))
        .toList();
  }

  /// Names the owners whose requests a report would complete without a check of their size.
  private Acknowledge deferring(Acknowledge report, @Nullable Pin pin) {
    if (pin == null) {
      return report;
    }
    SizeCheck check = new SizeCheck(quotas, retentions);
    List<RequestRef> requests = new ArrayList<>(check.awaitingRoot(pin));
    if (report.observation() == Observation.PINNED && !SizeRules.isMeasurement(report)) {
      requests.addAll(check.undecided(pin));
    }
    if (requests.isEmpty() || wasImportedBeforeTheQuota(pin, requests)) {
      return report;
    }
    Set<Integer> owners =
        requests.stream().map(ref -> ref.id().payer()).collect(Collectors.toSet());
    return report.with(Allocators.limiting(Objects.requireNonNull(report.allocator()), owners));
  }

  /// Ignores the statuses of requests, because a failure changes them and would cause its own
  /// retry.
  private static boolean hasNewRequest(Pin after, Pin checked) {
    return after.requests().stream()
        .filter(RequestRef::isActive)
        .anyMatch(ref -> {
          RequestRef old = checked.requests().find(ref.id());
          return old == null || !old.isActive();
        });
  }

  private static boolean endsFetch(Acknowledge report) {
    return report.observation() == Observation.PINNED || OverQuota.isReported(report);
  }

  /// The size in any other report is ignored.
  private static boolean hasSize(Acknowledge report) {
    return report.size() > 0 && endsFetch(report);
  }

  private void compare(Acknowledge report, Outcome outcome) {
    if (hasSize(report) && outcome instanceof Outcome.Done(Pin after, _, _) && after != null) {
      disputes.compare(report, after);
    }
  }

  /// Applies acknowledgements that no quota affects.
  private List<Outcome> applyUnlimited(List<Acknowledge> reports) {
    List<Outcome> outcomes =
        store.combinesAcknowledgements() && !reports.isEmpty()
            ? batcher.apply(reports.stream().map(Submission::of).toList())
            : apply(reports);
    for (int i = 0; i < outcomes.size(); i++) {
      compare(reports.get(i), outcomes.get(i));
    }
    return outcomes;
  }

  private List<Outcome> apply(List<? extends Command> commands) {
    return writer.apply(commands.stream().map(Submission::of).toList());
  }

  /// The decisions on one list of acknowledgements.
  private final class Batch {
    private final SizeCheck check = new SizeCheck(quotas, retentions);
    private final Set<Integer> exceeded = new HashSet<>();
    private final List<Command> retries = new ArrayList<>();

    List<Outcome> run(List<Acknowledge> reports, Map<Cid, Pin> pins) {
      List<Acknowledge> decided = reports.stream().map(report -> decide(report, pins)).toList();
      List<Outcome> outcomes = new ArrayList<>(apply(conditional(decided, pins)));
      for (int i = 0; i < outcomes.size(); i++) {
        Acknowledge report = reports.get(i);
        compare(report, outcomes.get(i));
        if (OverQuota.isReported(decided.get(i))
            && outcomes.get(i) instanceof Outcome.Done(Pin after, _, _)
            && after != null) {
          Pin checked = Objects.requireNonNull(pins.get(report.cid()));
          if (after.size() > 0 || hasNewRequest(after, checked)) {
            // A size that fits, or a request whose owner may have enough quota, has arrived.
            retries.add(new Command.Recover(report.cid(), null));
          } else if (report.observation() == Observation.PINNED) {
            outcomes.set(i, new Outcome.Stale(PinIntent.RELEASED, report.epoch()));
          }
        }
      }
      if (!retries.isEmpty()) {
        apply(retries);
      }
      return outcomes;
    }

    /// Returns the acknowledgement to apply in place of a peer's report.
    private Acknowledge decide(Acknowledge report, Map<Cid, Pin> pins) {
      Pin pin = pins.get(report.cid());
      boolean stopped = OverQuota.isReported(report);
      if (pin == null || pin.size() > 0 || !endsFetch(report) || !isCurrent(report, pin)) {
        return stopped ? failed(report, OverQuota.OUTDATED) : report;
      }
      if (report.size() == 0) {
        return stopped
            ? failed(report, OverQuota.OUTDATED)
            : expectsSize(pin, report.peer()) ? heldBack(report) : report;
      }
      List<RequestRef> failing = check.exceeding(pin, report.size());
      if (!failing.isEmpty() && (stopped || !wasImportedBeforeTheQuota(pin, failing))) {
        boolean isShared =
            failing.size() < pin.requests().stream().filter(RequestRef::isActive).count();
        long bytes = disputes.corroborate(pin, report, isShared);
        List<RequestRef> confirmed =
            bytes == report.size() ? failing : bytes == 0 ? List.of() : check.exceeding(pin, bytes);
        confirmed.forEach(request -> exceeded.add(request.id().payer()));
        if (!isShared) {
          return failed(report, OverQuota.error(report.size()));
        }
        if (confirmed.size() == failing.size()) {
          // If the write fails, the agent repeats its report.
          pin =
              Objects.requireNonNullElse(
                  writer.applyVerdict(
                      SizeRules.reject(pin.cid(), failing, bytes, writer.allocator())),
                  pin);
          pins.put(pin.cid(), pin);
        } else if (!stopped || failing.size() == SizeCheck.fetching(pin).size()) {
          return heldBack(report);
        }
      }
      if (stopped) {
        retries.add(
            new Command.Recover(pin.cid(), OverQuota.hasStopped(pin) ? null : report.peer()));
        return failed(report, OverQuota.OUTDATED);
      }
      if (SizeRules.isMeasurement(report) && isCurrent(report, pin)) {
        check.accept(pin, report.size());
        pins.put(pin.cid(), pin.withSize(report.size()));
      }
      return report;
    }

    /// Returns whether a quota depends on a size that the peer is going to report.
    private boolean expectsSize(Pin pin, String peer) {
      Placement placement = Objects.requireNonNull(pin.placements().get(peer));
      return !check.undecided(pin).isEmpty()
          && Charges.isMeasurable(pin.cid())
          && !(SizeRules.awaitsSize(placement) && isOlder(placement, MEASURE_TIMEOUT));
    }
  }

  /// Returns whether requests were imported from a system that had accepted them before their quota
  /// was set. Content that a daemon has for them is already stored. An import records no creation.
  private boolean wasImportedBeforeTheQuota(Pin pin, List<RequestRef> requests) {
    if (requests.stream()
        .anyMatch(ref -> ref.id().millis() >= quotas.limit(ref.id().payer()).sinceMillis())) {
      return false;
    }
    // A long history may have lost the event of the request.
    List<PinEvent> history = store.events(pin.cid(), IMPORT_EVENTS_MAX);
    return history.size() < IMPORT_EVENTS_MAX
        && history.stream().noneMatch(FetchLimits::isFromClient);
  }

  private static boolean isFromClient(PinEvent event) {
    String actor = event.kind() == PinEvent.Kind.CHANGED ? EventDetails.of(event).actor() : null;
    return CLIENT_EVENTS.contains(event.kind())
        && (actor == null || !(actor.startsWith(Actor.IMPORT) || actor.equals(Actor.TIERS.name())));
  }

  private static boolean isCurrent(Acknowledge report, Pin pin) {
    Placement placement = pin.placements().get(report.peer());
    return placement != null
        && placement.epoch() == report.epoch()
        && placement.status().intent() == PinIntent.HELD
        && !OverQuota.hasFailed(placement);
  }

  private static Acknowledge failed(Acknowledge report, String error) {
    return new Acknowledge(
        report.cid(),
        report.peer(),
        report.epoch(),
        Observation.FAILED,
        error,
        0,
        report.allocator());
  }

  private static Acknowledge heldBack(Acknowledge report) {
    return new Acknowledge(
        report.cid(),
        report.peer(),
        report.epoch(),
        Observation.PINNING,
        SizeRules.AWAITING_SIZE,
        0,
        report.allocator());
  }
}
