package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.base.Problem;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Placement;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.hosts.HostReport;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.PeerWork;
import dev.pinfold.pins.service.PinChecks;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/// The base class of the contract's sections. It opens an empty store for each test, provides
/// helper methods, and checks the store's invariants after the test.
abstract class ContractSection {

  static final int ALICE = 1;
  static final int BOB = 2;

  /// Three failures, then it is given up.
  static final RetryPolicy RETRIES =
      new RetryPolicy(Duration.ofSeconds(10), Duration.ofSeconds(15), 3);

  static final Instant START = Instant.parse("2026-03-01T12:00:00Z");

  private final PinStoreContract contract;
  final SettableClock clock = new SettableClock(START);
  private final AtomicInteger ids = new AtomicInteger();
  PinStore store;

  ContractSection(PinStoreContract contract) {
    this.contract = contract;
  }

  @BeforeEach
  void open() {
    store = contract.open(RETRIES, clock);
    assertEquals(0, store.pinCount());
  }

  @AfterEach
  void holdsWhatAlwaysHolds() {
    try {
      Invariants.check(store);
      Invariants.checkUsage(store);
    } finally {
      store.close();
    }
  }

  /// How many there are of something: `few`, or `many` if the contract is tried at length.
  final int count(int few, int many) {
    return contract.atLength(getClass().getSimpleName()) ? many : few;
  }

  void reopen() {
    store = contract.reopen(store);
  }

  // ---- commands

  /// An id of now.
  RequestId id(int owner) {
    return RequestId.of(clock.millis(), owner, ids.incrementAndGet());
  }

  Command.Want keyed(int owner, Cid cid, PinSpec spec, Allocator allocator) {
    return new Command.Want(cid, id(owner), true, spec, clock.instant(), allocator, null);
  }

  Command.Want another(int owner, Cid cid, PinSpec spec, Allocator allocator) {
    return new Command.Want(cid, id(owner), false, spec, clock.instant(), allocator, null);
  }

  static Command.Want expecting(Command.Want want, long version) {
    return new Command.Want(
        want.cid(),
        want.id(),
        want.keyed(),
        want.spec(),
        want.created(),
        want.allocator(),
        version);
  }

  static Command.Release release(int owner, Cid cid, Allocator allocator) {
    return new Command.Release(cid, owner, null, allocator, null, null);
  }

  static Command.Release release(PinRequest request, Allocator allocator) {
    return new Command.Release(request.cid(), request.owner(), request.id(), allocator, null, null);
  }

  /// Of the present assignment.
  Command.Acknowledge told(Cid cid, String peer, Observation observation) {
    return told(cid, peer, placement(cid, peer).epoch(), observation);
  }

  static Command.Acknowledge told(Cid cid, String peer, long epoch, Observation observation) {
    String error = observation == Observation.FAILED ? "it broke" : "";
    return new Command.Acknowledge(cid, peer, epoch, observation, error, 0);
  }

  /// Sends the heartbeats of an agent that confirms its replicas and syncs its disk at once.
  void confirm(PeerWork work, Peer peer) {
    for (int i = 0; i < 2; i++) {
      work.heartbeat(
          peer,
          new HostReport(
              "session",
              new HostReport.Progress(0, work.confirmationId(peer.id()), clock.millis())));
    }
  }

  static Operation operation(int owner, String id, String asked) {
    return new Operation(owner, id, asked.getBytes(StandardCharsets.UTF_8));
  }

  // ---- what becomes of them

  Outcome.Done done(Command command) {
    return store.apply(command).orThrow();
  }

  /// The request that a command was about.
  PinRequest made(Command command) {
    return Objects.requireNonNull(done(command).request());
  }

  Problem refused(Command command) {
    return refused(store.apply(command));
  }

  static Problem refused(Outcome outcome) {
    if (outcome instanceof Outcome.Refused(Problem problem)) {
      return problem;
    }
    throw new AssertionError("not refused: " + outcome);
  }

  /// Says of all that peers have to do with a pin that it is done.
  void settle(Cid cid) {
    for (String peer : pin(cid).placements().keySet()) {
      switch (placement(cid, peer).status()) {
        case PINNED -> {}
        case QUEUED, PINNING, FAILED -> done(told(cid, peer, Observation.PINNED));
        case UNPIN_QUEUED, UNPINNING, UNPIN_FAILED -> done(told(cid, peer, Observation.UNPINNED));
      }
    }
  }

  static Submission with(Operation operation, Command command) {
    return new Submission(command, operation, true);
  }

  // ---- what there is

  Pin pin(Cid cid) {
    return Objects.requireNonNull(store.pin(cid), "there is no such pin");
  }

  Placement placement(Cid cid, String peer) {
    return Objects.requireNonNull(pin(cid).placements().get(peer), "there is no such placement");
  }

  PinRequest request(RequestId id) {
    return Objects.requireNonNull(store.request(id), "there is no such request");
  }

  static Pin pin(Outcome.Done done) {
    return Objects.requireNonNull(done.pin());
  }

  static @Nullable Object detail(Problem problem, String name) {
    return problem.details().get(name);
  }

  /// Reports that a peer has run the requested checks, and found its replicas intact.
  static void passChecks(PeerWork work, String peer) {
    PinChecks.Pending checks = work.takeChecks(peer);
    if (checks != null) {
      work.verify(
          checks.cids().keySet().stream().map(cid -> new Command.Verify(cid, peer, true)).toList());
    }
  }
}
