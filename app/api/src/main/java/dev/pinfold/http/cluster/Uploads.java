package dev.pinfold.http.cluster;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.form.Spool;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.egress.OwnerGateways;
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.reconcile.PendingUploads;
import dev.pinfold.pins.reconcile.PendingUploads.PendingRoot;
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.service.ByteQuotas;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.PinService;
import java.time.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages the temporary pins that protect uploaded content on the server's own daemon.
///
/// Each root is pinned before it is requested. That pin stays until the allocated peers hold the
/// content, or until no pin request exists for it. A background thread then removes it, unless the
/// daemon is itself an allocated peer. A record lets this continue after a restart. It is written
/// before the [TemporaryPin], and deleted with it.
///
/// Thread-safe.
public final class Uploads implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Uploads.class);

  // Keys continue with the daemon's ID, because servers that share a store have separate daemons.
  private static final String ROOT_KEY = PendingUploads.ROOT_KEY;

  private static final int PAGE = 500;
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /// How long to wait for a pin request that may still be committed, for example after a restart or
  /// a store timeout.
  static final Duration GRACE_PERIOD = Duration.ofMinutes(10);

  private final PinService service;
  private final PinStore store;
  private final Peers peers;
  private final Registry registry;
  private final IpfsDaemon daemon;
  private final ByteQuotas quotas;
  private final UploadClasses classes;
  private final Spool spool;
  private final AtomicLong runningBytes = new AtomicLong();
  private final Clock clock;
  private final PeriodicTask task = PeriodicTask.every("upload-pins", INTERVAL, this::round);

  /// The number of running uploads that contain each root.
  private final Map<Cid, Integer> inFlight = new ConcurrentHashMap<>();

  /// Recorded roots that need no grace period, because their request has arrived or been rejected.
  private final Set<Cid> decided = ConcurrentHashMap.newKeySet();

  /// Uploads take the read lock to register roots. Removing a temporary pin takes the write lock.
  private final ReadWriteLock pinning = new ReentrantReadWriteLock();

  public Uploads(
      PinService service,
      PinStore store,
      ByteQuotas byteQuotas,
      Peers peers,
      Registry registry,
      IpfsDaemon daemon,
      Spool spool,
      Clock clock) {
    this.service = service;
    this.store = store;
    this.peers = peers;
    this.registry = registry;
    this.daemon = daemon;
    this.quotas = byteQuotas;
    this.classes = new UploadClasses(service.classes(), peers, this::localPeers);
    this.spool = spool;
    this.clock = clock;
  }

  /// Returns the daemon that receives uploads.
  public IpfsDaemon daemon() {
    return daemon;
  }

  ByteQuotas quotas() {
    return quotas;
  }

  UploadClasses classes() {
    return classes;
  }

  Spool spool() {
    return spool;
  }

  /// Returns the pin name of an owner's site, or an empty string.
  String siteOf(Owner owner) {
    return new OwnerGateways(registry).of(owner.number()).site();
  }

  PinService service() {
    return service;
  }

  PinStore store() {
    return store;
  }

  /// Returns the peers whose daemon receives uploads.
  List<String> localPeers() {
    return localPeers(daemon.id());
  }

  /// Returns up to `max` selected roots that may have a temporary pin on this server's daemon. It
  /// calls the daemon only if such a root is recorded.
  public Set<Cid> temporaryPins(Predicate<Cid> selected, int max) {
    Set<Cid> found = new LinkedHashSet<>();
    String own = null;
    SortedMap<String, PendingRoot> page = page("");
    for (; !page.isEmpty(); page = page(page.lastKey())) {
      for (String key : page.keySet()) {
        if (found.size() == max) {
          return found;
        }
        Cid root = Cid.parse(key.substring(key.lastIndexOf(' ') + 1));
        if (selected.test(root)) {
          own = own == null ? ownRootKeys() : own;
          if (key.startsWith(own)) {
            found.add(root);
          }
        }
      }
    }
    return found;
  }

  /// Returns the prefix of the daemon's root records. While its ID is unknown, any record may be
  /// its own.
  private String ownRootKeys() {
    try {
      return key(ROOT_KEY, daemon.id(), "");
    } catch (ProblemException e) {
      LOG.debug("cannot read the ID of the IPFS daemon", e);
      return ROOT_KEY;
    }
  }

  // ---- running uploads

  /// Begins an upload. The caller must close it, whatever its outcome.
  Upload begin() {
    return new Upload(daemon.id());
  }

  /// The temporary pins of one request. Not thread-safe.
  final class Upload implements AutoCloseable {

    private final String daemonId;
    private final Set<Cid> roots = new HashSet<>();
    private final Set<Cid> recorded = new HashSet<>();
    private boolean outcomeKnown = true;

    private Upload(String daemonId) {
      this.daemonId = daemonId;
    }

    /// Returns an empty share of the daemon's disk, which the caller must close.
    UploadSpace space() {
      return new UploadSpace(
          peers.all().stream()
              .filter(peer -> peer.ipfsId().equals(daemonId) && peers.isAlive(peer))
              .map(peer -> peers.space(peer.id()))
              .findFirst()
              .orElseGet(PeerSpace::new),
          runningBytes,
          clock);
    }

    private void received(Cid root) {
      if (roots.add(root)) {
        inFlight.merge(root, 1, Integer::sum);
      }
    }

    /// Pins roots on the daemon, unless they are pinned already.
    ///
    /// @param wanted false cancels the call
    void pin(List<Cid> complete, BooleanSupplier wanted) {
      register(complete);
      for (Cid root : complete) {
        temporaryPin(root).add(() -> isAllocated(store.pin(root), localPeers(daemonId)), wanted);
      }
    }

    /// See [UploadAdmission#claim].
    boolean claim(List<Cid> expected) {
      register(expected);
      return expected.stream().allMatch(root -> temporaryPin(root).isFree());
    }

    private void register(List<Cid> added) {
      // The lock waits for a removal in progress. Later removals skip the roots in flight.
      pinning.readLock().lock();
      try {
        added.forEach(this::received);
      } finally {
        pinning.readLock().unlock();
      }
      added.forEach(this::recordRoot);
    }

    /// Requests pins for all roots or for none.
    List<Outcome.Done> want(Owner owner, List<PinService.Measured> measured) {
      outcomeKnown = false;
      try {
        List<Outcome.Done> outcomes = service.wantAll(owner, measured);
        outcomeKnown = true;
        return outcomes;
      } catch (ProblemException e) {
        outcomeKnown = isRejection(e.problem());
        throw e;
      }
    }

    private void recordRoot(Cid root) {
      if (!recorded.contains(root)) {
        record(key(ROOT_KEY, daemonId, root));
        recorded.add(root);
      }
    }

    /// Hands the temporary pins over to the background thread.
    @Override
    public void close() {
      if (outcomeKnown) {
        decided.addAll(recorded);
      } else {
        decided.removeAll(roots);
      }
      roots.forEach(root -> inFlight.computeIfPresent(root, (_, n) -> n == 1 ? null : n - 1));
    }
  }

  /// Returns whether a failure of an upload's pin requests proves that none of them exists.
  public static boolean isRejection(Problem problem) {
    return switch (problem.kind()) {
      case INVALID, NOT_FOUND, CONFLICT, LIMIT -> true;
      case UNAVAILABLE -> problem.code().equals(ErrorCodes.NOT_ENOUGH_PEERS);
      case BUSY, CORRUPT, CANCELLED, INTERNAL -> false;
    };
  }

  private TemporaryPin temporaryPin(Cid root) {
    return new TemporaryPin(daemon.kubo(), root);
  }

  private static boolean isAllocated(@Nullable Pin pin, List<String> local) {
    return pin != null
        && !OverQuota.hasFailed(pin)
        && local.stream()
            .map(peer -> pin.placements().get(peer))
            .anyMatch(place -> place != null && place.status().intent() == PinIntent.HELD);
  }

  private static String key(String kind, String daemonId, Object subject) {
    return kind + daemonId + " " + subject;
  }

  private void record(String key) {
    PendingUploads.TABLE.put(registry, key, new PendingRoot(clock.instant()));
  }

  private boolean isRecent(PendingRoot record) {
    return !record.at().plus(GRACE_PERIOD).isBefore(clock.instant());
  }

  private SortedMap<String, PendingRoot> page(String after) {
    return PendingUploads.TABLE.list(registry, ROOT_KEY, after, PAGE);
  }

  private List<String> localPeers(String daemonId) {
    return peers.all().stream()
        .filter(peer -> peer.ipfsId().equals(daemonId))
        .map(Peer::id)
        .toList();
  }

  // ---- the background thread

  public void start() {
    task.start();
  }

  /// Processes each record once. A record that fails does not hold up the others.
  void round() {
    SortedMap<String, PendingRoot> page = page("");
    if (page.isEmpty()) {
      return;
    }
    Round round = new Round(daemon.id());
    while (!page.isEmpty() && !task.isStopped()) {
      round.process(page);
      page = page(page.lastKey());
    }
    round.finish();
  }

  /// One scan of all records.
  private final class Round {

    private final String daemonId;
    private final List<String> local;
    private final Map<String, Peer> alive;
    private final Set<Peer> fetching = new HashSet<>();
    private @Nullable ProblemException failure;

    Round(String daemonId) {
      this.daemonId = daemonId;
      this.local = localPeers(daemonId);
      this.alive =
          peers.all().stream()
              .filter(peer -> peers.isAlive(peer) && peer.error().isEmpty())
              .collect(Collectors.toMap(Peer::id, peer -> peer));
    }

    void process(SortedMap<String, PendingRoot> page) {
      List<Cid> roots = subjects(page, ROOT_KEY).stream().map(Cid::parse).toList();
      List<@Nullable Pin> pins = PinBatches.abridged(store, roots);
      for (int i = 0; i < roots.size(); i++) {
        Cid root = roots.get(i);
        Pin pin = pins.get(i);
        PendingRoot record = page.get(key(ROOT_KEY, daemonId, root));
        if (pin != null && !pin.isReleased() && !inFlight.containsKey(root)) {
          decided.add(root);
        }
        attempt(() -> {
          if (mayRelease(root, pin, record)) {
            release(root);
          } else if (record != null && record.at().isAfter(clock.instant().plus(GRACE_PERIOD))) {
            // The clock was set back, so the grace period starts again.
            record(key(ROOT_KEY, daemonId, root));
          } else if (pin != null && !pin.isReleased() && record != null) {
            keepAvailable(pin, record);
            if (pin.status() == PinStatus.PINNED && !isAllocatedHere(pin)) {
              service.evidence().forMinimum(pin, record.at());
            } else {
              service.requestSyncs(pin);
            }
          }
        });
      }
    }

    private List<String> subjects(SortedMap<String, PendingRoot> page, String kind) {
      String prefix = key(kind, daemonId, "");
      return page.keySet().stream()
          .filter(key -> key.startsWith(prefix))
          .map(key -> key.substring(prefix.length()))
          .toList();
    }

    private boolean mayRelease(Cid root, @Nullable Pin pin, @Nullable PendingRoot record) {
      if (record == null || inFlight.containsKey(root)) {
        return false;
      }
      if (pin == null || pin.isReleased() || OverQuota.hasFailed(pin)) {
        return decided.contains(root) || !isRecent(record) || service.isDenied(root);
      }
      // Beyond the minimum, peers that are down or have failed can fetch from the others later.
      return !livePeers(pin, PlacementStatus.PINNED).isEmpty()
          && livePeers(pin, PlacementStatus.QUEUED, PlacementStatus.PINNING).isEmpty()
          && (isAllocatedHere(pin)
              || Assessment.of(pin, peers.confirmations(), clock.instant())
                  .hasSafeMinimum(record.at()));
    }

    private List<Peer> livePeers(Pin pin, PlacementStatus... statuses) {
      return alive.values().stream()
          .filter(peer -> {
            Placement placement = pin.placements().get(peer.id());
            return placement != null && List.of(statuses).contains(placement.status());
          })
          .toList();
    }

    private void keepAvailable(Pin pin, PendingRoot record) {
      if (local.isEmpty()) {
        // Agents connect the peers' daemons to each other, but they do not know this one.
        fetching.addAll(
            livePeers(
                pin, PlacementStatus.QUEUED, PlacementStatus.PINNING, PlacementStatus.FAILED));
      }
      if (isRecent(record) && !isAllocatedHere(pin)) {
        // The root may have had another pin, which the local agent or its user has removed since.
        temporaryPin(pin.cid()).add(() -> false, () -> true);
      }
    }

    /// Removes the temporary pin. On an allocated peer the pin stays, and the agent manages it.
    private void release(Cid root) {
      String key = key(ROOT_KEY, daemonId, root);
      pinning.writeLock().lock();
      try {
        Pin pin = store.pin(root);
        // The content may have been uploaded again in the meantime.
        if (!mayRelease(root, pin, PendingUploads.TABLE.get(registry, key))) {
          return;
        }
        TemporaryPin temporary = temporaryPin(root);
        if (!isAllocatedHere(pin)) {
          temporary.remove();
          // The agent may have been assigned the CID just now, and found it already pinned.
          if (isAllocatedHere(store.pin(root))) {
            temporary.add(() -> true, () -> true);
          }
        } else {
          temporary.handOver();
          if (pin != null && pin.mode() == PinMode.DIRECT && root.codec() != Cid.RAW) {
            // The temporary pin is recursive, and has replaced the agent's direct one.
            service.narrow(root);
          }
        }
        PendingUploads.TABLE.remove(registry, key);
        decided.remove(root);
      } finally {
        pinning.writeLock().unlock();
      }
    }

    private boolean isAllocatedHere(@Nullable Pin pin) {
      return isAllocated(pin, local);
    }

    void finish() {
      for (Peer peer : fetching) {
        if (!peer.ipfsAddresses().isEmpty()) {
          attempt(() -> daemon.content().connect(peer.ipfsAddresses()));
        }
      }
      if (failure != null) {
        throw failure;
      }
    }

    private void attempt(Runnable step) {
      try {
        step.run();
      } catch (ProblemException e) {
        if (task.isStopped()) {
          throw e;
        }
        failure = e;
      }
    }
  }

  @Override
  public void close() {
    // The task may be waiting for an unresponsive daemon.
    task.close();
  }

  Clock clock() {
    return clock;
  }
}
