package dev.pinfold.pins.service;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.Placement;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.allocation.Allocators;
import dev.pinfold.pins.allocation.BalancedAllocator;
import dev.pinfold.pins.allocation.Candidates;
import dev.pinfold.pins.assessment.ReplicaState;
import dev.pinfold.pins.hosts.HostReport;
import dev.pinfold.pins.hosts.HostState;
import dev.pinfold.pins.hosts.PoolReport;
import dev.pinfold.pins.quotas.FetchLimits;
import dev.pinfold.pins.quotas.RootMeasurements;
import dev.pinfold.pins.quotas.SizeDisputes;
import dev.pinfold.pins.reconcile.PendingUploads;
import dev.pinfold.pins.reconcile.Reconciler;
import dev.pinfold.pins.requests.Retentions;
import dev.pinfold.pins.rules.DirectRules;
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.PlacementRules;
import dev.pinfold.pins.rules.SizeRules;
import dev.pinfold.pins.rules.SurplusRule;
import dev.pinfold.pins.space.FleetSpace;
import dev.pinfold.pins.space.SpaceEstimates;
import dev.pinfold.pins.work.Arrivals;
import dev.pinfold.pins.work.BackupTransfers;
import dev.pinfold.pins.work.DeniedWork;
import dev.pinfold.pins.work.FairQueue;
import dev.pinfold.pins.work.Leases;
import dev.pinfold.pins.work.OriginPolicy;
import dev.pinfold.pins.work.OutsideWork;
import dev.pinfold.pins.work.PinWriter;
import dev.pinfold.pins.work.RecentWork;
import dev.pinfold.pins.work.ReportFilter;
import dev.pinfold.pins.work.SurplusGate;
import dev.pinfold.pins.work.WorkGates;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Serves the agents: leases work to their peers and records the results.
///
/// Thread-safe.
public final class PeerWork {

  /// The most items handed out at once.
  public static final int WORK_MAX = 1_000;

  private static final Duration WAIT_MAX = Duration.ofSeconds(60);
  private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

  private final PinStore store;
  private final PinWriter writer;
  private final Arrivals arrivals;
  private final Peers peers;
  private final Leases leases;
  private final ReportFilter filter;
  private final DeniedWork denied;
  private final OutsideWork outside;
  private final FleetSpace space;
  private final SpaceEstimates estimates;
  private final SizeDisputes sizeDisputes;
  private final FetchLimits fetchLimits;
  private final RootMeasurements roots;
  private final Retentions retentions;
  private final ServiceSettings settings;
  private final Reconciler reconciler;
  private final RestoreMark mark;
  private final Clock clock;
  private final Map<String, FairQueue> queues = new ConcurrentHashMap<>();
  private final FairQueue.ScanBudget scanBudget = new FairQueue.ScanBudget();
  private volatile @Nullable BackupTransfers backup;
  private volatile OriginPolicy originPolicy = OriginPolicy.PUBLIC;

  PeerWork(
      PinStore store,
      PinWriter writer,
      Arrivals arrivals,
      Peers peers,
      DeniedWork denied,
      FleetSpace space,
      SpaceEstimates estimates,
      SizeDisputes sizeDisputes,
      FetchLimits fetchLimits,
      RootMeasurements roots,
      Retentions retentions,
      Reconciler reconciler,
      RestoreMark mark,
      ServiceSettings settings,
      Clock clock) {
    this.store = store;
    this.writer = writer;
    this.arrivals = arrivals;
    this.peers = peers;
    this.denied = denied;
    this.space = space;
    this.estimates = estimates;
    this.sizeDisputes = sizeDisputes;
    this.fetchLimits = fetchLimits;
    this.roots = roots;
    this.retentions = retentions;
    this.reconciler = reconciler;
    this.mark = mark;
    this.settings = settings;
    this.clock = clock;
    this.leases = new Leases(settings.lease());
    this.outside = new OutsideWork(peers::confirmations);
    this.filter = new ReportFilter(store, this::mayHaveLeftovers);
  }

  /// Returns the disk space of the fleet.
  public FleetSpace space() {
    return space;
  }

  /// Returns the rules for the peers outside a pin's storage classes.
  public OutsideWork outside() {
    return outside;
  }

  /// Returns the questions to agents about the blocks that their daemons lack.
  public SpaceEstimates estimates() {
    return estimates;
  }

  /// Returns the content backup, or null if this server has none.
  public @Nullable BackupTransfers backup() {
    return backup;
  }

