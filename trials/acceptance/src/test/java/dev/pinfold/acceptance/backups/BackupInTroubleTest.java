package dev.pinfold.acceptance.backups;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.ObjectStore;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.backup.targets.Bucket;
import dev.pinfold.backup.targets.S3Target;
import dev.pinfold.backup.targets.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An archive that is slow, cut off, away, wanted by two, full or damaged costs alerts, and no pin.
@Tag("backups")
class BackupInTroubleTest {

  @TempDir Path directory;

  private final Set<String> pinned = new TreeSet<>();

  private void pin(ServerProcess server) throws Exception {
    for (int i = 0; i < 100; i++) {
      String cid = Cids.of("pin " + pinned.size());
      Pinset.of(server).pin(cid);
      pinned.add(cid);
    }
  }

  private void assertAllComesBack(Backup backup) throws Exception {
    backup.awaitComplete();
    backup.loseMachine();
    backup.server().restart();
    assertEquals(pinned, Pinset.of(backup.server()).cids());
  }

  private String config(String more) throws IOException {
    String yaml = "backup: {restore-if-empty: true, lease: 6s, verify-every: 0s, " + more + "}";
    return "--config=" + Files.writeString(directory.resolve("pinfold.yaml"), yaml);
  }

  @Test
  void inAnObjectStore() throws Exception {
    try (ObjectStore store = new ObjectStore(directory.resolve("store"))) {
      Path key = Files.writeString(Files.createTempFile(directory, "key", ""), "7a".repeat(32));
      String config =
          config(
              "to: 's3://pins/one', key-file: %s, s3: {endpoint: '%s', credentials-file: %s}"
                  .formatted(key, store.endpoint(), store.credentials()));
      try (ServerProcess server =
          ServerProcess.start("backup-s3", directory.resolve("data"), config)) {
        Backup backup = new Backup(server);
        backup.awaitComplete();

        store.delayMillis = 12_000;
        pin(server);
        backup.awaitAlert("behind", "may not be archived");
        store.delayMillis = 0;
        backup.awaitComplete();

        store.cutAt = 2_000;
        pin(server);
        backup.awaitAlert("archiving", "cannot access the backup");
        store.cutAt = Integer.MAX_VALUE;
        backup.awaitComplete();

        store.kill();
        pin(server);
        backup.awaitAlert("archiving", "cannot access the backup");
        server.admin().get("/health/ready").expect(200);
        assertTrue(
            server
                .admin()
                .get("/metrics")
                .body()
                .contains("pinfold_backup_alert{alert=\"archiving\"} 1"));
        server.stop();
        server.restart();
        assertRefusesToStart(config, "cannot access the backup");
        store.start();
        backup.awaitComplete();

        assertRefusesToStart(config, "another server is writing");
        Path copy = directory.resolve("copy");
        Programs.Ended keyless =
            PinfoldCommand.run("restore", config, "--set=backup.key-file=null", "--data=" + copy)
                .expect(3);
        assertTrue(keyless.errors().contains("is encrypted"), keyless::toString);
        PinfoldCommand.run("restore", config, "--data=" + copy).orFail();
        try (ServerProcess second = ServerProcess.start("backup-s3-second", copy, config)) {
          Pinset.of(second).pin(Cids.of("of the second"));
          pin(server);
          new Backup(second).awaitAlert("archiving", "another server is writing");
        }

        backup.run("verify").orFail();
        assertAllComesBack(backup);
        assertFalse(server.log().contains(ObjectStore.SECRET));
      }
    }
  }

  private void assertRefusesToStart(String config, String words) throws Exception {
    Path data = directory.resolve("empty");
    Throwable refusal =
        assertThrows(
            AssertionError.class,
            () -> ServerProcess.start("backup-refused", data, config).close());
    assertTrue(refusal.getMessage().contains(words), refusal::getMessage);
    assertFalse(Files.exists(data.resolve("pins")));
  }

  @Test
  void aBucketHasMoreObjectsThanAPage() throws Exception {
    try (ObjectStore store = new ObjectStore(directory);
        Target target =
            new S3Target(
                new Bucket(
                    "pins", "a/", store.endpoint(), "us-east-1", null, store.credentials()))) {
      List<String> names = IntStream.range(0, 1_001).mapToObj("folder/%04d"::formatted).toList();
      for (String name : names) {
        assertTrue(target.putIfAbsent(name, new byte[1]));
      }
      assertFalse(target.putIfAbsent(names.getFirst(), new byte[2]));
      assertEquals(names, List.copyOf(target.list("folder").keySet()));

      target.put("other/large", new byte[9 << 20]);
      assertArrayEquals(new byte[9 << 20], target.get("other/large"));
      store.cutAt = 2_000;
      assertThrows(IOException.class, () -> target.get("other/large"));
      store.cutAt = Integer.MAX_VALUE;

      target.delete(names);
      assertEquals(Map.of(), target.list("folder"));
      assertNull(target.get(names.getLast()));
    }
  }

  @Test
  void onADiskThatIsFull() throws Exception {
    Path disk = Files.createDirectory(directory.resolve("disk"));
    ProcessBuilder mount =
        new ProcessBuilder("mount", "-t", "tmpfs", "-o", "size=8m", "backup", disk.toString());
    assumeTrue(Programs.run(mount).status() == 0, "only root can mount a small disk");
    try (ServerProcess server =
        ServerProcess.start("backup-full", directory.resolve("data"), config("to: disk/pins"))) {
      Backup backup = new Backup(server);
      backup.awaitComplete();
      assertThrows(IOException.class, () -> Files.write(disk.resolve("other"), new byte[8 << 20]));
      pin(server);
      backup.awaitAlert("archiving", "No space left");
      backup.run("status").expect(1);
      pin(server);
      Files.delete(disk.resolve("other"));
      assertAllComesBack(backup);
    } finally {
      Programs.run(new ProcessBuilder("umount", disk.toString())).orFail();
    }
  }

  @Test
  void damageIsFoundOnScheduleAndHealed() throws Exception {
    try (ServerProcess server =
        ServerProcess.start(
            "backup-damaged",
            directory.resolve("data"),
            config("to: archive"),
            "--set=backup.verify-every=3s")) {
      Backup backup = new Backup(server);
      pin(server);
      Await.until("it is verified", () -> backup.status().has("verified"));
      assertDashboardHasFigures(server, "pinfold-backup.json");
      try (Stream<Path> chunks = Files.list(directory.resolve("archive/chunks"))) {
        for (Path chunk : chunks.toList()) {
          Files.writeString(chunk, "rotten");
        }
      }
      backup.awaitAlert("verification", "has a checksum mismatch");
      backup.awaitAlert("unverified", "no test restore has succeeded");
      assertAllComesBack(backup);
    }
  }

  static void assertDashboardHasFigures(ServerProcess server, String file) throws Exception {
    String metrics = server.admin().get("/metrics").body();
    String dashboard = Files.readString(Path.of("../../etc/grafana", file));
    List<String> shown =
        Pattern.compile("pinfold_\\w+")
            .matcher(dashboard)
            .results()
            .map(found -> found.group())
            .toList();
    assertFalse(shown.isEmpty());
    assertEquals(List.of(), shown.stream().filter(name -> !metrics.contains("\n" + name)).toList());
  }
}
