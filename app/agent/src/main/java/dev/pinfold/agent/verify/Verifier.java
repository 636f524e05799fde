package dev.pinfold.agent.verify;

import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.protocol.Drift;
import dev.pinfold.agent.protocol.Placement;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.agent.session.DaemonMonitor;
import dev.pinfold.agent.session.ServerOutageLog;
import dev.pinfold.agent.session.Signal;
import dev.pinfold.base.Backoff;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.LogText;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Decides when to compare the daemon's pins with the placements: at startup, at an interval, on
/// request, and when a [Canaries] pin is missing. Thread-safe.
public final class Verifier {

  private static final Logger LOG = System.getLogger(Verifier.class.getName());

  private final AgentOptions options;
  private final KuboClient daemon;
  private final Coordinator coordinator;
  private final DaemonMonitor watch;
  private final Canaries canaries;
  private final StoppedFetches stopped;
  private final Scrubber scrubber;
  private final Runnable onLoss;
  private final Consumer<Placement> measure;

  private final RequestedChecks checks = new RequestedChecks();
  private final ServerOutageLog server;
  private final Backoff backoff;
  private final Signal requested = new Signal();
  private final CountDownLatch first = new CountDownLatch(1);
  private final AtomicLong fullRequests = new AtomicLong();

  /// Used only by the verifying thread.
  private long fullRequestsServed;

  /// @param onLoss runs when a single check finds that a pin or its root is gone
  /// @param measure receives each checked placement for whose size the server waits
  public Verifier(
      AgentOptions options,
      KuboClient daemon,
      Coordinator coordinator,
      DaemonMonitor watch,
      Canaries canaries,
      StoppedFetches stopped,
      Scrubber scrubber,
      Runnable onLoss,
      Consumer<Placement> measure,
      ServerOutageLog server,
      Backoff backoff) {
    this.options = options;
    this.daemon = daemon;
    this.coordinator = coordinator;
    this.watch = watch;
    this.canaries = canaries;
    this.stopped = stopped;
    this.scrubber = scrubber;
    this.onLoss = onLoss;
    this.measure = measure;

    this.server = server;
    this.backoff = backoff;
  }

  /// Schedules a full verification. If one is running, another follows it.
  public void request() {
    fullRequests.incrementAndGet();
    requested.raise();
  }

  /// Waits until the first verification has ended or failed. Returns false on timeout.
  public boolean awaitFirst(Duration timeout) throws InterruptedException {
    return first.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /// Runs verifications until the thread is interrupted.
  ///
  /// @param full compares all pins
  /// @param periodic compares the pins whose digests differ
  public void run(Runnable full, Runnable periodic) throws InterruptedException {
    while (true) {
      try {
        watch.awaitUp();
        requested.clear();
        runEither(full, periodic);
        server.answered(ServerOutageLog.Call.VERIFICATION);
        backoff.reset();
        first.countDown();
        requested.await(backoff.around(options.times().verify()));
      } catch (RuntimeException e) {
        failed(e);
        first.countDown();
        Thread.sleep(backoff.next());
      }
    }
  }

  private void runEither(Runnable full, Runnable periodic) {
    long requests = fullRequests.get();
    (requests == fullRequestsServed ? periodic : full).run();
    fullRequestsServed = requests;
  }

  /// Checks one canary and the stopped fetches per probe interval until the thread is interrupted.
  public void watchCanaries() throws InterruptedException {
    while (true) {
      Thread.sleep(options.times().probe());
      watch.awaitUp();
      try {
        if (canaries.isOneLost()) {
          LOG.log(Level.WARNING, "the daemon has lost a pin; verifying all pins");
          onLoss.run();
        }
        for (String cid : stopped.nextRound()) {
          if (daemon.holds(cid, true)) {
            requestChecks(Map.of(cid, true));
          }
        }
      } catch (ProblemException e) {
        LOG.log(Level.DEBUG, "cannot check a canary pin", e);
      }
    }
  }

  /// Schedules checks of single pins.
  ///
  /// @param cids whether each CID must be pinned recursively
  public void requestChecks(Map<String, Boolean> cids) {
    requestChecks(cids, Set.of());
  }

  /// Schedules checks of single pins.
  ///
  /// @param hashed the CIDs of which only the pin and the root block need a check
  public void requestChecks(Map<String, Boolean> cids, Set<String> hashed) {
    if (!checks.offer(cids, hashed)) {
      LOG.log(Level.WARNING, "too many pins are waiting for a check; verifying all pins instead");
      request();
    }
  }

  /// Runs the scheduled checks until the thread is interrupted. It reports every result, because a
  /// client is waiting.
  ///
  /// @param busy whether the agent is working on a CID, whose result is then reported anyway
  public void runChecks(Predicate<String> busy) throws InterruptedException {
    while (true) {
      RequestedChecks.Check check = checks.take();
      try {
        if (!busy.test(check.cid())) {
          check(check, busy);
        }
      } catch (RuntimeException e) {
        failed(e);
        request();
      }
    }
  }

  private void check(RequestedChecks.Check check, Predicate<String> busy)
      throws InterruptedException {
    String cid = check.cid();
    boolean recursive = check.recursive();
    // A stored hash predates the damage that is known now.
    boolean deep = recursive && (check.deep() || scrubber.suspects(cid));
    boolean pinned = daemon.provides(cid, recursive);
    boolean hasRoot = pinned && scrubber.inspect(cid, false);
    if (pinned && !hasRoot) {
      onLoss.run();
    }
    long rootBytes = hasRoot && recursive ? daemon.pinSize(cid, false) : 0;
    // Reading all blocks can take long enough for the pin to be removed.
    boolean intact =
        hasRoot && (!deep || (scrubber.inspect(cid, true) && daemon.provides(cid, recursive)));
    checks.finished(check);

    if (!intact) {
      scrubber.reportLost(List.of(cid));
    } else if (!busy.test(cid)) {
      Drift result = recursive ? Drift.checked(cid, rootBytes, deep) : Drift.checkedDirect(cid);
      for (Drift.Answer answer : coordinator.drift(options.peer(), List.of(result))) {
        if (answer.awaited()) {
          measure.accept(Placement.pinned(cid, recursive, answer.measureEpoch()));
        }
      }
    }
  }

  /// An outage of the server or the daemon is logged once, by the class that tracks it.
  private void failed(RuntimeException failure) {
    if (Thread.currentThread().isInterrupted()) {
      return;
    }
    if (!(failure instanceof ProblemException problem)) {
      LOG.log(Level.ERROR, "internal error during verification", failure);
    } else if (problem.problem().code().startsWith("server_")) {
      server.failed(ServerOutageLog.Call.VERIFICATION, problem);
    } else if (DaemonProblem.is(problem, ErrorCodes.DAEMON_UNREACHABLE)) {
      watch.lost(problem);
    } else {
      LOG.log(Level.WARNING, "verification failed and will be retried: " + LogText.line(problem));
    }
  }
}