  /// Attaches the content backup, or detaches it with null.
  public void setBackup(@Nullable BackupTransfers transfers) {
    backup = transfers;
  }

  /// Asks a peer's agent for an early heartbeat, if it is connected to this server.
  public void requestHeartbeat(String peer) {
    arrivals.requestHeartbeat(peer);
  }

  /// Assigns pins to live peers in addition to their unavailable ones. A pin that has changed since
  /// it was read is skipped.
  ///
  /// @return the number of pins for which a peer was found
  public int substitute(List<Pin> pins) {
    List<Submission> assignments = new ArrayList<>();
    Candidates candidates = peers.candidates();
    for (Pin pin : pins) {
      Allocator trial =
          Allocators.substituting(new BalancedAllocator(candidates, _ -> false, true));
      if (!PlacementRules.preview(pin, trial).placements().equals(pin.placements())) {
        Allocator allocator = Allocators.substituting(new BalancedAllocator(candidates));
        assignments.add(
            Submission.of(new Command.Assign(pin.cid(), allocator, null, pin.version())));
      }
    }
    writer.apply(assignments);
    return assignments.size();
  }

  /// Returns the marker that suspends unpins after a restore.
  public RestoreMark restoreMark() {
    return mark;
  }

  /// Records a heartbeat that confirms no replica.
  ///
  /// @param session changes each time the agent starts
  /// @return the heartbeat interval
  /// @throws ProblemException see [Peers#heartbeat(Peer, String)]
  public Duration heartbeat(Peer told, String session) {
    return heartbeat(told, HostReport.ofSession(session));
  }

  /// Records a heartbeat with the agent's progress in confirming its replicas.
  ///
  /// @return the heartbeat interval
  /// @throws ProblemException see [Peers#heartbeat(Peer, String)]
  public Duration heartbeat(Peer told, HostReport report) {
    Peer before = peers.find(told.id());
    PoolReport pool = report.pool();
    PoolReport last = peers.space(told.id()).pool();
    PoolReport.Health healthBefore = peers.space(told.id()).health();
    // The request precedes the new counters in the store, so that a crash cannot lose it.
    if (before != null && pool != null && pool.hasNewErrors(last)) {
      peers
          .scrubs()
          .requestAfterErrors(told.id(), last == null || pool.dataErrors() > last.dataErrors());
    } else if (before != null && pool != null && pool.dataErrors() > 0) {
      peers.scrubs().repeatAfterPause(told.id());
    }
    if (peers.heartbeat(told, report)) {
      reconciler.triggers().joined(told.id());
    } else if (before != null && isRetagged(before)) {
      reconciler.triggers().retagged(told.id());
    } else if (healthBefore != PoolReport.Health.DEGRADED
        && peers.space(told.id()).health() == PoolReport.Health.DEGRADED) {
      reconciler.triggers().visitPeer(told.id());
    }
    outside.heard(told.id());
    reconciler.heartbeatReceived();
    FairQueue queue = queues.get(told.id());
    // An agent drops its waiting unpins when its daemon restarts, which starts a new generation.
    if (leases.session(told.id(), report.session() + " " + report.generation()) && queue != null) {
      queue.rereadHead();
    }
    return settings.heartbeat();
  }

  private boolean isRetagged(Peer before) {
    Peer now = peers.find(before.id());
    return now != null && !now.tags().equals(before.tags());
  }

  /// Replaces the tags of a peer that is registered or has a token, and moves the replicas that no
  /// longer match them.
  public void setTags(String peer, Map<String, String> tags) {
    peers.setTags(peer, tags);
    if (peers.find(peer) != null) {
      reconciler.triggers().retagged(peer);
    }
  }

  /// Returns the id of the confirmation that a peer has to complete, or 0 while it is down.
  public long confirmationId(String peer) {
    Peer known = peers.find(peer);
    return known == null || !known.error().isEmpty() ? 0 : peers.host(known).since().toEpochMilli();
  }

  /// Returns whether a peer must hash the blocks of a pin before it reports the pin as stored.
  public boolean needsCheck(String peer, Pin pin) {
    Peer known = peers.find(peer);
    Placement placement = pin.placements().get(peer);
    return known != null
        && placement != null
        && (peers.host(known).needsCheck(pin, placement, mayHaveLeftovers(peer))
            || (ReplicaState.of(placement).isArriving() && retentions.awaitsHash(pin)));
  }

