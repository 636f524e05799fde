package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinDigests;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.rules.PinRules;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that an embedded store from an older version gets its index by peer.
class PlacementIndexUpgradeTest {

  @TempDir Path directory;

  private Database database() {
    return Database.open(directory, DatabaseOptions.DEFAULT.with(Durability.BUFFERED));
  }

  private static PinStore open(Database database) {
    return new DocumentPinStore(database, new PinRules(ContractSection.RETRIES), Clock.systemUTC());
  }

  private static boolean isIndexed(Database database) {
    return database.collection("pins").indexes().stream()
        .anyMatch(index -> index.name().equals("by-peer"));
  }

  @Test
  @Timeout(120)
  void theFirstListingStartsTheBuildAndTheOrderStaysTheSame() throws InterruptedException {
    List<Long> digests;
    Database old = database();
    try (PinStore store = open(old)) {
      assertTrue(old.collection("pins").dropIndex("by-peer"));
      for (int i = 0; i < 200; i++) {
        store
            .apply(
                new Command.Want(
                    Samples.v1(i),
                    RequestId.of(1, 1, i),
                    true,
                    i % 10 == 0 ? Samples.EVERYWHERE : Samples.some(1, 1),
                    Instant.EPOCH,
                    Samples.on(i % 2 == 0 ? "a" : "b"),
                    null))
            .orThrow();
      }
      digests = store.digests("a");
    }
    Database upgraded = database();
    try (PinStore store = open(upgraded)) {
      assertNotEquals(digests, store.digests("a"), "agents must compare all pins after a restart");
      assertFalse(isIndexed(upgraded), "opening does not wait for the build");
      List<Cid> scanned = Invariants.placed(store, "a", PinDigests.allBuckets(), 1_000);
      assertEquals(100, scanned.size());
      while (!isIndexed(upgraded)) {
        Thread.sleep(10);
      }
      assertEquals(scanned, Invariants.placed(store, "a", PinDigests.allBuckets(), 7));
      Invariants.check(store);
    }
  }
}
