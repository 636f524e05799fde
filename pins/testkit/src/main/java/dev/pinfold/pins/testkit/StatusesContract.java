package dev.pinfold.pins.testkit;

import static dev.pinfold.model.PinStatus.FAILED;
import static dev.pinfold.model.PinStatus.PINNED;
import static dev.pinfold.model.PinStatus.PINNING;
import static dev.pinfold.model.PinStatus.QUEUED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.Findings;
import dev.pinfold.pins.RequestQuery;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests that each request on a shared CID has its own status and bill.
abstract class StatusesContract extends ContractSection {

  private static final Cid CID = Samples.v0(1);
  private static final long ROOT_BYTES = 200;
  private static final long DAG_BYTES = 90_000;
  private static final Allocator PEERS = Samples.firstOf("p1", "p2", "p3");
  private static final PinSpec ONE = Samples.some(1, 1);
  private static final PinSpec DIRECT = ONE.toBuilder().mode(PinMode.DIRECT).build();

  StatusesContract(PinStoreContract contract) {
    super(contract);
  }

  private PinRequest want(int owner, PinSpec spec) {
    return made(keyed(owner, CID, spec, PEERS));
  }

  private void report(
      String peer, Observation observation, String error, long size, long rootBytes) {
    Findings findings = new Findings(Findings.Hashed.YES, true, false, false, rootBytes);
    done(
        new Command.Acknowledge(
            CID, peer, placement(CID, peer).epoch(), observation, error, size, null, findings));
  }

  private void exhaustAttempts() {
    while (placement(CID, "p1").due() != null) {
      done(told(CID, "p1", Observation.FAILED));
    }
  }

  /// Checks a request, the list by status and the counts. Its owner has no other request.
  private void assertStatus(PinStatus expected, PinRequest request) {
    assertEquals(expected, request(request.id()).status());
    for (PinStatus status : PinStatus.values()) {
      RequestQuery query = RequestQuery.of(request.owner()).withStatuses(Set.of(status));
      assertEquals(
          status == expected ? List.of(request.id()) : List.of(),
          store.requests(query, 10, null).requests().stream().map(PinRequest::id).toList());
      assertEquals(status == expected ? 1 : 0, store.requestCounts(request.owner()).get(status));
    }
  }

  private long bytes(int owner) {
    return store.usage().of(owner).bytes();
  }

  @Test
  void status_differentMinimums_eachRequestWaitsForItsOwn() {
    PinRequest alice = want(ALICE, ONE);
    PinRequest bob = want(BOB, Samples.some(2, 2));
    done(told(CID, "p1", Observation.PINNED));
    assertStatus(PINNED, alice);
    assertStatus(PINNING, bob);

    reopen();
    done(told(CID, "p2", Observation.PINNED));
    assertStatus(PINNED, bob);
  }

  @Test
  void status_unfinishedRequestIsLeftAloneAndRepeated_stillWaitsForItsMinimum() {
    PinRequest alice = want(ALICE, ONE);
    settle(CID);
    PinRequest bob = want(BOB, Samples.some(3, 3));
    done(new Command.Release(CID, ALICE, alice.id(), PEERS, null, null));

    want(BOB, Samples.some(3, 3));
    assertStatus(PINNING, bob);
  }

  @Test
  void status_higherMinimumJoinsAPinnedCid_isPinnedOnlyWithItsReplicas() {
    PinRequest alice = want(ALICE, ONE);
    settle(CID);
    PinRequest bob = want(BOB, Samples.some(3, 3));
    assertEquals(PINNING, bob.status());
    done(told(CID, "p2", Observation.PINNED));
    assertStatus(PINNING, bob);
    while (placement(CID, "p3").due() != null) {
      done(told(CID, "p3", Observation.FAILED));
    }
    assertStatus(FAILED, bob);
    assertStatus(PINNED, alice);
  }

