package dev.pinfold.agent;

import dev.pinfold.agent.protocol.Acknowledgement;
import dev.pinfold.agent.protocol.Acknowledgement.State;
import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.protocol.Drift;
import dev.pinfold.agent.protocol.GarbageCollection;
import dev.pinfold.agent.protocol.Heartbeat;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.base.Backoff;
import dev.pinfold.base.LogText;
import dev.pinfold.base.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A simulated peer for demos and tests. It acknowledges every pin and unpin, immediately or after
/// a delay, and fails at a configurable rate. It uses no IPFS daemon and stores nothing.
public final class InstantPeer implements AutoCloseable {

  private static final Logger LOG = System.getLogger(InstantPeer.class.getName());
  private static final Duration WORK_WAIT = Duration.ofSeconds(10);
  private static final long FREE_BYTES = 1L << 40;
  private static final int ATTEMPTS_MAX = 10;

  /// The size that the peer reports for every pin.
  private static final long PIN_BYTES = 1_024;

  /// The settings of the simulation.
  ///
  /// @param delay the time between receiving work and acknowledging it
  /// @param failureRate the fraction of pins that fail, from 0 to 1
  /// @param batch the number of items per request, at most 1,000
  public record Behaviour(Duration delay, double failureRate, int batch) {

    /// Pins everything immediately.
    public static final Behaviour PROMPT = new Behaviour(Duration.ZERO, 0, 500);

    public Behaviour {
      if (!(failureRate >= 0 && failureRate <= 1)
          || batch < 1
          || batch > 1_000
          || delay.isNegative()) {
        throw new IllegalArgumentException(
            "The failure rate must be 0 to 1, the batch size 1 to 1,000, and the delay not negative");
      }
    }
  }

  /// The peer's counters.
  public record Figures(long pinned, long unpinned, long failed, long stale) {}

  private final String peer;
  private final String name;
  private final Coordinator coordinator;
  private final Behaviour behaviour;
  private final RandomGenerator random;
  private final String session;
  private final Backoff workBackoff;
  private final Backoff heartbeatBackoff;
  private final LongAdder pinned = new LongAdder();
  private final LongAdder unpinned = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final LongAdder stale = new LongAdder();
  private final Thread heartbeats;

  /* Written before the thread starts that reads it. */
  private Duration firstPause = Duration.ZERO;
  private final Thread work;

  /// The last requested garbage collection, which completes immediately. Used only by the heartbeat
  /// thread.
  private @Nullable GarbageCollection collection;

  /// The last requested confirmation, which also completes immediately. Used only by the heartbeat
  /// thread.
  private Heartbeat.Confirmation confirmation = new Heartbeat.Confirmation(0, 0, 0);

  private InstantPeer(
      String peer,
      String name,
      Coordinator coordinator,
      Behaviour behaviour,
      RandomGenerator random) {
    this.peer = peer;
    this.name = name;
    this.coordinator = coordinator;
    this.behaviour = behaviour;
    this.random = new SplittableRandom(random.nextLong());
    this.session = HexFormat.of().toHexDigits(random.nextLong());
    AgentOptions.Times times = AgentOptions.Times.DEFAULT;
    this.workBackoff =
        new Backoff(times.pauseMin(), times.pauseMax(), new SplittableRandom(random.nextLong()));
    this.heartbeatBackoff =
        new Backoff(times.pauseMin(), times.pauseMax(), new SplittableRandom(random.nextLong()));
    this.heartbeats =
        Thread.ofVirtual().name(name + "-heartbeats").unstarted(Threads.restarting(this::beat));
    this.work = Thread.ofVirtual().name(name + "-work").unstarted(Threads.restarting(this::work));
  }

  /// Starts a peer. If the server is reachable, the peer is registered when this method returns.
  ///
  /// @param peer the peer id, also used as the IPFS peer id
  /// @param name the display name
  public static InstantPeer start(
      String peer,
      String name,
      Coordinator coordinator,
      Behaviour behaviour,
      RandomGenerator random) {
    InstantPeer instant = new InstantPeer(peer, name, coordinator, behaviour, random);
    instant.firstPause = instant.beatOnce();
    instant.heartbeats.start();
    return instant;
  }

  /// Returns the totals since the peer started.
  public Figures figures() {
    return new Figures(pinned.sum(), unpinned.sum(), failed.sum(), stale.sum());
  }

