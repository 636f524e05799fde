package dev.pinfold.pins.testkit;

import static dev.pinfold.pins.testkit.Samples.on;
import static dev.pinfold.pins.testkit.Samples.some;
import static dev.pinfold.pins.testkit.Samples.v0;
import static dev.pinfold.pins.testkit.Samples.v1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The listing and the digests of a peer's placements.
abstract class ReconciliationContract extends ContractSection {

  ReconciliationContract(PinStoreContract contract) {
    super(contract);
  }

  /// Places pins on the peer "a" in every way, and others on "b" only.
  private Set<Cid> placeOnA() {
    Set<Cid> own = new HashSet<>();
    for (int i = 0; i < 20; i++) {
      Cid cid = i % 2 == 0 ? v0(i) : v1(i);
      String first = i % 5 == 0 ? "b" : "a";
      done(keyed(ALICE, cid, i % 5 == 1 ? Samples.EVERYWHERE : some(1, 1), on(first)));
      switch (i % 5) {
        case 2 -> settle(cid);
        case 3 -> done(release(ALICE, cid, on("a")));
        case 4 -> {
          done(new Command.Assign(cid, on("b"), null, null));
          assertEquals(PlacementStatus.UNPIN_QUEUED, placement(cid, "a").status());
        }
        default -> {}
      }
      if (first.equals("a")) {
        own.add(cid);
      }
    }
    return own;
  }

  @Test
  void listsEachPlacementOnceInTheSameOrderForEveryPageSize() {
    Set<Cid> own = placeOnA();
    List<Cid> all = Invariants.placed(store, "a", PinDigests.allBuckets(), 1_000);
    assertEquals(own, Set.copyOf(all));
    for (int max : List.of(1, 3, own.size())) {
      assertEquals(all, Invariants.placed(store, "a", PinDigests.allBuckets(), max));
    }
    assertEquals(List.of(), Invariants.placed(store, "unknown", PinDigests.allBuckets(), 10));

    BitSet some = new BitSet();
    List.of(1, 7, 8).forEach(i -> some.set(PinDigests.bucket(all.get(i))));
    assertEquals(
        all.stream().filter(cid -> some.get(PinDigests.bucket(cid))).toList(),
        Invariants.placed(store, "a", some, 2));
  }

  @Test
  void aListingResumesAfterAPinThatWasRemoved() {
    placeOnA();
    List<Cid> all = Invariants.placed(store, "a", PinDigests.allBuckets(), 1_000);
    Cid cursor = all.get(5);
    if (!pin(cursor).isReleased()) {
      done(release(ALICE, cursor, on("a")));
    }
    settle(cursor);
    assertEquals(
        all.subList(6, all.size()),
        store.placed("a", PinDigests.allBuckets(), cursor, 1_000).pins().stream()
            .map(Pin::cid)
            .toList());
  }

  @Test
  void aDigestChangesByTheTermOfEachPinnedPlacement() {
    // Digests may jump at a failover, which the replicated store has during a test's first calls.
    placeOnA();
    List<Long> start = store.digests("a");
    List<Long> other = store.digests("b");
    Cid cid = v1(101);
    int bucket = PinDigests.bucket(cid);
    done(keyed(ALICE, cid, some(2, 2), on("a", "b")));
    done(told(cid, "a", Observation.PINNING));
    assertEquals(Map.of(), changesOfA(start));

    done(told(cid, "a", Observation.PINNED));
    assertEquals(Map.of(bucket, PinDigests.term(cid.toString(), true)), changesOfA(start));
    assertEquals(other, store.digests("b"));

    done(new Command.Verify(cid, "a", false));
    assertEquals(Map.of(), changesOfA(start));

    Cid direct = v0(102);
    done(keyed(ALICE, direct, some(1, 1).toBuilder().mode(PinMode.DIRECT).build(), on("a")));
    settle(direct);
    assertEquals(
        Map.of(PinDigests.bucket(direct), PinDigests.term(direct.toString(), false)),
        changesOfA(start));

    done(release(ALICE, direct, on("a")));
    assertEquals(Map.of(), changesOfA(start));
  }

  private Map<Integer, Long> changesOfA(List<Long> start) {
    List<Long> now = store.digests("a");
    assertEquals(PinDigests.BUCKETS, now.size());
    Map<Integer, Long> changes = new HashMap<>();
    for (int bucket = 0; bucket < now.size(); bucket++) {
      if (!now.get(bucket).equals(start.get(bucket))) {
        changes.put(bucket, now.get(bucket) - start.get(bucket));
      }
    }
    return changes;
  }
}