  /// Returns whether a peer's daemon may have damaged blocks of earlier work: a power failure can
  /// leave empty blocks that belong to no placement. A restored store may have forgotten that work.
  private boolean mayHaveLeftovers(String peer) {
    Peer known = peers.find(peer);
    if (known == null) {
      return false;
    }
    HostState host = peers.host(known);
    // Work that is handed out during an outage runs after it.
    return host.since().isAfter(known.joined()) || !known.error().isEmpty() || mark.last() != null;
  }

  /// Removes and returns the checks that [PinRecovery] has requested from a peer; null if there are
  /// none.
  public PinChecks.@Nullable Pending takeChecks(String peer) {
    return peers.checks().take(peer);
  }

  /// Drops all leases. After the clock is set back, they would otherwise last too long.
  void clockSetBack() {
    leases.clear();
  }

  /// Leases and returns work for a peer, without a limit per owner and priority.
  ///
  /// @param wait how long to wait if there is no work
  public List<Pin> work(String peer, int max, Duration wait) throws InterruptedException {
    return work(peer, max, Leases.PEER_MAX + 1, wait);
  }

  /// Leases and returns work for a peer, shared fairly among owners and priorities. Returns early
  /// with no work if the server needs a heartbeat from the agent.
  ///
  /// @param perGroup the maximum number of unfinished items per owner and priority
  /// @param wait how long to wait if there is no work
  public List<Pin> work(String peer, int max, int perGroup, Duration wait)
      throws InterruptedException {
    FairQueue queue = queues.computeIfAbsent(peer, this::fairQueue);
    int wanted = Math.clamp(max, 1, WORK_MAX);
    long turn = leases.turn(peer);
    long end = deadline(wait);
    long previous = -1;
    while (true) {
      long seen = arrivals.count(peer);
      if (!leases.isCurrent(peer, turn) || arrivals.takeHeartbeatRequest(peer)) {
        return List.of();
      }
      Instant now = clock.instant();
      WorkGates gates = gates(peer, now);
      List<Pin> work =
          queue.select(new FairQueue.Poll(turn, wanted, perGroup, !mark.holdsUnpins(), gates, now));
      gates.finish();
      if (!work.isEmpty()) {
        return gates.withoutFailed(work, this::acknowledge);
      }
      if (!queue.hasMore()) {
        // Asking the store costs a seek over the queue's deleted entries, so it is done only after
        // an interval without notifications.
        boolean idle = seen == previous && store.isIdle(peer);
        previous = seen;
        if (!await(peer, seen, idle, end)) {
          return work;
        }
      }
    }
  }

  /// Makes the work of a peer's latest request due again, because that request has failed.
  public void cancelWork(String peer) {
    leases.cancelTurn(peer);
    queues.computeIfAbsent(peer, this::fairQueue).rereadHead();
  }

  /// Returns the gates that all work for a peer has to pass, in order.
  private WorkGates gates(String peer, Instant now) {
    return new WorkGates(
        peer,
        List.of(
            WorkGates.withholding(pin -> mark.holdsUnpins() && isUnpin(peer, pin)),
            WorkGates.withholding(_ -> peers.sharesDaemon(peer)),
            WorkGates.withholding(pin ->
                PlacementRules.fetchesWithUnknownTags(pin, peer, peers.confirmations().topology())),
            pin -> denied.judge(peer, pin),
            pin -> outside.judge(peer, pin),
            new SurplusGate(
                writer,
                arrivals,
                peers::confirmations,
                peers.checks()::requestUnlessPending,
                peer,
                now)));
  }

  private static boolean isUnpin(String peer, Pin pin) {
    Placement placement = pin.placements().get(peer);
    return placement != null && placement.status().intent() == PinIntent.RELEASED;
  }

  private boolean canUnblock(String peer) {
    FairQueue queue = queues.get(peer);
    return queue != null && queue.canUnblock();
  }

  private FairQueue fairQueue(String peer) {
    RecentWork recent = arrivals.subscribe(peer);
    return new FairQueue(
        peer, store, pin -> assignment(peer, pin).group(), leases, recent, scanBudget, clock);
  }

  /// Returns the work item for a pin that was handed out to a peer.
  public Assignment assignment(String peer, Pin pin) {
    return assignment(peer, pin, _ -> {});
  }

  /// Returns the work item for a pin that was handed out to a peer.
  ///
  /// @param named receives the origins whose host names the agent must resolve and check
  public Assignment assignment(String peer, Pin pin, Consumer<String> named) {
    return Assignment.of(pin, peer, store, peers, originPolicy, named);
  }

