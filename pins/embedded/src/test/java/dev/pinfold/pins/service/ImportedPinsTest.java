package dev.pinfold.pins.service;

import static dev.pinfold.pins.service.Stage.cid;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PinType;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.ForwardingPinStore;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.requests.ClusterDag;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Tests the pins that only an import can create: sharded content, and pins beyond the limits of
/// new requests.
class ImportedPinsTest {

  private static final Cid ROOT = cid(1_000);
  private static final Cid OTHER_ROOT = cid(2_000);

  private Stage stage;
  private Owner owner;

  @BeforeEach
  void open(@TempDir Path directory) {
    stage = new Stage(directory);
    stage.alive("a", "b");
    owner = stage.owners.ensure("cluster");
  }

  @AfterEach
  void close() {
    stage.close();
  }

  private void restore(Cid cid, PinSpec.Builder spec, String... peers) {
    PinService.Imported pin =
        new PinService.Imported(cid, spec.build(), Stage.START, List.of(peers));
    stage.service.restore(owner, List.of(pin)).getFirst().orThrow();
  }

  /// Imports the pins that IPFS Cluster creates for sharded content, and returns their CIDs.
  private Set<Cid> sharded(Cid root, String name, int... numbers) {
    List<Cid> shards = Arrays.stream(numbers).mapToObj(Stage::cid).toList();
    for (int i = 0; i < shards.size(); i++) {
      restore(
          shards.get(i),
          part(PinType.SHARD, name + "-shard-" + i)
              .maxDepth(1)
              .reference(i == 0 ? null : shards.get(i - 1)),
          "a");
    }
    Cid dag = ClusterDag.of(shards);
    restore(
        dag,
        part(PinType.CLUSTER_DAG, name + "-clusterDAG")
            .mode(PinMode.DIRECT)
            .replication(-1, -1)
            .reference(root));
    restore(root, part(PinType.META, name).mode(PinMode.DIRECT).reference(dag));
    List<Cid> all = new ArrayList<>(shards);
    all.addAll(List.of(dag, root));
    return Set.copyOf(all);
  }

  private static PinSpec.Builder part(PinType type, String name) {
    return new PinSpec.Builder().type(type).name(name).replication(1, 1);
  }

  private Set<Cid> pinned() {
    return stage.store.page(null, 1_000).stream()
        .filter(pin -> !pin.isReleased())
        .map(Pin::cid)
        .collect(Collectors.toSet());
  }

  private PinRequest request(Cid cid) {
    return Objects.requireNonNull(
        stage.store.request(Objects.requireNonNull(stage.pin(cid).lead())));
  }

  private static String code(Executable call) {
    return assertThrows(ProblemException.class, call).problem().code();
  }

  /// The expected CIDs are from `ipfs dag put`.
  @Test
  void computesClusterDagsOfOneAndTwoLevels() {
    assertEquals(
        "bafyreigt3jffmbbipn7jjq2as4egc3y2v2sdexka362pxxit72pijz33qy",
        ClusterDag.of(IntStream.range(0, 300).mapToObj(Stage::cid).toList()).toString());
    assertEquals(
        "bafyreib7gh35qvznriegry3tqwyexdscoevgmyhlqcxrdz7bxg6e3r6ewe",
        ClusterDag.of(IntStream.range(0, 5_984 * 2).mapToObj(Stage::cid).toList()).toString());
  }

  @Test
  void noPeerIsAssignedTheRoot() {
    sharded(ROOT, "big", 1, 2);
    stage.alive("c");
    stage.daemonDown("b");
    stage.sweep();
    assertEquals(Map.of(), stage.pin(ROOT).placements());
    assertEquals(List.of(), stage.pin(ROOT).allocations());
    assertEquals(PinStatus.PINNED, stage.peers.outages().status(stage.pin(ROOT)));
    assertEquals(List.of("a"), stage.pin(cid(2)).allocations());
  }

  @Test
  void unpinningARootRemovesOnlyItsOwnPartsAlthoughNamesRepeat() {
    sharded(ROOT, "", 1, 2, 3);
    Set<Cid> other = sharded(OTHER_ROOT, "", 4, 5, 6, 7);
    stage.service.release(owner, ROOT);
    assertEquals(other, pinned());
    stage.service.release(owner, OTHER_ROOT);
    assertEquals(Set.of(), pinned());
  }

