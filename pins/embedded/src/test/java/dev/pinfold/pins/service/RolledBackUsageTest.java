package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Charges;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.Findings;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.records.RecordKind;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A rollback from release 1.0.0 removed the sizes of root blocks, but kept the mark of the sweep
/// that had measured them.
class RolledBackUsageTest {
  private static final Cid CID =
      Cid.parse("bafybeigdyrzt5sfp7udm7hu76uh7y26nf3efuylqabf3oclgtqy55fbzdi");
  private static final long DAG_BYTES = 900_208;
  private static final long ROOT_BYTES = 208;

  @TempDir Path directory;

  @Test
  void upgrade_directRequestBilledForTheDag_billsItsRootBlock() {
    Owner direct;
    try (Stage old = new Stage(directory)) {
      old.alive("a");
      old.sweep();
      direct = old.owners.create("direct", Quota.UNLIMITED);
      old.want(old.owners.create("recursive", Quota.UNLIMITED), CID, PinSpec.DEFAULT);
      old.want(direct, CID, PinSpec.DEFAULT.toBuilder().mode(PinMode.DIRECT).build());
      report(old);
      rollBack(old);
      assertEquals(DAG_BYTES, old.store.usage().of(direct.number()).bytes());
    }

    try (Stage upgraded = new Stage(directory)) {
      upgraded.alive("a");
      upgraded.sweep();
      report(upgraded);

      assertEquals(ROOT_BYTES, upgraded.store.usage().of(direct.number()).bytes());
    }
  }

  /// Reports the sizes, which an agent does only if the pin or a measurement is scheduled.
  private static void report(Stage stage) {
    Placement placement = stage.pin(CID).placements().get("a");
    assertTrue(
        placement.status() != PlacementStatus.PINNED || Charges.blockSize(stage.pin(CID)) != null);
    Findings root = new Findings(Findings.Hashed.UNSTATED, false, false, false, ROOT_BYTES);
    stage
        .store
        .apply(
            new Command.Acknowledge(
                CID, "a", placement.epoch(), Observation.PINNED, "", DAG_BYTES, null, root))
        .orThrow();
  }

  private static void rollBack(Stage stage) {
    MovablePinStore store = (MovablePinStore) stage.store;
    PinImage image = store.images(List.of(stage.pin(CID)), 0).getFirst();
    store.install(
        List.of(
            new PinImage(
                CID,
                stage.pin(CID).withRootSize(0),
                image.requests(),
                image.events(),
                image.version() + 1)));
    // Only this release writes that mark.
    assertTrue(RecordKind.RULES.remove(stage.registry, "statuses"));
  }
}
