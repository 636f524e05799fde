package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.ForwardingPinStore;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Wish;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests byte quotas when a second server changes a pin between the check and the write.
abstract class QuotaRacesContract extends ContractSection {

  private static final long QUOTA = 1_000;
  private static final long EXCESS = QUOTA + 1;
  private static final String PEER = "a";
  private static final Cid CID = Samples.v0(0);
  private static final PinSpec SPEC = Samples.some(1, 1);

  /// An action that runs just before the first server writes a matching command.
  private record Race(Predicate<Command> before, Runnable action) {}

  private final MemoryRegistry registry = new MemoryRegistry();
  private final Queue<Race> races = new ArrayDeque<>();
  private Services first;
  private Services second;
  private Owner limited;
  private Owner unlimited;

  QuotaRacesContract(PinStoreContract contract) {
    super(contract);
  }

  @BeforeEach
  void startServers() {
    first = start(new RacingStore());
    limited = first.owners().create("limited", Quota.UNLIMITED);
    unlimited = first.owners().create("unlimited", Quota.UNLIMITED);
    first.byteQuotas().set(limited, QUOTA);
    second = start(new SharedStore());
  }

  @AfterEach
  void checkRacesHaveRun() {
    assertTrue(races.isEmpty(), "the first server did not write the expected command");
  }

  @Test
  void want_excessiveSizeStoredMeanwhile_isRejected() {
    want(second, unlimited, CID);
    beforeRequest(() -> report(second, EXCESS));

    ProblemException e = assertThrows(ProblemException.class, () -> want(first, limited, CID));

    assertEquals(ErrorCodes.QUOTA_EXCEEDED, e.problem().code());
    assertEquals(0, billed(limited));
  }

  @Test
  void want_fittingSizeStoredMeanwhile_isAppliedOnce() {
    want(second, unlimited, CID);
    beforeRequest(() -> report(second, QUOTA));
    Wish wish = new Wish(CID, SPEC, false, operation(limited.number(), "key", "pin"), null);

    assertFalse(first.pins().want(limited, wish).repeated());
    assertTrue(first.pins().want(limited, wish).repeated());

    assertEquals(PinStatus.PINNED, statusOf(limited));
    assertEquals(2, pin(CID).requests().size());
    assertEquals(QUOTA, billed(limited));
  }

  @Test
  void wantBatch_oneCidUploadedMeanwhile_rejectsOnlyThatRequest() {
    beforeRequest(() -> upload(second, EXCESS));
    List<Cid> cids = List.of(Samples.v0(1), CID, Samples.v0(2));

    List<Outcome> outcomes =
        first.pins().want(limited, cids.stream().map(cid -> Wish.of(cid, SPEC, false)).toList());

    assertEquals(cids.get(0), pin(outcomes.get(0).orThrow()).cid());
    assertEquals(ErrorCodes.QUOTA_EXCEEDED, refused(outcomes.get(1)).code());
    assertEquals(cids.get(2), pin(outcomes.get(2).orThrow()).cid());
    assertEquals(0, billed(limited));
  }

  @Test
  void replace_excessiveSizeStoredMeanwhile_keepsTheOldRequest() {
    RequestId old = want(first, limited, Samples.v0(1));
    want(second, unlimited, CID);
    beforeRequest(() -> report(second, EXCESS));

    ProblemException e =
        assertThrows(
            ProblemException.class, () -> first.pins().replace(limited, old, CID, SPEC, null));

    assertEquals(ErrorCodes.QUOTA_EXCEEDED, e.problem().code());
    assertEquals(Samples.v0(1), request(old).cid());
    assertEquals(0, billed(limited));
  }

  @Test
  void report_ownerJoinsMeanwhile_failsOnlyItsRequest() {
    want(first, unlimited, CID);
    beforeSize(() -> want(second, limited, CID));

    report(first, EXCESS);

    assertOnlyTheUnlimitedOwnerHasTheContent();
  }

  @Test
  void report_rejectedOwnerJoinsAgainMeanwhile_failsItsRequestAgain() {
    want(first, unlimited, CID);
    want(first, limited, CID);
    beforeSize(() -> second.pins().recover(CID, null));

    report(first, EXCESS);

    assertOnlyTheUnlimitedOwnerHasTheContent();
  }

