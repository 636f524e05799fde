package dev.pinfold.agent;

import dev.pinfold.agent.pool.PoolMonitor;
import dev.pinfold.agent.pool.ZfsDataset;
import dev.pinfold.agent.protocol.Acknowledgement;
import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.protocol.Export;
import dev.pinfold.agent.protocol.GarbageCollection;
import dev.pinfold.agent.protocol.Heartbeat;
import dev.pinfold.agent.protocol.OtherPinsRequest;
import dev.pinfold.agent.protocol.Placement;
import dev.pinfold.agent.session.AgentFigures;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.agent.session.Counter;
import dev.pinfold.agent.session.DaemonMonitor;
import dev.pinfold.agent.session.GatewayReporter;
import dev.pinfold.agent.session.Heartbeats;
import dev.pinfold.agent.session.Outbox;
import dev.pinfold.agent.session.ServerOutageLog;
import dev.pinfold.agent.space.DiskBudget;
import dev.pinfold.agent.space.WriteMonitor;
import dev.pinfold.agent.verify.Canaries;
import dev.pinfold.agent.verify.ConfirmationState;
import dev.pinfold.agent.verify.Confirmer;
import dev.pinfold.agent.verify.DamageLedger;
import dev.pinfold.agent.verify.OtherPins;
import dev.pinfold.agent.verify.PinFilter;
import dev.pinfold.agent.verify.Scrubber;
import dev.pinfold.agent.verify.StoppedFetches;
import dev.pinfold.agent.verify.SyncingCoordinator;
import dev.pinfold.agent.verify.Verification;
import dev.pinfold.agent.verify.VerifiedBuckets;
import dev.pinfold.agent.verify.Verifier;
import dev.pinfold.base.Backoff;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.SteadyClock;
import dev.pinfold.base.Threads;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.kubo.DiskSync;
import dev.pinfold.content.kubo.KuboClient;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Runs next to an IPFS daemon, and pins and unpins there what the server assigns to its peer.
///
/// The agent stores no work on disk. A restart of the agent, the daemon or the server loses no
/// work, because the server hands an item out again until its result is acknowledged.
///
/// ```text
/// server → WorkFetcher → WorkTable → Worker → Outbox → Acknowledger → server
///                            ↑          ↓        ↑
///                       Supervisor   SizeMeter ──┘
/// ```
public final class Agent implements AutoCloseable {

  private static final Logger LOG = System.getLogger(Agent.class.getName());

  private static final Duration FLUSH_MIN = Duration.ofSeconds(1);
  private static final Duration FIRST_PROBE = Duration.ofSeconds(5);
  private static final Duration FIRST_SIZES = Duration.ofSeconds(2);

  /// How long new work waits for the first verification, which takes longer with very many pins.
  private static final Duration VERIFY_FIRST = Duration.ofMinutes(1);

  /// The swarm connections are checked at every fifth probe of the daemon.
  private static final int PROBES_PER_SWARM_CHECK = 5;

  private static final int PROBES_PER_GATEWAY_CHECK = 10;

  /// A background task that runs until its thread is interrupted.
  private interface Loop {
    void run() throws InterruptedException;
  }

  private final AgentOptions options;
  private final SyncingCoordinator coordinator;
  private final KuboClient daemon;
  private final Clock clock;
  private final SteadyClock steadyClock;
  private final RandomGenerator random;
  private final AtomicLong session;

  private final Counter.Board counters = new Counter.Board();
  private final WorkTable table;
  private final Outbox outbox;
  private final DaemonMonitor watch;
  private final DiskBudget disk;
  private final WriteMonitor writes;
  private final @Nullable PoolMonitor pool;
  private final GatewayReporter gateway;
  private final GarbageCollector collector;
  private final Heartbeats heartbeats;
  private final WorkFetcher fetcher;
  private final Acknowledger acknowledger;
  private final Worker worker;
  private final Supervisor supervisor;
  private final SizeMeter sizes;
  private final Canaries canaries;
  private final SwarmConnector swarm;
  private final Verifier verifier;
  private final VerifiedBuckets verified = new VerifiedBuckets();
  private final PinFilter filter = new PinFilter();
  private final DamageLedger damage = new DamageLedger();
  private final Scrubber scrubber;
  private final ConfirmationState confirmation = new ConfirmationState();
  private final Confirmer confirmer;
  private final Exporter exporter;
  private final SpaceEstimator estimator;
  private final OtherPins otherPins;

  /// Orders the updates of the table's open state.
  private final Object gate = new Object();

  private final Object verifying = new Object();
  private volatile @Nullable Instant lastVerification;

  /// Threads that stop as soon as the agent closes.
  private final List<Thread> producers = new ArrayList<>();

  /// Threads that continue until the last results have been reported.
  private final List<Thread> reporters = new ArrayList<>();

