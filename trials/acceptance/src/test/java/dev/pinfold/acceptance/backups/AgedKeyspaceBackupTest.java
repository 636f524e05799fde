package dev.pinfold.acceptance.backups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ReleasedBuild;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.cassandra.CommitLogSync;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cassandra.RingNode;
import dev.pinfold.cassandra.RingOptions;
import dev.pinfold.systems.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The last release edits a keyspace heavily. Four and eleven days later, this build must still
/// export, replicate, back up and restore it. The node's tombstone limit is lowered, so that a few
/// pins exceed it.
@Tag("backups")
class AgedKeyspaceBackupTest {
  private static final int FILES = 30;
  private static final int RENAMES = 5;
  private static final int TOMBSTONES_MAX = 500;

  @TempDir Path directory;

  /// The name of each pin, according to the acknowledged requests.
  private final Map<String, String> ledger = new TreeMap<>();

  @Test
  void server_fourAndElevenDaysAfterHeavyEditing_exportsReplicatesAndRestores() throws Exception {
    RingOptions options = RingOptions.defaults().withCommitLogSync(CommitLogSync.PERIODIC);
    try (Ring ring = Ring.start(1, directory.resolve("ring"), options);
        IpfsHost first = IpfsHost.start("aged-first");
        IpfsHost second = IpfsHost.start("aged-second")) {
      List<String> keyspace = OnCql.where(ring, "aged");
      try (ServerProcess released =
          ServerProcess.start(
              ReleasedBuild.R_A89AA045,
              "aged-released",
              directory.resolve("data"),
              with(keyspace, "--store=cql", "--instant-peers=1"))) {
        for (int i = 0; i < FILES; i++) {
          byte[] content = ("file " + i).getBytes(UTF_8);
          second.add(content);
          ledger.put(first.add(content), "");
        }
        edit(released, RENAMES);
        released.stop();
      }
      PinfoldCommand.run(with(keyspace, "cql", "apply")).orFail();
      RingNode node = ring.node(0);
      Files.writeString(
          node.directory().resolve("conf/cassandra.yaml"),
          "tombstone_warn_threshold: %d%ntombstone_failure_threshold: %1$d%n"
              .formatted(TOMBSTONES_MAX),
          StandardOpenOption.APPEND);

      checkAfter(Duration.ofDays(4), node, keyspace, first);
      assertTrue(node.log().contains("Scanned over"), "no read has reached the tombstone limit");
      first.agent().kill();
      checkAfter(Duration.ofDays(11), node, keyspace, second);
    }
  }

  private static String[] with(List<String> options, String... first) {
    return Stream.concat(Stream.of(first), options.stream()).toArray(String[]::new);
  }

  /// Renames every pin several times, and removes one.
  private void edit(ServerProcess server, int renames) throws Exception {
    Pinset pins = Pinset.of(server);
    for (int round = 0; round < renames; round++) {
      for (Map.Entry<String, String> pin : ledger.entrySet()) {
        pin.setValue(pin.getValue() + round);
        pins.pin(pin.getKey(), "name", pin.getValue());
      }
    }
    String removed = ledger.keySet().iterator().next();
    pins.unpin(removed);
    ledger.remove(removed);
  }

  private void checkAfter(Duration age, RingNode node, List<String> keyspace, IpfsHost newHost)
      throws Exception {
    node.stop();
    node.setClockAhead(age);
    node.start();
    Instant started = Instant.now().plus(age);
    Path location = directory.resolve("archive");
    try (Archive archive = new Archive(new DirectoryTarget(location), null);
        ServerProcess server =
            ServerProcess.start(
                "aged-" + age.toDays(),
                directory.resolve("data"),
                node.clockPrefix(),
                Stream.generate(() -> "127.0.0.1:" + Ports.free()).limit(3).toList(),
                List.of(with(keyspace, "--store=cql", "--set=backup.to=" + location)))) {
      assertEquals(ledger, exported(server));

      newHost.join(server);
      Await.until("the new host has every pin", newHost::held, ledger.keySet()::equals);

      Await.until(
          "the schedule has made a full backup",
          () -> Export.list(archive).stream().anyMatch(export -> export.began().isAfter(started)));
      edit(server, 1);
      new Backup(server).awaitComplete();
      server.stop();
    }
    Path restored = directory.resolve("restored-" + age.toDays());
    PinfoldCommand.run("restore", "--from=" + location, "--set=data=" + restored, "--check")
        .orFail();
    try (ServerProcess server = ServerProcess.start("aged-restored", restored)) {
      assertEquals(ledger, exported(server));
    }
  }

  private static Map<String, String> exported(ServerProcess server) throws Exception {
    Map<String, String> names = new TreeMap<>();
    for (JsonNode pin : server.admin().get("/v1/export").expect(200).lines()) {
      names.put(pin.path("cid").asText(), pin.path("name").asText());
    }
    return names;
  }
}