  @Test
  void status_failedRequestBesideANewOne_staysFailedAndUnbilledUntilItIsRepeated() {
    PinRequest alice = want(ALICE, ONE);
    exhaustAttempts();
    PinRequest bob = want(BOB, ONE);
    assertStatus(QUEUED, bob);
    done(told(CID, "p1", Observation.PINNING));
    assertStatus(PINNING, bob);
    assertStatus(FAILED, alice);

    report("p1", Observation.PINNED, "", DAG_BYTES, 0);
    assertStatus(PINNED, bob);
    assertStatus(FAILED, alice);
    assertEquals(0, store.usage().of(ALICE).bytes());

    want(ALICE, ONE);
    assertStatus(PINNED, alice);
    assertEquals(DAG_BYTES, store.usage().of(ALICE).bytes());
  }

  @Test
  void status_failedRequestIsRepeatedOrRecovered_waitsAgain() {
    PinRequest alice = want(ALICE, ONE);
    exhaustAttempts();
    PinRequest bob = want(BOB, ONE);
    want(ALICE, ONE);
    assertStatus(QUEUED, alice);

    exhaustAttempts();
    done(new Command.Recover(CID, null));
    assertStatus(QUEUED, alice);
    assertStatus(QUEUED, bob);

    exhaustAttempts();
    done(new Command.Recover(CID, null, owner -> owner == BOB));
    assertStatus(FAILED, alice);
    assertStatus(QUEUED, bob);

    report("p1", Observation.PINNED, "", DAG_BYTES, 0);
    assertStatus(FAILED, alice);
    assertEquals(0, store.usage().of(ALICE).bytes());
  }

  @Test
  void directRequest_recursiveOneComesFailsAndGoes_keepsItsStatusAndBill() {
    PinRequest alice = want(ALICE, DIRECT);
    report("p1", Observation.PINNED, "", ROOT_BYTES, 0);
    PinRequest bob = want(BOB, ONE);
    assertStatus(PINNED, alice);
    assertStatus(QUEUED, bob);
    assertEquals(ROOT_BYTES, pin(CID).rootSize());
    assertEquals(
        0,
        store.requestCounts(RequestId.RETENTION_OWNER).values().stream()
            .mapToLong(Long::longValue)
            .sum());

    reopen();
    exhaustAttempts();
    assertStatus(FAILED, bob);
    assertStatus(PINNED, alice);
    assertEquals(ROOT_BYTES, bytes(ALICE));

    done(release(BOB, CID, Samples.on("p1")));
    assertStatus(PINNED, alice);
    assertEquals(ROOT_BYTES, bytes(ALICE));
    report("p1", Observation.PINNED, "", ROOT_BYTES, 0);
    assertStatus(PINNED, alice);
    assertEquals(ROOT_BYTES, bytes(ALICE));
  }

  @Test
  void directRequest_joinsAnUnfinishedRecursiveOne_isPinnedWithTheRoot() {
    PinRequest bob = want(BOB, ONE);
    done(told(CID, "p1", Observation.PINNING));
    long epoch = placement(CID, "p1").epoch();
    PinRequest alice = want(ALICE, DIRECT);
    assertNotEquals(epoch, placement(CID, "p1").epoch());

    report("p1", Observation.PINNING, "", 0, ROOT_BYTES);
    assertStatus(PINNED, alice);
    assertStatus(PINNING, bob);
    assertEquals(ROOT_BYTES, bytes(ALICE));

    report("p1", Observation.PINNED, "", DAG_BYTES, ROOT_BYTES);
    assertStatus(PINNED, bob);
    assertEquals(List.of(ROOT_BYTES, DAG_BYTES), List.of(bytes(ALICE), bytes(BOB)));
  }

  @Test
  void directRequest_rootIsLostDuringARecursiveFetch_isNoLongerPinned() {
    PinRequest alice = want(ALICE, DIRECT);
    settle(CID);
    want(BOB, ONE);
    report("p1", Observation.FAILED, "no provider found for 2 min", 0, 0);
    assertStatus(QUEUED, alice);
  }
}
