package dev.pinfold.acceptance.shards;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.DocumentBackup;
import dev.pinfold.backup.LogicalArchiver;
import dev.pinfold.backup.LogicalRestoration;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Restoration;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.HomeLayout;
import dev.pinfold.documents.storage.SlotHash;
import dev.pinfold.mongo.store.Catalog;
import dev.pinfold.mongo.store.TagMove;
import dev.pinfold.shards.Cluster;
import dev.pinfold.shards.router.Bootstrap;
import dev.pinfold.shards.router.InitialRestore;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Takes a home through its life on real nodes in this process. A document's region is judged by
/// reading it while the nodes of other regions are stopped.
@Tag("documents")
class HomeLifecycleTest {
  private static final int DOCUMENTS = 40;

  @TempDir Path directory;

  private static void assertRejected(String code, Executable call) {
    assertEquals(code, assertThrows(ProblemException.class, call).problem().code());
  }

  private static void awaitState(Cluster cluster, String state) {
    LocalShards.await(
        "the home is " + state,
        () -> cluster.homes().overview().homes().getFirst().state().equals(state));
  }

  private static String json(String id, int n) {
    return "{\"$id\":\"" + id + "\",\"n\":" + n + "}";
  }

  private static void assertReadable(Cluster cluster, String tag) {
    Collection orders = cluster.database().collection("orders");
    for (int n = 0; n < DOCUMENTS; n++) {
      assertEquals(json(tag + n, n), new String(orders.get(tag + n), UTF_8));
    }
  }

  @Test
  void home_movedBackedUpAndRestored_keepsItsTagsAndRegion() {
    try (Archive archive = new Archive(new DirectoryTarget(directory.resolve("backup")), null)) {
      String tag;
      try (LocalShards shards = LocalShards.inRegions(directory.resolve("old"), Bootstrap.EMPTY);
          Cluster cluster = shards.connect()) {
        tag = moveUserAndHome(cluster);
        backUp(cluster, archive);
        shards.stop(1);
        assertReadable(cluster, tag);
      }
      LogicalRestoration restoration =
          new LogicalRestoration(new Restoration(archive), Catalog::idInCopy, null);
      HomeLayout layout = restoration.homes(Moment.NEWEST);
      assertEquals(
          layout, DocumentBackup.homes(archive, DocumentBackup.moments(archive).getLast()));

      Bootstrap bootstrap = new Bootstrap(InitialRestore.AWAITED, layout.hash());
      try (LocalShards shards = LocalShards.inRegions(directory.resolve("new"), bootstrap);
          Cluster cluster = shards.connect()) {
        cluster.fill(false, into -> restoration.run(Moment.NEWEST, into));
        assertEquals(tag, cluster.homeTag("alice", "eu"));
        shards.stop(1);
        assertReadable(cluster, tag);
        shards.stop(2);
        awaitState(cluster, "unavailable");
      }
    }
  }

  private static String moveUserAndHome(Cluster cluster) {
    Collection orders = cluster.database().collection("orders");
    for (int n = 0; n < DOCUMENTS; n++) {
      orders.put("{alice}" + n, json("{alice}" + n, n).getBytes(UTF_8));
    }
    assertRejected("home_not_found", () -> cluster.homeTag("alice", "eu"));
    assertRejected("region_not_found", () -> cluster.homes().add("eu", "r9"));
    cluster.homes().add("eu", "r1");
    awaitState(cluster, "ready");
    String tag = cluster.homeTag(cluster.homes().keyOf("{alice}"), "eu");

    orders.put(tag + 39, "{}".getBytes(UTF_8));
    assertThrows(ProblemException.class, () -> new TagMove("{alice}", tag).run(cluster.database()));
    assertReadable(cluster, "{alice}");
    orders.delete(tag + 39);
    assertEquals(DOCUMENTS, new TagMove("{alice}", tag).run(cluster.database()));
    assertNull(orders.get("{alice}0"));

    cluster.homes().move("eu", "r2");
    awaitState(cluster, "ready");
    assertEquals("eu", cluster.homes().locate(tag).home());
    HomeLayout own = cluster.homes().layout();
    HomeLayout foreign = new HomeLayout(new SlotHash(1, 2, true), own.homes());
    assertRejected("homes_differ", () -> cluster.homes().adopt(foreign));
    return tag;
  }

  private static void backUp(Cluster cluster, Archive archive) {
    Duration hour = Duration.ofHours(1);
    try (LogicalArchiver archiver =
        new LogicalArchiver(cluster.database(), archive, "n0", hour, hour, Clock.systemUTC())) {
      archiver.step();
      archiver.base();
    }
    new DocumentBackup(_ -> {}).save(cluster.database(), archive, Clock.systemUTC());
  }
}
