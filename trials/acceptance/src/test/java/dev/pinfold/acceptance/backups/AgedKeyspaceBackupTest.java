package dev.pinfold.acceptance.backups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.CqlSession;
import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.acceptance.released.Keyspace;
import dev.pinfold.acceptance.released.SharedNode;
import dev.pinfold.acceptance.released.Zips;
import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.cassandra.CommitLogSync;
import dev.pinfold.cassandra.Database;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cassandra.RingNode;
import dev.pinfold.cassandra.RingOptions;
import dev.pinfold.systems.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Release a89aa045 has renamed each pin five times. Four and eleven days later, this build must
/// still export, replicate, back up and restore it. The node's tombstone limit is lowered, so that
/// a few pins exceed it.
@Tag("backups")
@Tag("scylladb")
class AgedKeyspaceBackupTest {
  private static final int FILES = 30;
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
      Path frozen = Zips.unpack("a89aa045-edited-keyspace.zip", directory.resolve("frozen"));
      try (CqlSession session = SharedNode.session(ring)) {
        Keyspace.restore(session, "aged", Files.readAllLines(frozen.resolve("keyspace.cql")));
      }
      for (String line : Files.readAllLines(frozen.resolve("names.txt"))) {
        ledger.put(line.split(" ", 2)[0], line.split(" ", 2)[1]);
      }
      for (int i = 0; i < FILES; i++) {
        first.add(("file " + i).getBytes(UTF_8));
        second.add(("file " + i).getBytes(UTF_8));
      }
      PinfoldCommand.run(with(keyspace, "cql", "apply")).orFail();
      RingNode node = ring.node(0);
      node.limitTombstones(TOMBSTONES_MAX);

      checkAfter(Duration.ofDays(4), node, keyspace, first);
      if (Database.CASSANDRA.isSelected()) {
        assertTrue(node.log().contains("Scanned over"), "no read has reached the tombstone limit");
      }
      first.agent().kill();
      checkAfter(Duration.ofDays(11), node, keyspace, second);
    }
  }

  private static String[] with(List<String> options, String... first) {
    return Stream.concat(Stream.of(first), options.stream()).toArray(String[]::new);
  }

  /// Renames every pin, and removes one.
  private void edit(ServerProcess server) throws Exception {
    Pinset pins = Pinset.of(server);
    for (Map.Entry<String, String> pin : ledger.entrySet()) {
      pin.setValue(pin.getValue() + "+");
      pins.pin(pin.getKey(), "name", pin.getValue());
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
      edit(server);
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
