package dev.pinfold.agent;

import dev.pinfold.agent.protocol.Acknowledgement;
import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.protocol.Placement;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.agent.session.DaemonMonitor;
import dev.pinfold.agent.session.Outbox;
import dev.pinfold.agent.verify.VerifiedBuckets;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Measures pinned content in the background, and reports the sizes to the server.
///
/// A size is the sum of the distinct blocks of a DAG, read from the daemon's block store. Measuring
/// takes at most a quarter of the time. Pins that do not fit into the queue, and pins that the
/// daemon already had, are found later by a scan of the peer's placements. A pin whose blocks the
/// daemon cannot read is checked for damage.
///
/// Thread-safe.
final class SizeMeter {

  private static final Logger LOG = System.getLogger(SizeMeter.class.getName());

  private static final int QUEUE_MAX = 20_000;
  private static final int BATCH_MAX = 200;
  private static final int REST_FACTOR = 3;
  private static final Duration REST_MAX = Duration.ofMinutes(5);

  /// Lets a batch accumulate, and keeps the measurement away from the report of the pin itself.
  private static final Duration GATHER = Duration.ofMillis(250);

  /// How long measuring is put off during a burst of pins.
  private static final Duration YIELD_MAX = Duration.ofSeconds(10);

  private record Unsized(String cid, long epoch, boolean recursive) {}

  private final AgentOptions options;
  private final KuboClient daemon;
  private final Coordinator coordinator;
  private final WorkTable table;
  private final Outbox outbox;
  private final DaemonMonitor watch;
  private final VerifiedBuckets verified;
  private final Consumer<Map<String, Boolean>> requestChecks;
  private final BlockingQueue<Unsized> queue = new LinkedBlockingQueue<>(QUEUE_MAX);
  private final AtomicBoolean scanNeeded = new AtomicBoolean();
  private final Seldom throttle = new Seldom();

  /// @param requestChecks schedules checks of pins, given as CIDs and whether they are recursive
  SizeMeter(
      AgentOptions options,
      KuboClient daemon,
      Coordinator coordinator,
      WorkTable table,
      Outbox outbox,
      DaemonMonitor watch,
      VerifiedBuckets verified,
      Consumer<Map<String, Boolean>> requestChecks) {
    this.options = options;
    this.daemon = daemon;
    this.coordinator = coordinator;
    this.table = table;
    this.outbox = outbox;
    this.watch = watch;
    this.verified = verified;
    this.requestChecks = requestChecks;
  }

  void add(String cid, long epoch, boolean recursive) {
    if (!queue.offer(new Unsized(cid, epoch, recursive))) {
      requestScan();
    }
  }

  /// Schedules a scan for placements without a size.
  void requestScan() {
    scanNeeded.set(true);
  }

  void run() throws InterruptedException {
    while (true) {
      Unsized first = queue.poll(1, TimeUnit.SECONDS);
      if (first != null) {
        if (queue.size() < BATCH_MAX) {
          Thread.sleep(GATHER);
          table.awaitLull(YIELD_MAX);
        }
        measure(drain(first));
      } else if (scanNeeded.getAndSet(false)) {
        scan();
      }
    }
  }

  private List<Unsized> drain(Unsized first) {
    List<Unsized> batch = new ArrayList<>(List.of(first));
    queue.drainTo(batch, BATCH_MAX - 1);
    return batch;
  }

  private void scan() throws InterruptedException {
    try {
      String after = null;
      do {
        Placement.Page page = coordinator.placements(options.peer(), after, BATCH_MAX);
        measure(
            page.placements().stream()
                .filter(one -> one.measureEpoch() != null)
                .map(
                    one ->
                        new Unsized(
                            one.cid(), Objects.requireNonNull(one.measureEpoch()), one.recursive()))
                .toList());
        // A scan can take hours, and new pins do not wait for it.
        Unsized first = queue.poll();
        if (first != null) {
          measure(drain(first));
        }
        after = page.next();
      } while (after != null);
    } catch (ProblemException e) {
      LOG.log(Level.DEBUG, "the scan for pins without a size failed and will be retried", e);
      requestScan();
      Thread.sleep(options.times().pauseMax());
    }
  }

  private void measure(List<Unsized> batch) throws InterruptedException {
    watch.awaitUp();
    // Sizes must not crowd out the results of work items.
    while (outbox.size() > options.limits().acknowledgements() / 4) {
      Thread.sleep(GATHER);
    }
    long start = System.nanoTime();
    List<Unsized> dags = batch.stream().filter(Unsized::recursive).toList();
    boolean measured = dags.size() > 1 && measureTogether(dags);
    for (Unsized pin : batch) {
      if (!measured || !pin.recursive()) {
        measureAlone(pin);
      }
    }
    Duration rest = Duration.ofNanos(REST_FACTOR * (System.nanoTime() - start));
    Thread.sleep(Collections.min(List.of(rest, REST_MAX)));
  }

  private boolean measureTogether(List<Unsized> dags) {
    try {
      List<Long> sizes = daemon.dagSizes(dags.stream().map(Unsized::cid).toList());
      for (int i = 0; i < dags.size(); i++) {
        report(dags.get(i), sizes.get(i));
      }
      return true;
    } catch (ProblemException e) {
      LOG.log(Level.DEBUG, "cannot measure a batch; measuring its pins individually", e);
      return false;
    }
  }

  private void measureAlone(Unsized pin) throws InterruptedException {
    try {
      report(pin, daemon.pinSize(pin.cid(), pin.recursive()));
    } catch (ProblemException e) {
      if (Thread.interrupted()) {
        throw (InterruptedException) new InterruptedException().initCause(e);
      }
      // If the pin still exists, the next verification queues it again.
      verified.invalidate(pin.cid());
      checkForDamage(pin, e);
      String line = "cannot measure a pin: cid=" + pin.cid() + ": " + DaemonProblem.text(e);
      throttle.say("measure", more -> LOG.log(Level.INFO, line + more));
    }
  }

  /// An outage or a timeout is no evidence of damage.
  private void checkForDamage(Unsized pin, ProblemException failure) {
    if (DaemonProblem.is(failure, ErrorCodes.DAEMON_FAILED)) {
      requestChecks.accept(Map.of(pin.cid(), pin.recursive()));
    }
  }

  private void report(Unsized pin, long bytes) {
    if (bytes > 0) {
      outbox.add(
          new Acknowledgement(pin.cid(), pin.epoch(), Acknowledgement.State.PINNED, null, bytes));
    }
  }
}
