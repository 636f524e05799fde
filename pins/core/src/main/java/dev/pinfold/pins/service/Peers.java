package dev.pinfold.pins.service;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Placement;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.StorageClass;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.allocation.AwaitedPeers;
import dev.pinfold.pins.allocation.BalancedAllocator;
import dev.pinfold.pins.allocation.Candidates;
import dev.pinfold.pins.allocation.Candidates.Absence;
import dev.pinfold.pins.allocation.JoinGracePeriod;
import dev.pinfold.pins.background.StoreFailures;
import dev.pinfold.pins.hosts.AgentSessions;
import dev.pinfold.pins.hosts.Enrollments;
import dev.pinfold.pins.hosts.FleetSilence;
import dev.pinfold.pins.hosts.HostReport;
import dev.pinfold.pins.hosts.HostState;
import dev.pinfold.pins.hosts.HostStates;
import dev.pinfold.pins.hosts.LivenessHorizon;
import dev.pinfold.pins.hosts.PeerMode;
import dev.pinfold.pins.hosts.PeerModes;
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.hosts.PeerTags;
import dev.pinfold.pins.hosts.PeerView;
import dev.pinfold.pins.hosts.PoolReport;
import dev.pinfold.pins.reconcile.FleetState;
import dev.pinfold.pins.reconcile.RepairLimits;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.records.RoutineWrites;
import dev.pinfold.pins.space.FleetSpace;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tracks the known IPFS peers and their liveness.
///
/// Heartbeats are kept in memory and persisted for restarts and other servers. If only timestamps
/// and sizes change, a peer is persisted twice per liveness timeout, and at least every
/// [#KEEP_EVERY_MOST].
///
/// Thread-safe.
public final class Peers {

  private static final Duration KEEP_EVERY_MOST = Duration.ofMinutes(1);

  /// Heartbeats that change no state cause this many new [Choice]s per round of all peers at most.
  /// A choice takes time in proportion to the peers, so its cost per heartbeat is constant.
  private static final int CHOICES_PER_ROUND = 32;

  /// The most peers.
  public static final int PEERS_MAX = 10_000;

  /// A removed peer.
  ///
  /// @param session the agent's session, whose heartbeats are rejected
  /// @param daemon the ID of the peer's daemon
  private record Removed(String session, String daemon, @Nullable Instant joined) {}

  private static final RecordTable<Removed> REMOVED =
      RecordTable.of(RecordKind.REMOVED_PEERS, Removed.class);

  private final Registry registry;
  private final ServiceSettings settings;
  private final Clock clock;
  private final JoinGracePeriod gracePeriod;
  private final PinChecks checks;
  private final PeerModes modes;
  private final PeerTags tags;
  private final AgentSessions sessions;
  private final LivenessHorizon horizon;
  private final ConcurrentSkipListMap<String, Peer> peers = new ConcurrentSkipListMap<>();
  private final Map<String, Instant> kept = new HashMap<>();

  /// Peers that were alive when the server last ran. They could not send heartbeats while it was
  /// away, so its absence does not count.
  private volatile Set<String> expected = Set.of();

  /// Since when peers could be heard without a gap.
  private volatile Instant started;

  private final FleetSilence fleetSilence;

  /// When the clock was last set back. Earlier heartbeats only appear to be recent.
  private volatile Instant setBack = Instant.MIN;

  private final HostStates hosts = new HostStates();
  private final Map<String, PeerSpace> spaces = new ConcurrentHashMap<>();

  /// The last heartbeat that was stored by a version without byte counters per peer.
  private volatile Instant uncounted = Instant.EPOCH;

  private final Set<String> reappeared = ConcurrentHashMap.newKeySet();

  /// When the outage began, for each peer whose agent reports that its daemon is down.
  private final Map<String, Instant> downSince = new ConcurrentHashMap<>();

  /// Pins that each peer has yet to do, as last counted, with those that it was given since.
  private final ConcurrentHashMap<String, AtomicLong> queues = new ConcurrentHashMap<>();

  private final AwaitedPeers awaited;

  private volatile Map<String, StorageClass> classes = Map.of();

