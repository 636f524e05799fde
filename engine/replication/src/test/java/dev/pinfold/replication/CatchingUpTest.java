package dev.pinfold.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Disk;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.Replica;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.storage.StoreOptions;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.storage.WriteBuffer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A member that was away, or has lost something, comes back by itself.
@Tag("members")
class CatchingUpTest extends OnCluster {

  /// Ratis leaves `raft-meta` empty if it writes that file to a full disk.
  @Test
  void aLostVoteIsRestoredByARunningMemberAndOtherwiseEndsItsVoterId() throws IOException {
    cluster.startAll();
    put(0, 1);
    Map<String, String> voters = new TreeMap<>();
    Map<String, Path> files = new TreeMap<>();
    for (String name : List.of("m1", "m2", "m3")) {
      voters.put(name, cluster.report(name).voter());
      files.put(name, largest(cluster.home(name), "log_").resolveSibling("raft-meta"));
    }
    long term = cluster.leadership().term();
    for (Path file : files.values()) {
      Files.write(file, new byte[0]);
    }
    cluster.await(
        "the votes are restored",
        () -> files.values().stream().allMatch(file -> file.toFile().length() > 0));
    put(1, 2);
    assertAllHave(2);
    assertTrue(cluster.leadership().term() > term);
    voters.forEach((name, voter) -> assertEquals(voter, cluster.report(name).voter()));

    cluster.stop("m3");
    Files.write(files.get("m3"), new byte[0]);
    cluster.start("m3");
    assertAllHave(2);
    assertNotEquals(voters.get("m3"), cluster.report("m3").voter());
  }

  /// Starts all with a database of three megabytes in tables, and stops a follower.
  private String stoppedFollower() {
    try (Database alone = Database.open(cluster.database("m2"))) {
      IntStream.range(0, 300).forEach(i -> alone.collection("c").put("d" + i, noise(i, 10_000)));
      alone.compact();
    }
    cluster.startAll();
    put(300, 305);
    assertAllHave(305);
    String follower = cluster.followers().getFirst();
    cluster.stop(follower);
    return follower;
  }

  private long sent(String member) {
    return cluster.member(member).status().checkpointBytes();
  }

  private void awaitShortLogs() {
    cluster.await(
        "logs are short",
        () ->
            Stream.concat(Stream.of(cluster.leader()), cluster.followers().stream())
                .allMatch(name -> cluster.report(name).progress().logBytes() < 100_000));
  }

  @Test
  void byEntries() {
    String away = stoppedFollower();
    put(305, 320);
    cluster.startAll();
    assertAllHave(320);
    assertEquals(0, sent(away));
  }

  @Test
  void byTheTablesItLacksAlthoughItIsNeededForAMajority() {
    // Far from the bound on bytes: it is their age that takes entries away.
    cluster.logBytes = 600_000;
    cluster.logAge = Duration.ofSeconds(1);
    String away = stoppedFollower();
    put(305, 325);
    awaitShortLogs();
    cluster.stop(cluster.leader());
    cluster.start(away);
    put(325, 330);
    assertTrue(sent(away) > 100_000 && sent(away) < 600_000, "sent " + sent(away));
    cluster.startAll();
    assertAllHave(330);
  }

  @Test
  void aFollowerLimitsTheJournalThatItKeepsForBackups() {
    cluster.logAge = Duration.ofSeconds(2);
    cluster.journalBytes = 1 << 20;
    cluster.startAll();
    put(0, 1);
    cluster.awaitWhole();
    String follower = cluster.followers().getFirst();
    for (int round = 0; round < 4; round++) {
      put(round * 60, (round + 1) * 60);
      // A flush moves the write-ahead log to the retained journal.
      cluster.read(follower, Database::compact);
    }
    File retained = cluster.database(follower).resolve("archive").toFile();
    cluster.await(
        "the journal is trimmed",
        () -> {
          long bytes = Stream.of(retained.listFiles()).mapToLong(File::length).sum();
          return bytes > 0 && bytes <= cluster.journalBytes;
        });
  }