  /// Sets the origins that requests may name. By default, they are the public addresses.
  public void allowOrigins(OriginPolicy policy) {
    originPolicy = policy;
  }

  /// Returns the policy for the origins of requests.
  public OriginPolicy originPolicy() {
    return originPolicy;
  }

  /// Returns the pins whose peers report different sizes.
  public SizeDisputes sizeDisputes() {
    return sizeDisputes;
  }

  /// Returns the most bytes that a peer may fetch for a pin, or [ByteQuotas#UNLIMITED].
  public long bytesMax(Pin pin) {
    return fetchLimits.of(pin);
  }

  /// Returns whether uploads or another peer may have pinned content on a peer's daemon.
  public boolean mayHaveOtherPins(String peer) {
    Peer known = peers.find(peer);
    return known == null
        || peers.sharesDaemon(peer)
        || new PendingUploads(store, peers.registry()).existOn(known.ipfsId());
  }

  /// Returns whether a peer should convert its recursive pin of this CID into a direct one.
  public boolean needsNarrowing(String peer, Pin pin) {
    return DirectRules.isNarrowing(pin) && !mark.holdsUnpins() && !peers.sharesDaemon(peer);
  }

  /// Returns whether a peer must remove any pin of a CID, because it has found that the content
  /// exceeds a quota.
  public boolean mustUnpinExcess(String peer, Pin pin) {
    Placement placement = pin.placements().get(peer);
    return placement != null
        && OverQuota.hasFailed(placement)
        && !DirectRules.needsRoot(pin)
        && !mark.holdsUnpins()
        && !peers.sharesDaemon(peer);
  }

  /// Records the size of a pin's root block, which a peer has reported with a check.
  public void rootMeasured(String peer, Cid cid, long bytes) {
    roots.record(peer, cid, bytes);
  }

  private static long deadline(Duration wait) {
    return System.nanoTime() + (wait.compareTo(WAIT_MAX) > 0 ? WAIT_MAX : wait).toNanos();
  }

  /// Waits until it is worth looking for work again. Returns false if the request has to end.
  private boolean await(String peer, long seen, boolean idle, long end)
      throws InterruptedException {
    long left = end - System.nanoTime();
    if (left <= 0 || arrivals.ended()) {
      return false;
    }
    // Due retries, expired leases and commands on other servers cause no notification.
    long timeout = idle ? left : Math.min(left, LOOK_EVERY.toNanos());
    arrivals.await(peer, seen, Duration.ofNanos(timeout));
    return true;
  }

  /// Wakes all waiting agents, because the new store may receive work without notifying them.
  public void storeSwitched() {
    queues.values().forEach(FairQueue::rereadHead);
    arrivals.arriveForAll();
  }

  /// Completes all waiting requests when the server shuts down.
  public void end() {
    arrivals.end();
  }

  /// Records acknowledgements from peers.
  ///
  /// @return one outcome per acknowledgement, in order
  public List<Outcome> acknowledge(List<Command.Acknowledge> reports) {
    Instant now = clock.instant();
    List<Command.Acknowledge> told = denied.screened(reports);
    told.forEach(space::observe);
    Set<String> roomy = new HashSet<>();
    List<Outcome> outcomes =
        fetchLimits.acknowledge(
            told.stream().map(acknowledge -> acknowledge.with(peers.allocator())).toList());
    for (int i = 0; i < told.size(); i++) {
      Command.Acknowledge acknowledge = told.get(i);
      switch (isHeldBack(acknowledge, outcomes.get(i))
          ? Command.Observation.PINNING
          : acknowledge.observation()) {
        case PINNING, UNPINNING -> leases.prolong(acknowledge.peer(), acknowledge.cid(), now);
        case PINNED, FAILED, UNPINNED -> {
          if (isFailedMove(acknowledge, outcomes.get(i))) {
            reconciler.moveFailed(acknowledge.peer(), acknowledge.cid());
          }
          if (outcomes.get(i) instanceof Outcome.Done(Pin pin, _, _)) {
            reconciler.reported(acknowledge.peer(), acknowledge.cid());
            estimates.reported(acknowledge.peer(), pin);
          }
          if (leases.end(acknowledge.peer(), acknowledge.cid(), acknowledge.epoch())) {
            roomy.add(acknowledge.peer());
          }
        }
      }
    }
    told.stream()
        .map(Command.Acknowledge::peer)
        .distinct()
        .filter(this::canUnblock)
        .forEach(roomy::add);
    arrivals.arrive(roomy);
    return IntStream.range(0, told.size())
        .mapToObj(i -> gated(told.get(i), outcomes.get(i)))
        .toList();
  }

