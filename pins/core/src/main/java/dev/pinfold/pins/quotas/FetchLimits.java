package dev.pinfold.pins.quotas;

import dev.pinfold.base.Problem;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Acknowledge;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.rules.SizeRules;
import dev.pinfold.pins.work.AcknowledgementBatcher;
import dev.pinfold.pins.work.PinWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;

/// Enforces byte quotas on content whose size is learned while or after a peer fetches it.
///
/// A fetch is limited to the largest remaining quota among the owners of the pin. When a peer
/// reports a size, or stops at that limit, each owner's quota is checked:
///
/// - If the content fits no request, that peer's placement fails ([OverQuota]).
/// - If it fits only some, and a second peer confirms that, the others are removed and recorded in
///   `QuotaFailures`, because all requests of a pin have the same status.
///
/// A pin with a size is admitted and is not checked again. [SizeDisputes] handles later reports.
///
/// Thread-safe.
public final class FetchLimits {

  private final PinWriter writer;
  private final PinStore store;
  private final ByteLimits quotas;
  private final SizeDisputes disputes;
  private final IntConsumer onExceeded;
  private final BiConsumer<PinRequest, String> onRemoval;
  private final AcknowledgementBatcher batcher;

  /// @param onExceeded receives the number of each owner that has reached its limit
  /// @param onRemoval receives a request and the reason before the request is removed
  public FetchLimits(
      PinWriter writer,
      PinStore store,
      ByteLimits quotas,
      SizeDisputes disputes,
      IntConsumer onExceeded,
      BiConsumer<PinRequest, String> onRemoval) {
    this.writer = writer;
    this.store = store;
    this.quotas = quotas;
    this.disputes = disputes;
    this.onExceeded = onExceeded;
    this.onRemoval = onRemoval;

    this.batcher = new AcknowledgementBatcher(writer::apply, AcknowledgementBatcher.WINDOW);
  }

  /// Returns the most bytes that a peer may fetch for a pin, or [ByteLimits#UNLIMITED].
  public long of(Pin pin) {
    if (!quotas.areInUse() || (pin.size() > 0 && pin.status() == PinStatus.PINNED)) {
      return ByteLimits.UNLIMITED;
    }
    Set<Integer> limited = limitedOwners(pin);
    if (limited.isEmpty()
        || pin.requests().stream()
            .anyMatch(
                request -> needsAll(request, pin.mode()) && !limited.contains(request.owner()))) {
      return ByteLimits.UNLIMITED;
    }
    long remaining = limited.stream().mapToLong(quotas::remaining).max().orElseThrow();
    return remaining == ByteLimits.UNLIMITED ? remaining : pin.size() + remaining;
  }

  /// A direct request on a recursive pin, or a retention, is not the reason for the fetch.
  private static boolean needsAll(RequestRef request, PinMode mode) {
    return request.mode() == mode && !request.id().isRetention();
  }

  /// Returns the owners whose requests on a pin can fail because of their quota.
  private Set<Integer> limitedOwners(Pin pin) {
    Set<Integer> limited = new HashSet<>();
    Set<Integer> exempt = new HashSet<>();
    PinMode mode = pin.mode();
    for (RequestRef request : pin.requests()) {
      if (needsAll(request, mode)) {
        ByteLimits.Limit limit = quotas.limit(request.owner());
        boolean applies = limit.bytes() > 0 && request.id().millis() >= limit.sinceMillis();
        (applies ? limited : exempt).add(request.owner());
      }
    }
    limited.removeAll(exempt);
    return limited;
  }

  /// Applies acknowledgements, after checking the sizes in them against the quotas.
  ///
  /// @return one outcome per acknowledgement, in order
  public List<Outcome> acknowledge(List<Acknowledge> reports) {
    boolean stopped = reports.stream().anyMatch(OverQuota::isReported);
    List<Cid> sized = reports.stream().filter(FetchLimits::hasSize).map(Acknowledge::cid).toList();
    if (!stopped && (sized.isEmpty() || !quotas.areInUse())) {
      return applyUnlimited(reports);
    }
    Set<Integer> owners = new HashSet<>();
    pins(sized).values().forEach(pin -> owners.addAll(limitedOwners(pin)));
    if (!stopped && owners.isEmpty()) {
      return applyUnlimited(reports);
    }
    Batch batch = new Batch();
    List<Outcome> outcomes = quotas.exclusively(owners, () -> batch.run(reports, pins(sized)));
    batch.exceeded.forEach(onExceeded::accept);
    return outcomes;
  }

  /// The size in any other report is ignored.
  private static boolean hasSize(Acknowledge report) {
    return report.size() > 0
        && (report.observation() == Observation.PINNED || OverQuota.isReported(report));
  }

