package dev.pinfold.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.agent.protocol.Drift;
import dev.pinfold.agent.protocol.Placement.Status;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.agent.verify.PinFilter;
import dev.pinfold.agent.verify.Verification;
import dev.pinfold.agent.verify.VerifiedBuckets;
import dev.pinfold.model.PinDigests;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A periodic verification lists only the buckets that may have drifted, and misses no drift.
final class PeriodicVerificationTest extends AgentFixture {

  private final Set<String> busy = new HashSet<>();
  private VerifiedBuckets verified;
  private List<String> held;
  private String foreign;

  @BeforeEach
  void verifyOnce() {
    verified = new VerifiedBuckets();
    busy.clear();
    held = pinned(local(4));
    held.forEach(cid -> server.believe(cid, Status.PINNED));
    foreign = pinned(local(1)).getFirst();
    assertEquals(PinDigests.allBuckets(), verify());
  }

  /// Runs a periodic verification, and returns the buckets that it listed.
  private BitSet verify() {
    server.listedBuckets.clear();
    new Verification(
            AgentOptions.of("peer-1").with(LIMITS),
            daemon,
            server,
            busy::contains,
            _ -> {},
            _ -> true,
            new SplittableRandom(1),
            verified,
            new PinFilter())
        .runOnChanged();
    BitSet listed = new BitSet();
    server.listedBuckets.forEach(listed::or);
    return listed;
  }

  private static BitSet bucketOf(String cid) {
    BitSet bucket = new BitSet();
    bucket.set(PinDigests.bucket(cid));
    return bucket;
  }

  @Test
  void listsNothingWhileBothSidesChangeEqually() {
    assertEquals(new BitSet(), verify());
    server.believe(pinned(local(1)).getFirst(), Status.PINNED);
    daemon.pinRm(held.getFirst());
    server.believe(held.getFirst(), Status.UNPINNING);
    assertEquals(new BitSet(), verify());
    assertEquals(List.of(new Drift(foreign, true)), server.drifts());
  }

  @Test
  void findsALostPinByItsBucketEachTimeItIsLost() {
    String cid = held.getFirst();
    for (int losses = 1; losses <= 2; losses++) {
      daemon.pinRm(cid);
      assertEquals(bucketOf(cid), verify());
      assertEquals(Status.QUEUED, server.status(cid));
      server.believe(pinned(List.of(cid)).getFirst(), Status.PINNED);
    }
    assertEquals(bucketOf(cid), verify());
    assertEquals(new BitSet(), verify());
  }

  @Test
  void findsAPinThatBecameDirect() {
    String cid = held.getFirst();
    daemon.pinRm(cid);
    daemon.pinAdd(cid, false, _ -> {});
    assertEquals(bucketOf(cid), verify());
    assertEquals(Status.QUEUED, server.status(cid));
  }

  @Test
  void aLossThatWasSkippedAsBusyIsFoundLater() {
    String cid = held.getFirst();
    daemon.pinRm(cid);
    busy.add(cid);
    assertEquals(bucketOf(cid), verify());
    assertEquals(Status.PINNED, server.status(cid));
    busy.clear();
    assertEquals(bucketOf(cid), verify());
    assertEquals(Status.QUEUED, server.status(cid));
  }

  @Test
  void adoptsForeignPinsAfterAnImport() {
    want(foreign);
    server.queued = VerifiedBuckets.BACKLOG;
    assertEquals(bucketOf(foreign), verify());
    assertEquals(Status.PINNED, server.status(foreign));
  }

  @Test
  void comparesAllPinsOnceAfterTheDigestsJumpAndAlwaysWithoutDigests() {
    server.digestStart = 99;
    assertEquals(PinDigests.allBuckets(), verify());
    assertEquals(new BitSet(), verify());
    server.hasDigests = false;
    assertEquals(PinDigests.allBuckets(), verify());
    assertEquals(PinDigests.allBuckets(), verify());
  }

  @Test
  void aRunningAgentUsesDigestsUnlessAVerificationIsRequested() {
    Duration often = Duration.ofMillis(50);
    server.listedBuckets.clear();
    Agent agent =
        agent(
            LIMITS,
            new AgentOptions.Times(often, often, often, often, often, Duration.ZERO, often, often),
            NO_STALL);
    Await.until("it has verified repeatedly", () -> agent.figures().counts().verifications() >= 3);
    assertEquals(List.of(PinDigests.allBuckets()), server.listedBuckets);
    server.check(Map.of(), true);
    Await.until("it has listed again", () -> server.listedBuckets.size() == 2);
    assertTrue(server.listedBuckets.stream().allMatch(PinDigests.allBuckets()::equals));
  }
}