  /// Keeps the action of a stale outcome only if it is an unpin that passes the gates, which ends a
  /// running fetch at once. A pin needs instructions that only a work item has. Epoch 0 means no
  /// action.
  private Outcome gated(Command.Acknowledge report, Outcome outcome) {
    if (!(outcome instanceof Outcome.Stale(PinIntent now, long epoch)) || epoch == 0) {
      return outcome;
    }
    Pin pin =
        now == PinIntent.RELEASED && !report.error().equals(PinRules.DENIED)
            ? store.pin(report.cid())
            : null;
    Placement placement = pin == null ? null : pin.placements().get(report.peer());
    return pin != null
            && placement != null
            && placement.epoch() == epoch
            && gates(report.peer(), clock.instant()).admit(pin)
        ? outcome
        : new Outcome.Stale(now, 0);
  }

  /// A failure for lack of space counts too, or the move would be retried without a backoff.
  private static boolean isFailedMove(Command.Acknowledge report, Outcome outcome) {
    return report.observation() == Command.Observation.FAILED
        && outcome instanceof Outcome.Done(Pin pin, _, _)
        && pin != null
        && SurplusRule.isLeaving(pin, report.peer());
  }

  private static boolean isHeldBack(Command.Acknowledge report, Outcome outcome) {
    Placement placement =
        outcome instanceof Outcome.Done(Pin pin, _, _) && pin != null
            ? pin.placements().get(report.peer())
            : null;
    return placement != null && SizeRules.awaitsSize(placement);
  }

  /// Returns the pins placed on a peer, in a stable order and without their metadata.
  ///
  /// @param after the last pin of the previous page, or null for the first page
  /// @return at most `max` pins, and a cursor
  public Held placements(String peer, @Nullable Cid after, int max) {
    PinStore.PinPage page = store.placed(peer, PinDigests.allBuckets(), after, max);
    String next = page.next();
    return new Held(page.pins(), next == null ? null : Cid.parse(next));
  }

  /// A page of a peer's placements.
  ///
  /// @param next the pin to continue after, or null on the last page
  public record Held(List<Pin> pins, @Nullable Cid next) {}

  /// Records the results of verifying a peer's pins. Confirmations create no events, because an
  /// import produces one for every pin.
  ///
  /// @return one outcome per result, in order
  public List<Outcome> verify(List<Command.Verify> found) {
    Set<Command.Verify> unchecked = new HashSet<>(filter.unchecked(found));
    unchecked.addAll(fetchLimits.holdBack(found));
    found.stream().filter(each -> denied.stops(each.cid(), each.peer())).forEach(unchecked::add);
    Iterator<Outcome> applied =
        record(found.stream().filter(each -> !unchecked.contains(each)).toList()).iterator();
    if (mark.holdsUnpins()) {
      adopt(filter.unassigned(found));
    }
    return found.stream()
        .map(each ->
            unchecked.contains(each) ? new Outcome.Stale(PinIntent.RELEASED, 0) : applied.next())
        .toList();
  }

  /// Records the replicas that were created after the restore point, which nothing would unpin
  /// otherwise. The reconciler then releases the surplus ones.
  private void adopt(Set<Command.Verify> replicas) {
    List<Submission> assignments = new ArrayList<>();
    for (Command.Verify replica : replicas) {
      if (!denied.stops(replica.cid(), replica.peer())) {
        Allocator allocator = Allocators.including(peers.allocator(), replica.peer());
        assignments.add(Submission.of(new Command.Assign(replica.cid(), allocator, null, null)));
      }
    }
    if (!assignments.isEmpty()) {
      writer.apply(assignments);
      replicas.stream()
          .map(Command.Verify::peer)
          .distinct()
          .forEach(reconciler.triggers()::visitPeer);
    }
  }

  private List<Outcome> record(List<Command.Verify> found) {
    List<Outcome> outcomes =
        writer.apply(
            found.stream()
                .map(verify -> new Submission(verify.with(peers.allocator()), null, !verify.held()))
                .toList());
    found.forEach(verify -> peers.checks().reported(verify.peer(), verify.cid()));
    return outcomes;
  }
}