  private void compare(Acknowledge report, Outcome outcome) {
    if (hasSize(report) && outcome instanceof Outcome.Done(Pin after, _, _) && after != null) {
      disputes.compare(report, after);
    }
  }

  private Map<Cid, Pin> pins(List<Cid> cids) {
    Map<Cid, Pin> pins = new HashMap<>();
    for (Pin pin : PinBatches.abridged(store, cids)) {
      if (pin != null) {
        pins.put(pin.cid(), pin);
      }
    }
    return pins;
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
    private final Map<Integer, Long> remaining = new HashMap<>();
    private final Set<Integer> exceeded = new HashSet<>();
    private final List<Command> retries = new ArrayList<>();

    /// Pins that have lost their last recursive request, so the reported size no longer applies.
    private final Set<Cid> narrowed = new HashSet<>();

    List<Outcome> run(List<Acknowledge> reports, Map<Cid, Pin> pins) {
      List<Acknowledge> decided = reports.stream().map(report -> decide(report, pins)).toList();
      List<Outcome> outcomes = new ArrayList<>(apply(decided));
      for (int i = 0; i < outcomes.size(); i++) {
        Acknowledge report = reports.get(i);
        if (!narrowed.contains(report.cid())) {
          compare(report, outcomes.get(i));
        }
        if (OverQuota.isReported(decided.get(i))
            && outcomes.get(i) instanceof Outcome.Done(Pin after, _, _)
            && after != null) {
          Pin checked = Objects.requireNonNull(pins.get(report.cid()));
          if (after.size() > 0 || !after.requests().equals(checked.requests())) {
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
      if (pin == null || pin.size() > 0 || !hasSize(report) || !isCurrent(report, pin)) {
        return stopped ? failed(report, OverQuota.OUTDATED) : report;
      }
      List<RequestRef> failing = exceeding(pin, report.size());
      if (!failing.isEmpty()) {
        List<RequestRef> confirmed = exceeding(pin, disputes.corroborate(pin, report));
        boolean isConfirmed = confirmed.size() == failing.size();
        PinMode mode = pin.mode();
        boolean fitsNone =
            failing.size()
                == pin.requests().stream().filter(request -> needsAll(request, mode)).count();
        confirmed.forEach(request -> exceeded.add(request.owner()));
        if (failing.size() == pin.requests().size() || (stopped && fitsNone && !isConfirmed)) {
          return failed(report, OverQuota.error(report.size()));
        }
        if (isConfirmed) {
          failing.forEach(request -> remove(request.id(), report.size()));
          if (pin.requests().stream().filter(request -> request.mode() == mode).count()
              == failing.size()) {
            narrowed.add(pin.cid());
          }
        } else if (!stopped) {
          return withoutSize(report);
        }
      }
      if (stopped) {
        retries.add(
            new Command.Recover(pin.cid(), OverQuota.hasStopped(pin) ? null : report.peer()));
        return failed(report, OverQuota.OUTDATED);
      }
      if (SizeRules.isMeasurement(report)) {
        Set<Integer> charged = limitedOwners(pin);
        failing.forEach(request -> charged.remove(request.owner()));
        charged.forEach(owner -> remaining.put(owner, room(owner) - report.size()));
        pins.put(pin.cid(), pin.withSize(report.size()));
      }
      return report;
    }

    /// Returns the requests whose owners cannot add this many bytes.
    private List<RequestRef> exceeding(Pin pin, long bytes) {
      Set<Integer> limited = limitedOwners(pin);
      PinMode mode = pin.mode();
      return pin.requests().stream()
          .filter(request -> needsAll(request, mode) && limited.contains(request.owner()))
          .filter(request -> room(request.owner()) < bytes)
          .toList();
    }

    private long room(int owner) {
      return remaining.computeIfAbsent(owner, quotas::remaining);
    }

    private void remove(RequestId id, long bytes) {
      PinRequest request = store.request(id);
      if (request == null) {
        return;
      }
      onRemoval.accept(request, OverQuota.error(bytes));
      Command release =
          new Command.Release(request.cid(), id.owner(), id, writer.allocator(), null, null);
      Outcome outcome = apply(List.of(release)).getFirst();
      if (!(outcome instanceof Outcome.Refused(Problem problem)
          && problem.kind() == Problem.Kind.NOT_FOUND)) {
        // The agent repeats its report after a failure.
        outcome.orThrow();
      }
    }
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

  private static Acknowledge withoutSize(Acknowledge report) {
    return new Acknowledge(
        report.cid(),
        report.peer(),
        report.epoch(),
        report.observation(),
        "",
        0,
        report.allocator());
  }
}