  private void beat() {
    try {
      Thread.sleep(firstPause);
      while (true) {
        Thread.sleep(beatOnce());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Sends a heartbeat and returns the delay before the next one.
  private Duration beatOnce() {
    try {
      Heartbeat.Answer answer = coordinator.heartbeat(heartbeat());
      heartbeatBackoff.reset();
      String asked = answer.collection();
      if (asked != null) {
        collection = new GarbageCollection(asked, GarbageCollection.State.DONE, 0, List.of(), null);
      }
      Heartbeat.ConfirmationRequest request = answer.confirmation();
      if (request != null) {
        confirmation = new Heartbeat.Confirmation(0, request.id(), request.time());
      }
      if (!answer.checks().isEmpty()) {
        coordinator.drift(
            peer,
            answer.checks().keySet().stream().map(cid -> Drift.checked(cid, 0, true)).toList());
      }
      if (work.getState() == Thread.State.NEW) {
        // Work can be requested only after a heartbeat has registered the peer.
        work.start();
      }
      return asked == null ? answer.interval() : Duration.ZERO;
    } catch (RuntimeException e) {
      return pause("heartbeat", heartbeatBackoff, e);
    }
  }

  private Heartbeat heartbeat() {
    return new Heartbeat(
        peer,
        name,
        session,
        "instant",
        Map.of(),
        new Heartbeat.Daemon(true, null, peer, List.of(), "instant", FREE_BYTES, 0),
        new Heartbeat.InFlight(0, 0, 0, 0),
        collection,
        null,
        confirmation,
        null,
        null,
        null,
        null,
        null,
        null);
  }

  private void work() {
    try {
      while (true) {
        List<WorkItem> items = take();
        if (!items.isEmpty()) {
          if (!behaviour.delay().isZero()) {
            acknowledge(items.stream().map(InstantPeer::started).toList());
            Thread.sleep(behaviour.delay());
          }
          finish(items);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static Acknowledgement started(WorkItem item) {
    boolean pin = item.action() == WorkItem.Action.PIN;
    return Acknowledgement.of(item, pin ? State.PINNING : State.UNPINNING, null);
  }

  private List<WorkItem> take() throws InterruptedException {
    while (true) {
      try {
        List<WorkItem> items = coordinator.work(peer, behaviour.batch(), WORK_WAIT);
        workBackoff.reset();
        return items;
      } catch (RuntimeException e) {
        Thread.sleep(pause("work", workBackoff, e));
      }
    }
  }

  private void finish(List<WorkItem> items) throws InterruptedException {
    List<Acknowledgement> outcomes = new ArrayList<>(items.size());
    for (WorkItem item : items) {
      outcomes.add(outcome(item));
    }
    List<WorkItem> obeyed = new ArrayList<>();
    for (Acknowledgement.Answer answer : acknowledge(outcomes)) {
      if (answer instanceof Acknowledgement.Answer.Stale late) {
        stale.increment();
        WorkItem item = obey(late);
        if (item != null) {
          obeyed.add(item);
        }
      }
    }
    // The responses are ignored, because any further action is also in the peer's queue.
    if (!obeyed.isEmpty()) {
      acknowledge(obeyed.stream().map(this::outcome).toList());
    }
  }

  private static @Nullable WorkItem obey(Acknowledgement.Answer.Stale late) {
    return switch (late.now()) {
      case NOTHING -> null;
      case UNPIN -> WorkItem.unpin(late.cid(), late.epoch());
    };
  }

  private Acknowledgement outcome(WorkItem item) {
    return switch (item.action()) {
      case PIN -> {
        if (random.nextDouble() < behaviour.failureRate()) {
          failed.increment();
          yield Acknowledgement.of(item, State.FAILED, "simulated failure");
        }
        pinned.increment();
        yield new Acknowledgement(
            item.cid(), item.epoch(), State.PINNED, null, PIN_BYTES, item.check(), false);
      }
      case UNPIN -> {
        unpinned.increment();
        yield new Acknowledgement(item.cid(), item.epoch(), State.UNPINNED, null, null);
      }
    };
  }

  /// Retries a few times. If all attempts fail, the server hands the work out again.
  private List<Acknowledgement.Answer> acknowledge(List<Acknowledgement> acknowledgements)
      throws InterruptedException {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      try {
        List<Acknowledgement.Answer> answers = coordinator.acknowledge(peer, acknowledgements);
        workBackoff.reset();
        return answers;
      } catch (RuntimeException e) {
        Thread.sleep(pause("acks", workBackoff, e));
      }
    }
    return List.of();
  }

  private static Duration pause(String call, Backoff backoff, RuntimeException failure) {
    if (!Thread.currentThread().isInterrupted()) {
      LOG.log(
          Level.INFO,
          "server call failed and will be retried: call=" + call + " " + LogText.line(failure));
    }
    return backoff.next();
  }

  /// Stops the peer. The server hands out its unacknowledged items again.
  @Override
  public void close() {
    heartbeats.interrupt();
    work.interrupt();
  }
}