  @Test
  void log_afterABurstAndUnderSteadyWrites_isTruncatedToItsLimit() {
    cluster.logBytes = 200_000;
    cluster.startAll();
    // Each burst is several times the limit, and may fit between two checks of the log's size.
    for (int burst = 0; burst < 3; burst++) {
      for (int i = 0; i < 15; i++) {
        byte[] document = noise(i, 60_000);
        cluster.write(database -> database.collection("c").put("d0", document));
      }
      cluster.await("the idle log is short", this::isLogNearItsLimit);
    }
    put(0, 100);
    cluster.await(
        "the growing log is short",
        () -> {
          put(0, 1);
          return isLogNearItsLimit();
        });
    assertAllHave(100);
  }

  /// The log is truncated by whole segments, so it may exceed its limit slightly.
  private boolean isLogNearItsLimit() {
    Report.Progress progress = cluster.report("m1").progress();
    return progress != null && progress.logBytes() < 300_000;
  }

  @Test
  void withAnEmptyDiskUnderANewIdGoingOnWhereTheCheckpointBroke() throws IOException {
    cluster.checkpointRate = 1 << 20;
    String away = stoppedFollower();
    Set<String> before = Set.copyOf(cluster.report(cluster.leader()).progress().voters());
    Disk.deleteTree(directory.resolve(away));
    long start = System.nanoTime();
    cluster.start(away);
    cluster.await("half is there", () -> sent(away) > 1_200_000);
    assertNotNull(cluster.member(away).status().unready());
    cluster.stop(away);
    assertTrue(System.nanoTime() - start > 1e9, "the rate is bounded");
    cluster.startAll();
    assertAllHave(305);
    assertTrue(sent(away) < 1_500_000, "sent " + sent(away));
    assertFalse(before.contains(cluster.report(away).voter()));
    assertEquals(3, cluster.report(away).progress().voters().size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"log", "no log", "membership", "table", "no database"})
  void afterDamage(String what) throws IOException {
    String away = stoppedFollower();
    switch (what) {
      case "log" -> flip(largest(cluster.home(away), "log_"), 2_000);
      case "no log" -> Disk.deleteTree(cluster.home(away).resolve("raft"));
      case "membership" -> flip(cluster.home(away).resolve("membership"), 40);
      case "table" -> flip(largest(cluster.database(away), ".sst"), 1_000_000);
      default -> Disk.deleteTree(cluster.database(away));
    }
    cluster.startAll().administer(Administration::compare);
    cluster.await("it has taken a checkpoint", () -> sent(away) > 0);
    assertAllHave(305);
  }

  @Test
  void neverFromADatabaseThatIsOlderThanWhatItHadApplied() throws IOException {
    cluster.startAll();
    Path old = directory.resolve("old");
    cluster.read("m3", database -> database.checkpoint(old));
    new Replica(old, DatabaseOptions.DEFAULT, 0).close();
    put(0, 5);
    assertAllHave(5);
    cluster.stopAll();
    Disk.deleteTree(cluster.database("m3"));
    Files.move(old, cluster.database("m3"));
    cluster.start("m3");
    cluster.awaitReason("m3", "older than its last applied log position");
    cluster.startAll();
    assertAllHave(5);
  }

  @Test
  void fromAPositionFarBehindItsDatabaseAsAfterACrash() throws IOException {
    String away = stoppedFollower();
    Path membership = cluster.home(away).resolve("membership");
    byte[] early = Files.readAllBytes(membership);
    cluster.startAll();
    put(305, 320);
    assertAllHave(320);
    cluster.stop(away);
    Files.write(membership, early);
    cluster.startAll();
    assertAllHave(320);
    assertEquals(0, sent(away));
  }

  @Test
  void whenItsDatabaseDiffers() {
    cluster.compareEvery = Duration.ofSeconds(4);
    String away = stoppedFollower();
    try (Store store = new Store(cluster.database(away), StoreOptions.DEFAULT)) {
      store.write(new WriteBuffer().put(Table.INDEXES, json("stray"), new byte[0]), true);
    }
    cluster.start(away);
    cluster.await(
        "its database is set aside", () -> Database.isIn(cluster.home(away).resolve("set-aside")));
    assertAllHave(305);
  }
}