  /// Incremented after every change of `peers`, under this object's lock.
  private volatile long changes;

  /// The heartbeats without a change of state that the last [Choice] may lack.
  @GuardedBy("this")
  private int routineHeartbeats;

  private volatile RepairLimits repairLimits = RepairLimits.DEFAULT;
  private volatile Predicate<String> eligible = _ -> true;

  /// The newest candidates; replaced by whoever makes others.
  private volatile @Nullable Choice choice;

  public Peers(Registry registry, ServiceSettings settings, Clock clock) {
    this.registry = registry;
    this.settings = settings;
    this.clock = clock;
    this.gracePeriod = new JoinGracePeriod(registry, clock);
    this.checks = new PinChecks(registry, clock);
    this.awaited = new AwaitedPeers(registry, this::isOver);
    this.modes = new PeerModes(registry);
    this.tags = new PeerTags(new Enrollments(registry, PEERS_MAX));
    this.sessions = new AgentSessions(registry, silence(), clock);
    this.horizon = new LivenessHorizon(settings.heartbeat());
    this.started = clock.instant();
    PeerRecord.TABLE
        .list(registry, "", PEERS_MAX)
        .forEach((id, record) -> load(record.peer(id), record));
    this.fleetSilence = new FleetSilence(registry, lastSeen(), silence());
    expect();
  }

  private void load(Peer peer, PeerRecord record) {
    if (peer.error().isEmpty()) {
      downSince.remove(peer.id());
    } else {
      downSince.put(peer.id(), record.downSince());
    }
    hosts.put(peer, record.hostState());
    reportSpace(peer, record.reportedDisk());
    space(peer.id()).reportPool(record.pool());
    if (record.disk() == null && peer.seen().isAfter(uncounted)) {
      uncounted = peer.seen();
    }
    peers.put(peer.id(), tagged(peer));
  }

  /// Applies the tags that the operator has given a peer.
  private Peer tagged(Peer peer) {
    Map<String, String> given = tags.of(peer.id());
    return given == null || given.equals(peer.tags()) ? peer : peer.withTags(given);
  }

  /// Replaces the tags in the heartbeat of a host that has only its peer's token. The peer keeps
  /// its current tags, which also freezes those that a host reported to release 1.0.0.
  public Peer withoutOwnTags(Peer reported) {
    Peer known = peers.get(reported.id());
    return reported.withTags(known == null ? Map.of() : known.tags());
  }

  /// Replaces a peer's tags. From then on, the tags in its heartbeats are ignored.
  void setTags(String id, Map<String, String> given) {
    tags.set(id, given);
    synchronized (this) {
      peers.computeIfPresent(id, (_, peer) -> tagged(peer));
      changes++;
    }
  }

  /// The server ran at least until the last heartbeat, and a peer alive then was persisted at most
  /// [#keepEvery] before.
  private void expect() {
    Instant ran = lastSeen();
    expected =
        peers.values().stream()
            .filter(peer -> !peer.seen().plus(keepEvery()).plus(silence()).isBefore(ran))
            .map(Peer::id)
            .collect(Collectors.toUnmodifiableSet());
  }

  /// When a peer was last heard; long ago if none was.
  Instant lastSeen() {
    return peers.values().stream().map(Peer::seen).max(Instant::compareTo).orElse(Instant.EPOCH);
  }

  /// Reads the heartbeats that other servers received, and advances the [LivenessHorizon]. After an
  /// interruption, the peers that were alive before it get the grace period of a restart.
  void poll() {
    Instant start = now();
    try {
      refresh();
    } catch (RuntimeException e) {
      horizon.storeFailed();
      throw e;
    }
    synchronized (this) {
      Instant end = now();
      if (horizon.advance(start, end)) {
        expected =
            peers.values().stream()
                .filter(peer -> isAlive(peer, end))
                .map(Peer::id)
                .collect(Collectors.toUnmodifiableSet());
        started = end;
      }
      changes++;
    }
    if (!peers.isEmpty() && peers.values().stream().noneMatch(this::isAlive)) {
      fleetSilence.record(lastSeen());
    }
  }