  @Test
  void upload_ownerJoinsMeanwhile_failsOnlyItsRequest() {
    beforeSize(() -> want(second, limited, CID));

    upload(first, EXCESS);
    assertEquals(EXCESS, billed(unlimited));
    report(first, EXCESS);

    assertOnlyTheUnlimitedOwnerHasTheContent();
  }

  @Test
  void report_otherServerChecksASizeOfTheOwnerMeanwhile_admitsOnlyOne() throws Exception {
    Cid other = Samples.v0(1);
    RequestId late = want(first, limited, other);
    want(first, limited, CID);
    Command.Acknowledge report =
        new Command.Acknowledge(
            other, PEER, placement(other, PEER).epoch(), Observation.PINNED, "", QUOTA);
    FutureTask<List<Outcome>> reporting =
        new FutureTask<>(() -> second.work().acknowledge(List.of(report)));
    beforeSize(() -> {
      Thread thread = Thread.ofPlatform().start(reporting);
      while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
        Thread.onSpinWait();
      }
    });

    report(first, QUOTA);
    reporting.get();

    assertEquals(PinStatus.PINNED, statusOf(limited));
    assertEquals(PinStatus.FAILED, request(late).status());
    assertEquals(QUOTA, billed(limited));
    assertEquals(Set.of(), registry.list("quota-locks", "", 1).keySet());
  }

  @Test
  void want_quotaSetOnTheOtherServer_appliesAtOnce() {
    want(second, limited, CID);
    report(second, QUOTA);
    want(second, unlimited, Samples.v0(1));

    first.byteQuotas().set(unlimited, QUOTA - 1);

    ProblemException e = assertThrows(ProblemException.class, () -> want(second, unlimited, CID));
    assertEquals(ErrorCodes.QUOTA_EXCEEDED, e.problem().code());
  }

  private void assertOnlyTheUnlimitedOwnerHasTheContent() {
    assertEquals(PinStatus.FAILED, statusOf(limited));
    assertEquals(0, billed(limited));
    assertEquals(PinStatus.PINNED, statusOf(unlimited));
    assertEquals(EXCESS, billed(unlimited));
  }

  private void beforeRequest(Runnable action) {
    races.add(new Race(Command.Want.class::isInstance, action));
  }

  private void beforeSize(Runnable action) {
    races.add(
        new Race(
            command ->
                command instanceof Command.Acknowledge report
                    && report.observation() == Observation.PINNED,
            action));
  }

  private Services start(PinStore view) {
    Services server =
        Services.over(
            view,
            registry,
            ReadCache.NONE,
            ServiceSettings.DEFAULT,
            Duration.ofDays(1),
            clock,
            new SecureRandom());
    server
        .work()
        .heartbeat(
            new Peer(PEER, PEER, PEER, List.of(), "", 1 << 30, 0, Map.of(), "1", START, START),
            "session");
    return server;
  }

  private static RequestId want(Services server, Owner owner, Cid cid) {
    return Objects.requireNonNull(server.pins().want(owner, Wish.of(cid, SPEC, false)).request())
        .id();
  }

  private void upload(Services server, long size) {
    server
        .pins()
        .wantAll(unlimited, List.of(new PinService.Measured(Wish.of(CID, SPEC, false), size)));
  }

  private void report(Services server, long size) {
    long epoch = placement(CID, PEER).epoch();
    Command.Acknowledge report =
        new Command.Acknowledge(CID, PEER, epoch, Observation.PINNED, "", size);
    server.work().acknowledge(List.of(report)).getFirst().orThrow();
  }

  private PinStatus statusOf(Owner owner) {
    return pin(CID).requests().stream()
        .filter(ref -> ref.owner() == owner.number())
        .map(ref -> request(ref.id()).status())
        .findFirst()
        .orElseThrow();
  }

  private long billed(Owner owner) {
    return store.usage().of(owner.number()).bytes();
  }

  private final class RacingStore extends SharedStore {
    @Override
    public List<Outcome> apply(List<Submission> batch) {
      Race next = races.peek();
      if (next != null && batch.stream().map(Submission::command).anyMatch(next.before())) {
        races.remove().action().run();
      }
      return super.apply(batch);
    }
  }

  private class SharedStore extends ForwardingPinStore {
    @Override
    protected PinStore delegate() {
      return store;
    }

    @Override
    public boolean isShared() {
      return true;
    }

    @Override
    public List<Outcome> apply(List<Submission> batch) {
      return store.apply(batch);
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