  private boolean started;
  private boolean closed;

  /// @param daemon the caller remains responsible for closing it
  /// @param clock used only for reports; no decision of the agent depends on it
  /// @param random used for the session id, jitter and hash salts
  public Agent(
      AgentOptions options,
      KuboClient daemon,
      Coordinator remote,
      Clock clock,
      RandomGenerator random) {
    this.options = options;
    this.daemon = daemon;
    String datasetName = options.disk().dataset();
    ZfsDataset dataset = datasetName == null ? null : new ZfsDataset(datasetName, clock);
    this.coordinator =
        new SyncingCoordinator(
            remote,
            new DiskSync(daemon, options.disk().directory()),
            dataset,
            confirmation,
            this::describe,
            options.times().probe());
    this.clock = clock;
    this.steadyClock = new SteadyClock(clock);
    this.random = new SplittableRandom(random.nextLong());
    this.session = new AtomicLong(random.nextLong());
    AgentOptions.Times times = options.times();
    ServerOutageLog server = new ServerOutageLog(counters);
    OriginDialer dialer = new OriginDialer(daemon, options.limits().origins());
    this.table =
        new WorkTable(options.limits(), daemon.timeouts().quick().multipliedBy(2), this::execute);
    this.outbox = new Outbox(options.limits().acknowledgements());

    this.heartbeats =
        new Heartbeats(
            coordinator,
            this::heartbeat,
            this::instructed,
            this::serverRestored,
            backoff(random),
            server,
            clock);
    this.watch =
        new DaemonMonitor(
            daemon, times, backoff(random), counters, this::daemonChanged, this::daemonRestarted);
    this.gateway =
        new GatewayReporter(
            options.peer(),
            daemon,
            watch,
            times.probe().multipliedBy(PROBES_PER_GATEWAY_CHECK),
            heartbeats::hurry);
    this.disk = new DiskBudget(options, daemon, watch, dataset);
    this.writes = new WriteMonitor(daemon, watch, times.probe(), heartbeats::hurry);
    this.pool =
        dataset == null ? null : new PoolMonitor(dataset, watch, times.probe(), heartbeats::hurry);
    this.scrubber =
        new Scrubber(options, daemon, coordinator, watch, damage, this::suspectLoss, clock);
    this.canaries = new Canaries(daemon, damage, scrubber::recordBlock);
    CollectionCheck check =
        new CollectionCheck(options.peer(), coordinator, table, outbox, this::verifyAll);
    Semaphore estimating = new Semaphore(1, true);
    this.collector =
        new GarbageCollector(
            daemon, table, estimating, disk, check, scrubber::recordBlock, this::daemonChanged);
    this.fetcher =
        new WorkFetcher(
            options, coordinator, table, outbox, heartbeats, backoff(random), server, counters);
    this.acknowledger =
        new Acknowledger(
            options, coordinator, table, outbox, fetcher, backoff(random), server, counters);
    StoppedFetches stopped = new StoppedFetches();
    this.verifier =
        new Verifier(
            options,
            daemon,
            coordinator,
            watch,
            canaries,
            stopped,
            scrubber,
            this::suspectLoss,
            this::confirmed,
            server,
            backoff(random));
    this.sizes =
        new SizeMeter(
            options, daemon, coordinator, table, outbox, watch, verified, verifier::requestChecks);
    Restorer restorer = new Restorer(options.peer(), daemon.blocks(), coordinator, disk, damage);
    this.estimator =
        new SpaceEstimator(
            daemon.blocks(),
            restorer,
            estimating,
            disk,
            watch,
            scrubber::recordBlock,
            heartbeats::hurry);
    this.worker =
        new Worker(
            options.mayUnpin(),
            daemon,
            dialer,
            table,
            outbox,
            watch,
            sizes,
            disk,
            writes,
            canaries,
            stopped,
            damage,
            scrubber,
            filter,
            restorer,
            counters);
    this.swarm =
        new SwarmConnector(
            daemon, watch, times.probe().multipliedBy(PROBES_PER_SWARM_CHECK), heartbeats::hurry);
    this.supervisor = new Supervisor(times, daemon, table, outbox, dialer, swarm);
    this.otherPins = new OtherPins(options, daemon, coordinator, this::isBusy, this::suspectLoss);
    this.exporter =
        new Exporter(options.peer(), daemon.blocks(), coordinator, verifier, heartbeats);
    this.confirmer =
        new Confirmer(
            options,
            daemon,
            coordinator,
            confirmation,
            scrubber,
            outbox,
            heartbeats,
            backoff(random));
  }

  private Backoff backoff(RandomGenerator source) {
    return new Backoff(
        options.times().pauseMin(),
        options.times().pauseMax(),
        new SplittableRandom(source.nextLong()));
  }