  /// Restarts the time in which the peers from before a restart count as alive. A server calls this
  /// at the end of its startup, during which it cannot receive heartbeats.
  public synchronized void markStarted() {
    started = clock.instant();
    changes++;
  }

  /// Withdraws the confirmations in a restored store. The peers may have unpinned since the backup.
  static void withdrawConfirmations(Registry registry, Instant restored) {
    PeerRecord.TABLE
        .list(registry, "", PEERS_MAX)
        .forEach((id, record) -> {
          Peer peer = record.peer(id);
          HostState host = record.hostState();
          if (host.generation() != HostState.NO_GENERATION) {
            PeerRecord.TABLE.put(
                registry,
                id,
                PeerRecord.of(
                    peer,
                    host.unconfirmed(restored),
                    record.downSince(),
                    record.reportedDisk(),
                    record.pool()));
          }
        });
  }

  /// Corrects what was noted by a clock that was ahead.
  synchronized void clockSetBack() {
    Instant now = clock.instant();
    setBack = now;
    kept.clear();
    downSince.replaceAll((_, since) -> since.isAfter(now) ? now : since);
    for (Peer peer : peers.values()) {
      hosts.put(peer, hosts.of(peer).unconfirmed(now));
      if (peer.seen().isAfter(now)) {
        Peer heard = peer.seen(now);
        peers.put(peer.id(), heard);
        PeerRecord.TABLE.put(
            registry,
            peer.id(),
            PeerRecord.of(
                heard,
                hosts.of(heard),
                downSince(heard),
                space(peer.id()).disk(),
                space(peer.id()).pool()));
      }
    }
    started = now;
    changes++;
  }

  private Duration silence() {
    // Duration.multipliedBy allocates BigDecimals, and this runs for every peer after each
    // heartbeat.
    return settings.heartbeat().plus(settings.heartbeat()).plus(settings.heartbeat());
  }

  /// The write waits for the next heartbeat, and other servers read it up to half an interval
  /// later. The sum must stay below [#silence].
  private Duration keepEvery() {
    Duration interval = settings.heartbeat();
    return interval.compareTo(KEEP_EVERY_MOST) < 0 ? interval : KEEP_EVERY_MOST;
  }

  /// Reads the heartbeats that other servers received.
  public void refresh() {
    SortedMap<String, PeerRecord> records = PeerRecord.TABLE.list(registry, "", PEERS_MAX);
    gracePeriod.refresh();
    modes.refresh();
    tags.refresh();
    synchronized (this) {
      records.forEach(this::learn);
      peers.replaceAll((_, peer) -> tagged(peer));
      for (String id : List.copyOf(peers.keySet())) {
        // A peer that came meanwhile is not in the list, and is not gone.
        if (!records.containsKey(id) && PeerRecord.TABLE.get(registry, id) == null) {
          forget(id);
        }
      }
      changes++;
    }
  }

  @GuardedBy("this")
  private void learn(String id, PeerRecord record) {
    Peer told = record.peer(id);
    Peer known = peers.get(id);
    if (known == null || told.seen().isAfter(known.seen()) || isCorrected(known, told)) {
      if (known != null && !isAlive(known, now())) {
        reappeared.add(id);
      }
      load(told, record);
      checks.forget(id);
      kept.put(id, told.seen());
    }
  }

  /// Returns whether a record replaces a heartbeat from a clock that was ahead.
  private boolean isCorrected(Peer known, Peer told) {
    return known.seen().isAfter(told.seen().plus(silence()))
        && known.seen().isAfter(now().plus(silence()));
  }

  @GuardedBy("this")
  private void forget(String id) {
    peers.remove(id);
    kept.remove(id);
    hosts.remove(id);
    spaces.remove(id);
    checks.forget(id);
    reappeared.remove(id);
    queues.remove(id);
    downSince.remove(id);
  }

  Registry registry() {
    return registry;
  }

  /// Records a heartbeat that confirms no replica. The times in it are ignored.
  ///
  /// @param session identifies the start of the agent
  /// @return whether the peer is new
  /// @throws ProblemException `too_many_peers`, `invalid_peer`, and `peer_removed` if the peer was
  ///   removed and its agent has not been started again since; `peer_duplicate`
  public boolean heartbeat(Peer told, String session) {
    return heartbeat(told, HostReport.ofSession(session));
  }

