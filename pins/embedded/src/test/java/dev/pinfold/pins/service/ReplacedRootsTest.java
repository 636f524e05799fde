package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the retention of replaced roots while sizes and hashes are unknown.
class ReplacedRootsTest {

  private static final String PEER = "a";
  private static final Cid OLD = Stage.cid(1);
  private static final Cid NEW = Cid.v1(Cid.DAG_PB, Stage.cid(2).multihash());
  private static final Cid EMPTY = Cid.parse("QmdfTbBqBPQ7VNxZEYEj14VmRuZBkqFbiwReogJgS1zR1n");

  @TempDir Path directory;
  private Stage stage;

  @BeforeEach
  void open() {
    stage = new Stage(directory);
  }

  @AfterEach
  void close() {
    stage.close();
  }

  /// Runs the server for a minute.
  private void run() {
    for (int beat = 0; beat < 6; beat++) {
      stage.elapse(Duration.ofSeconds(10), PEER);
      stage.services.retentions().step();
    }
  }

  /// Replaces the old root, and reports the successor as pinned without a size or a hash.
  private void replace(Cid successor, PinMode mode) {
    run();
    Owner owner = stage.owners.create("o", Quota.UNLIMITED);
    RequestId first =
        Objects.requireNonNull(
                stage.service.want(owner, Wish.of(OLD, PinSpec.DEFAULT, false)).request())
            .id();
    stage.tell(OLD, PEER, Observation.PINNED);
    PinSpec spec = PinSpec.DEFAULT.toBuilder().mode(mode).build();
    stage.service.replace(owner, first, successor, spec, null);
    stage.tell(successor, PEER, Observation.PINNED);
    run();
  }

  private void hash(Cid cid) {
    assertEquals(Set.of(cid), stage.work.takeChecks(PEER).cids().keySet());
    stage.work.verify(List.of(new Command.Verify(cid, PEER, true)));
    run();
  }

  private boolean isRetained() {
    return !stage.pin(OLD).isReleased();
  }

  @Test
  void replace_successorWasOnlyMeasured_retainsTheRootUntilItIsHashed() {
    replace(NEW, PinMode.RECURSIVE);
    assertTrue(isRetained());

    long epoch = Objects.requireNonNull(stage.pin(NEW).placements().get(PEER)).epoch();
    stage.work.acknowledge(
        List.of(new Command.Acknowledge(NEW, PEER, epoch, Observation.PINNED, "", 10)));
    run();
    assertTrue(isRetained());

    hash(NEW);
    assertFalse(isRetained());
  }

  @Test
  void replace_emptySuccessor_releasesTheRoot() {
    replace(EMPTY, PinMode.RECURSIVE);
    hash(EMPTY);
    assertFalse(isRetained());
  }

  @Test
  void widen_storedBlockHasNoSize_retainsTheBlock() {
    run();
    Owner owner = stage.owners.create("o", Quota.UNLIMITED);
    stage.services.byteQuotas().set(owner, 100);
    stage.want(owner, NEW, PinSpec.DEFAULT.toBuilder().mode(PinMode.DIRECT).build());
    stage
        .store
        .apply(
            new Command.Acknowledge(
                NEW,
                PEER,
                stage.pin(NEW).placements().get(PEER).epoch(),
                Observation.PINNED,
                "",
                0))
        .orThrow();

    RequestId widened =
        Objects.requireNonNull(stage.want(owner, NEW, PinSpec.DEFAULT).request()).id();

    assertTrue(stage.services.retentions().isSuccessor(NEW, widened));
  }

  @Test
  void replace_directSuccessor_releasesTheRoot() {
    replace(NEW, PinMode.DIRECT);
    hash(NEW);
    assertFalse(isRetained());
  }
}