  @Test
  void sharedShardsStayUntilTheirLastRootIsUnpinned() {
    for (boolean olderFirst : List.of(true, false)) {
      Set<Cid> older = sharded(ROOT, "v1", 1, 2, 3, 4);
      Set<Cid> newer = sharded(OTHER_ROOT, "v2", 1, 5, 3, 6);
      stage.service.release(owner, olderFirst ? ROOT : OTHER_ROOT);
      assertEquals(olderFirst ? newer : older, pinned());
      stage.service.release(owner, olderFirst ? OTHER_ROOT : ROOT);
      assertEquals(Set.of(), pinned());
    }
  }

  @Test
  void aRetryCompletesARemovalThatFailedAtAnyWrite() {
    boolean failed = true;
    for (int writes = 0; failed; writes++) {
      sharded(ROOT, "big", 1, 2, 3);
      try {
        failingAfter(writes).release(owner, ROOT);
        failed = false;
      } catch (ProblemException _) {
        stage.service.release(owner, ROOT);
      }
      assertEquals(Set.of(), pinned(), "after " + writes + " writes");
    }
  }

  private PinService failingAfter(int writes) {
    ForwardingPinStore store =
        new ForwardingPinStore() {
          private int left = writes;

          @Override
          public void close() {}

          @Override
          protected PinStore delegate() {
            return stage.store;
          }

          @Override
          public List<Outcome> apply(List<Submission> batch) {
            Outcome lost =
                new Outcome.Unknown(Problem.of(Problem.Kind.UNAVAILABLE, "down", "down"));
            return batch.stream().map(one -> left-- > 0 ? stage.store.apply(one) : lost).toList();
          }
        };
    return stage.servicesOn(store, stage.registry).pins();
  }

  @Test
  void rejectedCallsRemoveNothing() {
    Set<Cid> all = sharded(ROOT, "big", 1, 2);
    Cid dag = Objects.requireNonNull(stage.pin(ROOT).spec().reference());
    assertEquals("part_of_sharded_pin", code(() -> stage.service.release(owner, cid(1))));
    assertEquals("part_of_sharded_pin", code(() -> stage.service.release(owner, dag)));
    assertEquals("not_pinned", code(() -> stage.service.release(stage.owners.ensure("bob"), ROOT)));
    Withdrawal stale = new Withdrawal(ROOT, null, null, request(ROOT).version() + 1);
    assertEquals(
        "version_conflict",
        Stage.problem(stage.service.release(owner, List.of(stale)).getFirst()).code());
    PinSpec update = new PinSpec.Builder().pinUpdate(ROOT).build();
    assertEquals("sharded_pin_not_updatable", code(() -> stage.want(owner, cid(9), update)));
    assertEquals(all, pinned());
  }

  @Test
  void aRootAndItsPartsCanBeRemovedByIdInOneCall() {
    List<Withdrawal> all =
        sharded(ROOT, "big", 1, 2).stream()
            .map(cid -> Withdrawal.of(cid, request(cid).id()))
            .toList();
    stage.service.release(owner, all).forEach(Outcome::orThrow);
    assertEquals(Set.of(), pinned());
  }

  @Test
  void aMissingShardDoesNotKeepTheRoot() {
    sharded(ROOT, "big", 1, 2, 3);
    stage.store.apply(
        new Command.Release(cid(2), owner.number(), null, stage.peers.allocator(), null, null));
    stage.service.release(owner, ROOT);
    assertEquals(Set.of(cid(1), cid(3)), pinned());
  }

  @Test
  void oversizedValuesSurviveEditsAndUpdatesButCannotBeSentAgain() {
    String name = "n".repeat(2_000);
    Map<String, String> metadata = Map.of("k".repeat(300), "v".repeat(70_000));
    restore(ROOT, part(PinType.DATA, name).metadata(metadata), "a");
    SpecEdit tag =
        new SpecEdit(
            null, null, false, null, null, null, List.of("t"), List.of(), Map.of(), List.of());
    stage.service.change(owner, request(ROOT), tag, null).orThrow();
    stage.want(owner, OTHER_ROOT, new PinSpec.Builder().pinUpdate(ROOT).build());
    assertEquals(name, stage.pin(OTHER_ROOT).spec().name());
    assertEquals(metadata, stage.pin(OTHER_ROOT).spec().metadata());
    PinSpec renamed = new PinSpec.Builder().pinUpdate(ROOT).name(name + "n").build();
    assertEquals("invalid_name", code(() -> stage.want(owner, cid(3), renamed)));
    assertEquals("invalid_name", code(() -> stage.want(owner, cid(3), Stage.named(name))));
  }
}