  synchronized boolean heartbeat(Peer told, HostReport report) {
    requireId(told.id());
    try {
      Peer known = peers.get(told.id());
      if (known != null) {
        sessions.admit(known, hosts.of(known), isAlive(known), report.session());
      } else {
        // The peer may have enrolled since the last refresh.
        tags.refresh(told.id());
      }
      return accept(tagged(told), report);
    } catch (ProblemException e) {
      if (StoreFailures.isRetryable(e.problem())) {
        horizon.storeFailed();
      }
      throw e;
    }
  }

  private synchronized boolean accept(Peer told, HostReport report) {
    Instant now = clock.instant();
    Transition next = transition(told.seen(now), report);
    if (!next.state().isEquivalent(hosts.of(told))) {
      // Another server may have recorded this change, and started a confirmation for it.
      PeerRecord record = PeerRecord.TABLE.get(registry, told.id());
      if (record != null) {
        learn(told.id(), record);
        next = transition(told.seen(now), report);
      } else if (peers.containsKey(told.id()) && REMOVED.get(registry, told.id()) != null) {
        // Another server has removed the peer since the last refresh, so it joins again.
        forget(told.id());
        changes++;
        next = transition(told.seen(now), report);
      }
    }
    Peer before = peers.get(told.id());
    if (before == null && peers.size() >= PEERS_MAX) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.LIMIT,
                  ErrorCodes.TOO_MANY_PEERS,
                  "the cluster has reached the maximum number of peers; remove a peer first")
              .with("allowed", PEERS_MAX));
    }
    Instant joined =
        before == null
            ? firstSeen(told.ipfsId(), comeBack(told.id(), report.session(), now))
            : before.joined();
    Peer peer = told.with(next.error(), now, joined);
    HostState previous = hosts.of(peer);
    HostState state = next.state();
    if (peer.error().isEmpty()) {
      downSince.remove(peer.id());
    } else {
      // An agent that returns with a dead daemon continues the outage that its silence began.
      downSince.putIfAbsent(
          peer.id(), before == null || isAlive(before, now) ? now : heard(before));
    }
    hosts.put(peer, state);
    PoolReport.Health healthBefore = space(peer.id()).health();
    boolean fullBefore = space(peer.id()).isFull();
    reportSpace(peer, report.disk());
    space(peer.id()).reportPool(report.pool());
    peers.put(peer.id(), peer);
    Instant last = kept.get(peer.id());
    boolean same =
        before != null
            && before.name().equals(peer.name())
            && before.tags().equals(peer.tags())
            && before.ipfsId().equals(peer.ipfsId())
            && before.error().equals(peer.error())
            && Long.signum(before.freeBytes()) == Long.signum(peer.freeBytes())
            && healthBefore == space(peer.id()).health()
            && state.isEquivalent(previous);
    boolean routine =
        same
            && isHeard(Objects.requireNonNull(before), now)
            && fullBefore == space(peer.id()).isFull();
    if (!routine || ++routineHeartbeats * CHOICES_PER_ROUND >= peers.size()) {
      routineHeartbeats = 0;
      changes++;
    }
    if (!same || last == null || Duration.between(last, now).abs().compareTo(keepEvery()) > 0) {
      // If the write fails, the next heartbeat repeats it.
      kept.remove(peer.id());
      PeerRecord record = PeerRecord.of(peer, state, downSince(peer), report.disk(), report.pool());
      Runnable write = () -> PeerRecord.TABLE.put(registry, peer.id(), record);
      if (routine && last != null) {
        RoutineWrites.run(write);
      } else {
        write.run();
      }
      rejectIfRemoved(peer.id(), report.session());
      kept.put(peer.id(), now);
    }
    return before == null;
  }

  /// Returns when a daemon first joined under any peer id. A new id does not undo the daemon's
  /// outages, after which its blocks need a check.
  private Instant firstSeen(String daemon, Instant joined) {
    if (daemon.isEmpty()) {
      return joined;
    }
    Stream.Builder<Instant> times = Stream.<Instant>builder().add(joined);
    peersOf(daemon).map(Peer::joined).forEach(times);
    REMOVED.forEach(
        registry,
        (_, removed) -> {
          if (removed.daemon.equals(daemon) && removed.joined != null) {
            times.add(removed.joined);
          }
        });
    return times.build().min(Instant::compareTo).orElseThrow();
  }

  private Stream<Peer> peersOf(String daemon) {
    return hosts.peersOf(daemon).stream()
        .flatMap(id -> Stream.ofNullable(peers.get(id)))
        .filter(peer -> peer.ipfsId().equals(daemon));
  }

  /// A peer's error and state after a heartbeat.
  private record Transition(String error, HostState state) {}

  /// A peer is down if its daemon belongs to another peer, because both have the same copies.
  private Transition transition(Peer reported, HostReport report) {
    Instant now = reported.seen();
    HostState state = hosts.of(reported);
    HostState.Daemon daemon = state.daemon().next(reported, report);
    PeerView rival =
        hosts.rival(
            reported, daemon, peersOf(reported.ipfsId()).filter(other -> isWell(other, now)));
    Peer peer = reported;
    if (rival != null) {
      daemon = daemon.asShared();
      String error =
          "the daemon is already used by the peer "
              + rival.id()
              + "; correct this agent's --ipfs option, or stop it and remove its peer";
      peer = reported.with(error, now, reported.joined());
    }
    Peer before = peers.get(peer.id());
    boolean interrupted = before != null && !isWell(before, now);
    return new Transition(peer.error(), state.next(peer, report, daemon, interrupted, silence()));
  }

  /// Returns the sessions of the peers' agents.
  public AgentSessions sessions() {
    return sessions;
  }

  /// Returns whether a peer is down because its daemon belongs to another peer.
  public boolean sharesDaemon(String id) {
    Peer peer = peers.get(id);
    return peer != null && hosts.of(peer).daemon().shared();
  }

  /// Returns whether a peer was last heard through an agent from before release 1.0.0.
  public boolean hasOutdatedAgent(String id) {
    Peer peer = peers.get(id);
    return peer != null && hosts.of(peer).generation() == HostState.NO_GENERATION;
  }

  /// Returns the version of a peer's daemon, or an empty string if it is unknown.
  public String daemonVersion(String id) {
    Peer peer = peers.get(id);
    return peer == null ? "" : hosts.of(peer).daemon().version();
  }

  /// Returns the replicas that the live peers have confirmed.
  public Confirmations confirmations() {
    return choice().candidates().confirmations();
  }

  Instant now() {
    return clock.instant();
  }

  /// Returns whether every server has had time to [refresh][#refresh] since a change of the peers.
  boolean isKnownToAllServers(Instant changed) {
    // The change may have been recorded by a clock that was ahead.
    return Duration.between(changed, now()).abs().compareTo(settings.heartbeat()) >= 0;
  }

  /// Returns, once, whether another server has recorded a heartbeat of a peer that seemed silent
  /// here.
  boolean takeReappeared(String id) {
    return reappeared.remove(id);
  }

  /// Returns the disk space of a peer. All sizes of an unknown peer are unknown.
  public PeerSpace space(String id) {
    return Objects.requireNonNullElseGet(spaces.get(id), PeerSpace::new);
  }

  private void reportSpace(Peer peer, PeerSpace.@Nullable Disk disk) {
    spaces
        .computeIfAbsent(peer.id(), _ -> new PeerSpace())
        .report(peer.freeBytes(), peer.repoBytes(), disk, peer.seen());
  }

  /// Records that a peer's daemon has failed to write for lack of space.
  private synchronized void markFull(String id) {
    space(id).exhaust();
    changes++;
  }

  /// Returns the time of the last heartbeat that an earlier release has stored.
  Instant olderWrite() {
    return uncounted;
  }

  FleetSpace.Fleet fleet(RestoreMark mark) {
    return new FleetSpace.Fleet(
        () -> List.copyOf(peers.keySet()),
        this::space,
        this::isAvailable,
        this::topology,
        this::markFull,
        (id, bytes) -> awaited.miss(List.of(new Absence(id, true, bytes))),
        this::olderWrite,
        mark::holdsUnpins);
  }

  HostState host(Peer peer) {
    return hosts.of(peer);
  }

  static void requireId(String id) {
    if (!Peer.isId(id)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_PEER,
                  "a peer id must consist of " + Peer.IDS)
              .with("peer", id));
    }
  }

  /// An agent that runs on after its peer was removed does not bring it back.
  ///
  /// @return the time of the first heartbeat, which may have preceded a removal
  private Instant comeBack(String id, String session, Instant now) {
    Removed removed = REMOVED.get(registry, id);
    if (removed == null) {
      return now;
    }
    if (removed.session.equals(session)) {
      throw removedError(id);
    }
    REMOVED.remove(registry, id);
    return Objects.requireNonNullElse(removed.joined, now);
  }

  /// Undoes the write of a peer's record if another server has removed the peer. That server
  /// records the removal before it deletes the record, so one of the two deletions follows the
  /// write.
  private synchronized void rejectIfRemoved(String id, String session) {
    Removed removed = REMOVED.get(registry, id);
    if (removed != null && removed.session.equals(session)) {
      forget(id);
      changes++;
      PeerRecord.TABLE.remove(registry, id);
      throw removedError(id);
    }
  }

  private static ProblemException removedError(String id) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.CONFLICT,
                ErrorCodes.PEER_REMOVED,
                "the peer was removed; restart its agent to rejoin")
            .with("peer", id));
  }

  /// Removes a peer. Later heartbeats of an agent that runs on are refused.
  ///
  /// @return the peer as it was last, or null
  public synchronized @Nullable Peer remove(String id) {
    Peer removed = peers.get(id);
    if (removed != null) {
      String session = hosts.of(removed).session();
      REMOVED.put(registry, id, new Removed(session, removed.ipfsId(), removed.joined()));
      PeerRecord.TABLE.remove(registry, id);
      RecordKind.PEER_SCRUBS.remove(registry, id);
      RecordKind.PEER_GATEWAYS.remove(registry, id);
      RecordKind.PEER_COLLECTIONS.remove(registry, id);
      RecordKind.PEER_RECOUNTS.remove(registry, id);
      RecordKind.PEER_ESTIMATES.remove(registry, id);
      RecordKind.PEER_CORRUPT_BLOCKS.remove(registry, id);
      sessions.remove(id);
      tags.peerRemoved(id, removed.tags());
      modes.update(id, _ -> PeerModes.Setting.ACTIVE);
      forget(id);
      changes++;
    }
    return removed;
  }

  public @Nullable Peer find(String id) {
    return peers.get(id);
  }

  /// Returns the operator's setting for a peer. An unknown peer is active.
  public PeerMode mode(String id) {
    return modes.of(id).at(now());
  }

  PeerModes.Setting setting(String id) {
    return modes.of(id);
  }

  void changeMode(String id, UnaryOperator<PeerModes.Setting> change) {
    modes.update(id, change);
    synchronized (this) {
      changes++;
    }
  }

  /// Replaces the limits on repairs, drains and rebalancing.
  public void limitRepairs(RepairLimits limits) {
    repairLimits = limits;
  }

  RepairLimits repairLimits() {
    return repairLimits;
  }

  FleetState fleetState() {
    return new FleetState(
        peers.values().stream()
            .map(peer ->
                new FleetState.Member(
                    peer.id(),
                    peer.tags(),
                    space(peer.id()).room(),
                    modes.of(peer.id()),
                    hosts.of(peer)))
            .toList(),
        candidates(),
        settings.reallocateAfter().isZero() ? 100 : repairLimits.suspendPercent(),
        now());
  }

  /// All peers, by id.
  public List<Peer> all() {
    return List.copyOf(peers.values());
  }

  /// Peers with ids after `id`, by id.
  public List<Peer> after(String id, int max) {
    return peers.tailMap(id, false).values().stream().limit(max).toList();
  }

  /// True if the peer has sent a heartbeat lately, or could not yet since the server started.
  public boolean isAlive(Peer peer) {
    return isAlive(peer, clock.instant());
  }

  private boolean isAlive(Peer peer, Instant now) {
    // Such a peer still has a new period before it is lost.
    Instant heard = fleetSilence.followed(peer.seen()) ? peer.seen() : heard(peer);
    return !heard.plus(silence()).isBefore(horizon.limit(now));
  }

  /// Returns when the outage of a peer's daemon began, or null if its agent last reported it as up.
  public @Nullable Instant downSince(Peer peer) {
    return peer.error().isEmpty() ? null : downSince.get(peer.id());
  }

  /// Returns the peers that cannot serve content now.
  public Outages outages() {
    return choice().outages();
  }

  private Instant heard(Peer peer) {
    Instant seen = peer.seen();
    return started.isAfter(seen) && expected.contains(peer.id()) ? started : seen;
  }

  /// Records the peers that an allocator missed since the last call, so that their return begins a
  /// sweep.
  void recordMissing() {
    awaited.store();
  }

  /// Returns whether a peer that pins were waiting for is back or has free space again, and clears
  /// the records of such peers.
  boolean takeReturned() {
    return awaited.takeReturned();
  }

  private boolean isOver(Absence absence) {
    String id = absence.peer();
    return !peers.containsKey(id)
        || (isAvailable(id)
            && mode(id) == PeerMode.ACTIVE
            && space(id).health() == PoolReport.Health.ONLINE
            && (!absence.full() || space(id).fits(absence.bytes())));
  }

  /// Returns whether a peer is known, and its agent and daemon are up.
  boolean isAvailable(String id) {
    Peer peer = peers.get(id);
    return peer != null && isWell(peer, now());
  }

  private boolean isWell(Peer peer, Instant now) {
    return isAlive(peer, now) && peer.error().isEmpty();
  }

  /// Corrects the number of pins that a peer has yet to do.
  void queued(String id, long count) {
    queue(id).set(count);
  }

  private AtomicLong queue(String id) {
    return queues.computeIfAbsent(id, _ -> new AtomicLong());
  }

  /// Returns the swarm connections between the peers' daemons.
  public DaemonMesh mesh() {
    return new DaemonMesh(this, registry);
  }

  /// Returns the records of the peers' scrubs.
  public Scrubs scrubs() {
    return new Scrubs(registry, clock);
  }

  PinChecks checks() {
    return checks;
  }

  JoinGracePeriod gracePeriod() {
    return gracePeriod;
  }

  /// True if the peer keeps its pins: it is not lost, or has yet to join and is waited for.
  boolean isKept(String id) {
    Peer peer = find(id);
    return peer == null ? gracePeriod.areAwaited() : !isLost(peer);
  }

  /// Returns whether the peer's agent has been unresponsive, or its daemon down, for longer than
  /// [ServiceSettings#reallocateAfter], so that other peers take over its pins.
  public boolean isLost(Peer peer) {
    return isLost(peer, clock.instant());
  }

  private boolean isLost(Peer peer, Instant now) {
    // While the agent is alive, a heartbeat must confirm that the daemon is still down. The daemon
    // may have recovered while the server was stopped.
    return lostAt(peer).isBefore(isAlive(peer, now) ? peer.seen() : horizon.limit(now));
  }

  /// Returns the last instant at which a peer keeps its pins, unless it reports a live daemon.
  private Instant lostAt(Peer peer) {
    Duration timeout = settings.reallocateAfter();
    Instant down = downSince(peer);
    Instant lost =
        timeout.isZero() ? Instant.MAX : (down == null ? heard(peer) : down).plus(timeout);
    Instant maintained = modes.of(peer.id()).until();
    return maintained.isAfter(lost) ? maintained : lost;
  }

  /// Restricts the peers that are chosen for pins with a replication factor. The other peers keep
  /// their placements, and still receive pins that are on all peers.
  public synchronized void restrictAllocation(Predicate<String> eligible) {
    this.eligible = eligible;
    changes++;
  }

  /// Replaces the storage classes. All servers of a store need the same ones.
  public synchronized void defineClasses(Map<String, StorageClass> defined) {
    classes = Map.copyOf(defined);
    changes++;
  }

  Map<String, StorageClass> classes() {
    return classes;
  }

  /// Returns the storage classes, failure domains and modes of the peers.
  public Topology topology() {
    return confirmations().topology();
  }

  /// Returns the snapshot from which allocators choose.
  public Candidates candidates() {
    return choice().candidates();
  }

  /// An allocator for the peers as they are now, for one command.
  public Allocator allocator() {
    return new BalancedAllocator(choice().candidates());
  }

  private Choice choice() {
    // Read before the peers: a change meanwhile makes the choice old at once.
    long version = changes;
    Instant now = clock.instant();
    Choice last = choice;
    boolean patient = gracePeriod.areAwaited();
    if (last == null || !last.holds(version, patient, now)) {
      last = choose(version, patient, now);
      choice = last;
    }
    return last;
  }

  private Choice choose(long version, boolean patient, Instant now) {
    List<Peer> alive = new ArrayList<>();
    Map<String, Boolean> keeping = new HashMap<>();
    Map<String, String> outages = new HashMap<>();
    Map<String, Topology.Node> nodes = new HashMap<>();
    Instant until = Instant.MAX;
    for (Peer peer : peers.values()) {
      PeerMode mode = mode(peer.id());
      Instant deadline = modes.of(peer.id()).until();
      if (mode == PeerMode.MAINTENANCE && deadline.isBefore(until)) {
        until = deadline;
      }
      PoolReport.Health storage = space(peer.id()).health();
      nodes.put(
          peer.id(),
          new Topology.Node(
              peer.tags(),
              mode == PeerMode.ACTIVE && storage == PoolReport.Health.ONLINE,
              mode == PeerMode.DRAINING,
              space(peer.id()).isFull(),
              storage == PoolReport.Health.DEGRADED));
      boolean lives = isAlive(peer, now);
      if (!lives) {
        outages.put(peer.id(), "the peer's agent has sent no heartbeat since " + peer.seen());
      } else if (!peer.error().isEmpty()) {
        outages.put(peer.id(), "the peer's IPFS daemon is down: " + peer.error());
      } else {
        alive.add(peer);
      }
      boolean lost = isLost(peer, now);
      keeping.put(peer.id(), !lost);
      if (lives || !lost) {
        // The peer's state cannot change before this time without a heartbeat. Past that time,
        // it changes only with the horizon.
        Instant next = lives ? heard(peer).plus(silence()) : lostAt(peer);
        until = next.isBefore(until) && !next.isBefore(now) ? next : until;
      }
    }
    awaited.forgetReturned();
    Choice last = choice;
    Topology previous = last == null ? null : last.candidates().confirmations().topology();
    Topology topology =
        previous != null && previous.classes().equals(classes)
            ? previous.with(nodes)
            : new Topology(nodes, settings.allocateBy(), classes);
    Candidates candidates =
        new Candidates(
            alive,
            hosts.snapshot(alive, peer -> isHeard(peer, now), topology),
            eligible,
            id -> keeping.getOrDefault(id, patient),
            this::queue,
            this::space,
            awaited::miss);
    return new Choice(version, patient, now, until, candidates, new Outages(outages));
  }

  private boolean isHeard(PeerView peer, Instant now) {
    return !peer.seen().plus(silence()).isBefore(now) && !predatesSetBack(peer, now);
  }

  /// Returns whether a peer's last heartbeat was timed by a clock that has been set back since.
  private boolean predatesSetBack(PeerView peer, Instant now) {
    return !peer.seen().isAfter(setBack) || peer.seen().isAfter(now.plus(Placement.AHEAD_MAX));
  }

  /// Candidates, and the time for which they are as good as new ones.
  ///
  /// @param version of the peers that they were made from
  /// @param patient whether the join grace period was running
  /// @param from time when they were made
  /// @param until last moment at which the state of all peers is unchanged
  private record Choice(
      long version,
      boolean patient,
      Instant from,
      Instant until,
      Candidates candidates,
      Outages outages) {

    boolean holds(long version, boolean patient, Instant now) {
      return this.version == version
          && this.patient == patient
          && !now.isBefore(from)
          && !now.isAfter(until);
    }
  }
}