  /// Starts the agent's threads.
  ///
  /// @throws IllegalStateException if the agent was started before
  public synchronized void start() {
    if (started) {
      throw new IllegalStateException("The agent is already started");
    }
    started = true;
    reporters.add(thread("heartbeats", this::sendHeartbeats));
    reporters.add(thread("acknowledger", acknowledger::run));
    reporters.add(thread("supervisor", supervisor::run));
    producers.add(thread("watch", watch::run));
    producers.add(thread("repository-size", disk::run));
    producers.add(thread("writes", () -> writes.run(coordinator::sync)));
    producers.add(thread("collector", collector::run));
    producers.add(thread("other-pins", () -> otherPins.run(this::verifyAll)));
    producers.add(thread("swarm", swarm::run));
    producers.add(thread("verifier", this::verifyRepeatedly));
    producers.add(thread("canaries", verifier::watchCanaries));
    producers.add(thread("checks", () -> verifier.runChecks(table::has)));
    producers.add(thread("confirmer", confirmer::confirmRepeatedly));
    producers.add(thread("disk-sync", confirmer::syncRepeatedly));
    producers.add(thread("fetcher", this::takeWork));
    producers.add(thread("scrub-state", this::scrub));
    producers.add(
        thread(
            "scrubber",
            () ->
                scrubber.runPasses(table::has, cid -> verifier.requestChecks(Map.of(cid, true)))));
    producers.add(thread("shared-damage", scrubber::runSearches));
    producers.add(thread("pin-sizes", sizes::run));
    producers.add(thread("estimates", estimator::run));
    producers.add(thread("gateway", gateway::run));
    if (pool != null) {
      reporters.add(thread("pool", pool::run));
    }
  }

  /// Returns the agent's current state and counters.
  public AgentFigures figures() {
    return new AgentFigures(
        watch.state().up(),
        table.inFlight(outbox.size()),
        counters.counts(),
        heartbeats.last(),
        lastVerification);
  }

  /// Compares the daemon's pins with the placements now, and reports the differences. If a
  /// verification is running, waits for it first.
  ///
  /// @throws dev.pinfold.base.ProblemException if a call to the daemon or the server fails
  public void verify() {
    verify(Verification::run);
  }

  private void verifyAll(Verification.Observer observer) {
    verify(verification -> verification.observedBy(observer).run());
  }

  private void verify(Function<Verification, Verification.Result> comparison) {
    synchronized (verifying) {
      Verification.Result result =
          comparison.apply(
              new Verification(
                      options,
                      daemon,
                      coordinator,
                      this::isBusy,
                      this::confirmed,
                      this::isAdoptable,
                      random,
                      verified,
                      filter)
                  .observedBy(otherPins.denialCheck(verified::invalidate))
                  .observedBy(new ExcessReporter()));
      if (result.adopted() > 0) {
        scrubber.expectUnhashed();
        sizes.requestScan();
      }
      lastVerification = clock.instant();
      counters.count(Counter.VERIFICATIONS);
      counters.add(Counter.MISSING, result.missing());
      counters.add(Counter.EXTRA, result.extra());
      LOG.log(
          result.missing() + result.extra() > 0 ? Level.WARNING : Level.DEBUG,
          () -> "verified: " + result);
    }
  }

  private boolean isBusy(String cid) {
    return isWorkingOn(cid) || scrubber.isDamaged(cid);
  }

  private boolean isWorkingOn(String cid) {
    return table.has(cid) || outbox.has(cid);
  }

  /// Reports the pins over a quota whose unpin was lost. The response orders it again.
  private final class ExcessReporter implements Verification.Observer {
    @Override
    public void excess(String cid, long epoch) {
      if (!isWorkingOn(cid)) {
        outbox.add(new Acknowledgement(cid, epoch, Acknowledgement.State.PINNED, null, null));
      }
    }
  }

