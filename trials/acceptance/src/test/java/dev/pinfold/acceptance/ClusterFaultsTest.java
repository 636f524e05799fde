package dev.pinfold.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kills, pauses and partitions the nodes of one cluster while it stores pins and documents, splits
/// shards, writes a backup and runs two feeds. `-Dcluster.rounds=100` runs more rounds.
@Tag("shards")
class ClusterFaultsTest {

  private static final int ROUNDS = Integer.getInteger("cluster.rounds", 9);
  private static final int SPLITS = 3;

  @TempDir Path directory;

  private final List<AutoCloseable> open = new ArrayList<>();

  private <T extends AutoCloseable> T keep(T resource) {
    open.add(resource);
    return resource;
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  @Test
  void pinsDocumentsFeedsAndTheBackupStayExact() throws Exception {
    Machines machines = keep(new Machines(directory));
    machines.startWithDocuments(
        "cluster-faults",
        "backup.to=" + directory.resolve("backup"),
        "backup.lease=10s",
        "feeds.pins.to=parquet",
        "feeds.pins.directory=" + directory.resolve("pins-feed"),
        "feeds.transfers.to=parquet",
        "feeds.transfers.what=documents/bank.transfers",
        "feeds.transfers.directory=" + directory.resolve("transfers-feed"));
    List<MongoClient> drivers = new ArrayList<>();
    for (int node = 0; node < Machines.COUNT; node++) {
      drivers.add(keep(machines.driver(node)));
    }
    MemberClients pins = keep(new MemberClients(machines));
    Transfers transfers = keep(new Transfers(drivers));
    Random random = new Random(1);
    Instant middle = Instant.MAX;
    for (int round = 0; round < ROUNDS; round++) {
      if (shards(machines) <= SPLITS * (round + 1) * 2 / ROUNDS && shards(machines) <= SPLITS) {
        // The fault may roll the split back, or the shard may be busy; a later round asks again.
        machines.server(0).admin().post("/v1/shards/" + shards(machines) + "/split");
      }
      int leader = machines.awaitWhole();
      int victim = random.nextBoolean() ? leader : random.nextInt(Machines.COUNT);
      pins.toggleTrouble(victim);
      fail(round % 3, victim, machines, pins, transfers);
      pins.toggleTrouble(victim);
      pins.check();
      System.out.printf("round %d: %d shards%n", round + 1, shards(machines));
      middle = round == ROUNDS / 2 ? Instant.now() : middle;
    }
    System.out.printf("%d pin responses, %d transfers%n", pins.finish(), transfers.finish());
    assertTrue(shards(machines) > 1, "no split has finished");
    machines.compare();
    drivers.forEach(transfers::assertExact);
    assertFeedIsExact(machines, "pins");
    assertFeedIsExact(machines, "transfers");

    awaitBackup(machines);
    ServerProcess latest = restore("latest");
    pins.assertExact(latest);
    transfers.assertExact(keep(MongoClients.create(latest.mongodb())));
    Transfers.assertWhole(
        keep(MongoClients.create(restore("middle", "--at", middle.toString()).mongodb())));
  }

  /// Causes one fault, waits until the other nodes have accepted writes, and repairs the fault.
  private static void fail(
      int kind, int victim, Machines machines, MemberClients pins, Transfers transfers)
      throws Exception {
    ServerProcess server = machines.server(victim);
    switch (kind) {
      case 0 -> server.kill();
      case 1 -> server.pause();
      default -> machines.cut(victim);
    }
    pins.pin(victim + 1);
    transfers.awaitProgress();
    switch (kind) {
      case 0 -> server.restart();
      case 1 -> server.resume();
      default -> machines.mend(victim);
    }
    machines.awaitWhole();
  }

  private static int shards(Machines machines) throws Exception {
    return machines.status(0).at("/documents/shards").asInt();
  }

  private static void assertFeedIsExact(Machines machines, String feed) throws Exception {
    JsonNode status =
        Await.until(
            "the feed " + feed + " has caught up",
            () -> machines.server(0).admin().get("/v1/feeds/" + feed).json(),
            now -> now.path("state").asText().equals("following") && now.path("lag").asLong() == 0);
    assertEquals(0, status.path("refused").asInt());
    System.out.println(machines.command("feed", "check", feed).orFail());
  }

  private static void awaitBackup(Machines machines) throws Exception {
    Await.until(
        "the backup has caught up",
        () -> machines.server(0).admin().get("/v1/backup").json(),
        now -> true);
  }

  private ServerProcess restore(String name, String... options) throws Exception {
    Path data = directory.resolve(name);
    List<String> words =
        new ArrayList<>(List.of("restore", "--from", directory.resolve("backup").toString()));
    words.addAll(List.of(options));
    words.add(data.toString());
    PinfoldCommand.run(words.toArray(String[]::new)).orFail();
    return keep(
        ServerProcess.start(
            "cluster-faults-" + name,
            data,
            "--set",
            "mongodb.enabled=true",
            "--set",
            "mongodb.listen=127.0.0.1:0"));
  }
}
