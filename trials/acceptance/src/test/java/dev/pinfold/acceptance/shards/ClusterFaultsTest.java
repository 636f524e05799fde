package dev.pinfold.acceptance.shards;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.client.MongoClient;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.Bank;
import dev.pinfold.acceptance.fixtures.Machines;
import dev.pinfold.acceptance.fixtures.MemberClients;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Scale;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kills, pauses and partitions the nodes of one cluster while it stores pins and documents, splits
/// shards, writes a backup and runs two feeds. `-Dcluster.rounds=100` runs more rounds.
@Tag("shards")
@Tag("soak")
@Tag("alone")
class ClusterFaultsTest {

  private static final int ROUNDS = Integer.getInteger("cluster.rounds", Scale.of(3, 9));
  private static final int SPLITS = 3;
  private static final int ROUNDS_FOR_A_SPLIT = 9;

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
        "feeds.pins.url=" + directory.resolve("pins-feed").toUri(),
        "feeds.receipts.to=parquet",
        "feeds.receipts.what=documents/bank.receipts",
        "feeds.receipts.url=" + directory.resolve("receipts-feed").toUri());
    MongoClient driver = keep(machines.driver());
    MemberClients pins = keep(new MemberClients(machines));
    Bank bank = keep(new Bank(keep(machines.driverOf(0)), driver));
    Random random = new Random(1);
    Bank.Moment middle = null;
    // Each fault may roll its split back, so a short run continues until one split has finished.
    for (int round = 0;
        round < ROUNDS || (round < ROUNDS_FOR_A_SPLIT && shards(machines) == 1);
        round++) {
      int shards = shards(machines);
      if (shards <= SPLITS && shards <= 1 + SPLITS * round / ROUNDS) {
        // The fault may roll the split back, or the shard may be busy; a later round asks again.
        machines.server(0).admin().post("/v1/shards/1/split");
      }
      int leader = machines.awaitWhole();
      int victim = random.nextBoolean() ? leader : random.nextInt(Machines.COUNT);
      pins.toggleTrouble(victim);
      fail(round % 3, victim, machines, pins, bank);
      pins.toggleTrouble(victim);
      pins.check();
      System.out.printf("round %d: %d shards%n", round + 1, shards(machines));
      if (round == ROUNDS / 2) {
        middle = bank.moment(new Backup(machines.server(0))::awaitDocuments);
      }
    }
    bank.stop();
    long responses = pins.finish();
    Backup backup = new Backup(machines.server(0));
    backup.awaitComplete();
    Bank.Moment last = bank.moment(backup::awaitDocuments);
    System.out.printf("%d pin responses; transfers: %s%n", responses, last.least());
    assertTrue(shards(machines) > 1, "no split has finished");
    machines.compare();
    Bank.assertRestored(last, driver);
    assertFeedIsExact(machines, "pins");
    assertFeedIsExact(machines, "receipts");

    Path latest = restore("latest");
    Bank.assertRestored(last, latest.resolve("documents"));
    pins.assertExact(keep(ServerProcess.start("cluster-faults-restored", latest)));
    Bank.assertRestored(middle, restore("middle", "--at=" + middle.time()).resolve("documents"));
  }

  /// Causes one fault, waits until the other nodes have accepted writes, and repairs the fault.
  private static void fail(int kind, int victim, Machines machines, MemberClients pins, Bank bank)
      throws Exception {
    ServerProcess server = machines.server(victim);
    switch (kind) {
      case 0 -> server.kill();
      case 1 -> server.pause();
      default -> machines.cut(victim);
    }
    pins.pin(victim + 1);
    bank.awaitProgress();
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

  /// Waits until a feed has all changes so far. Its check fails if it has to repair a row.
  private static void assertFeedIsExact(Machines machines, String feed) throws Exception {
    long since = System.nanoTime();
    Await.until(
        "the feed " + feed + " has caught up",
        () ->
            Map.entry(
                (System.nanoTime() - since) / 1_000_000,
                machines.server(0).admin().get("/v1/feeds/" + feed).json()),
        asked ->
            asked.getValue().path("state").asText().equals("following")
                && asked.getValue().path("lag_ms").asLong() < asked.getKey());
    machines.command("feed", "check", feed).orFail();
  }

  private Path restore(String name, String... options) throws Exception {
    Path data = directory.resolve(name);
    List<String> words =
        new ArrayList<>(List.of("restore", "--from", directory.resolve("backup").toString()));
    words.addAll(List.of(options));
    words.add(data.toString());
    PinfoldCommand.run(words.toArray(String[]::new)).orFail();
    return data;
  }
}