  private boolean isAdoptable(Placement placement) {
    confirmation.markDirty();
    try {
      // The blocks that are missing below a direct pin are not damage.
      return !(placement.check() || damage.suspectsAnyBlock())
          || (daemon.provides(placement.cid(), placement.recursive())
              && scrubber.inspect(placement.cid(), placement.recursive()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void confirmed(Placement placement) {
    canaries.add(placement.cid(), placement.recursive());
    Long epoch = placement.measureEpoch();
    if (epoch != null) {
      sizes.add(placement.cid(), epoch, placement.recursive());
    }
  }

  /// Stops taking work, gives running items [AgentOptions.Times#close()] to finish, and reports
  /// their results. The server hands out unfinished items again.
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    table.close();
    exporter.close();
    producers.forEach(Thread::interrupt);
    if (started) {
      drain();
    }
    reporters.forEach(Thread::interrupt);
  }

  private void drain() {
    try {
      Deadline deadline = Deadline.in(options.times().close());
      if (!table.awaitIdle(options.times().close())) {
        table.cancelAll();
      }
      Duration rest = Duration.ofNanos(deadline.remainingNanos());
      if (!outbox.awaitEmpty(rest.compareTo(FLUSH_MIN) < 0 ? FLUSH_MIN : rest)) {
        LOG.log(Level.WARNING, "closed with unacknowledged work: count=" + outbox.size());
      }
    } catch (InterruptedException e) {
      table.cancelAll();
      Thread.currentThread().interrupt();
    }
  }

  private String describe(ProblemException failure) {
    return writes.describe(failure);
  }

  private void execute(Run run) {
    worker.execute(run);
  }

  /// Work starts only while the daemon is up and is not collecting garbage.
  private void daemonChanged() {
    if (!watch.state().up()) {
      confirmation.withdraw();
    }
    synchronized (gate) {
      table.daemonChanged(watch.state().up(), collector.running());
    }
    gateway.checkNow();
    heartbeats.hurry();
  }

  /// A restarted daemon has lost its connections, and may have another repository.
  private void daemonRestarted() {
    swarm.checkNow();
    disk.daemonRestarted();
    suspectLoss();
  }

  /// The peer's replicas justify no unpin on another peer until all of them have been checked.
  private void suspectLoss() {
    filter.invalidate();
    confirmation.withdraw();
    heartbeats.hurry();
    verifier.request();
  }

  /// After a restore, waiting items belong to an abandoned timeline, and the server's record of the
  /// daemon is out of date.
  private void serverRestored() {
    LOG.log(Level.WARNING, "the server was restored from a backup; verifying all pins");
    table.dropWaiting();
    session.incrementAndGet();
    suspectLoss();
  }

  private Heartbeat heartbeat() {
    // Read first, so that the result of a collection comes with the sizes after it.
    GarbageCollection collection = collector.last();
    Map<String, Long> estimates = estimator.results();
    Heartbeat.Disk details = disk.details();
    return new Heartbeat(
        options.peer(),
        options.name(),
        HexFormat.of().toHexDigits(session.get()),
        options.agentVersion(),
        options.tags(),
        watch.state(),
        table.inFlight(outbox.size()),
        collection,
        swarm.state(),
        confirmation.progress(),
        details == null ? null : details.withWriteError(writes.error()),
        gateway.state(),
        exporter.report(),
        pool == null ? null : pool.state(),
        steadyClock.read(),
        estimates);
  }

  private void instructed(Heartbeat sent, Heartbeat.Answer answer) {
    Heartbeat.ConfirmationRequest request = answer.confirmation();
    if (request != null) {
      confirmation.requested(sent.confirmation(), request);
    }
    collector.ask(answer.collection());
    OtherPinsRequest others = answer.otherPins();
    if (others != null) {
      otherPins.offer(others);
    }
    if (sent.estimates() != null) {
      estimator.delivered(answer.estimates());
    }
    Export export = answer.export();
    if (export != null) {
      exporter.start(export);
    }
    Heartbeat.Neighbors neighbors = answer.neighbors();
    if (neighbors != null) {
      swarm.setNeighbors(neighbors);
    }
    if (answer.verify()) {
      verifier.request();
    }
    if (!answer.checks().isEmpty()) {
      verifier.requestChecks(answer.checks(), answer.hashed());
    }
  }

  /// After an import the daemon already has most of the queued pins. One verification settles them
  /// faster than handling them one by one.
  private void takeWork() throws InterruptedException {
    heartbeats.awaitKnown();
    scrubber.awaitLoaded();
    watch.awaitUp();
    if (!verifier.awaitFirst(VERIFY_FIRST)) {
      LOG.log(Level.INFO, "taking work while the first verification is still running");
    }
    fetcher.run();
  }

  /// A heartbeat before the first probe would report a healthy daemon as down. One before the first
  /// measurement would let a new peer receive pins for which it has no space.
  private void sendHeartbeats() throws InterruptedException {
    watch.awaitFirstProbe(FIRST_PROBE);
    watch.awaitFirstSizes(FIRST_SIZES);
    if (pool != null) {
      pool.awaitFirst(FIRST_PROBE);
    }
    heartbeats.run();
  }

  private void verifyRepeatedly() throws InterruptedException {
    heartbeats.awaitKnown();
    scrubber.awaitLoaded();
    verifier.run(this::verify, () -> verify(Verification::runOnChanged));
  }

  private void scrub() throws InterruptedException {
    heartbeats.awaitKnown();
    scrubber.runSync();
  }

  private Thread thread(String name, Loop loop) {
    return Thread.ofVirtual()
        .name("pinfold-agent-" + options.peer() + "-" + name)
        .start(
            Threads.restarting(() -> {
              try {
                loop.run();
              } catch (InterruptedException e) {
                // The agent is closing.
                Thread.currentThread().interrupt();
              }
            }));
  }
}
