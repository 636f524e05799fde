package dev.pinfold.acceptance.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.datastax.oss.driver.api.core.CqlSession;
import com.mongodb.MongoWriteException;
import com.mongodb.client.MongoClient;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/// Opens the stores, backups and exports of each release, and compares them with the responses of
/// that release. [StoredTest] and [StoredKeyspaceTest] cover the first release.
@Tag("backups")
class FrozenReleaseTest {

  static final List<String> RELEASES = List.of("e2df7b64", "a89aa045", "9653f685");

  @TempDir Path directory;

  private final Orders orders = new Orders();

  @ParameterizedTest
  @FieldSource("RELEASES")
  void serve_embeddedStore_respondsAsTheReleaseDid(String release) throws Exception {
    Frozen frozen = Frozen.unpack(release, "embedded", directory);
    try (Served server = frozen.serve("data", orders.options())) {
      frozen.assertServed(server);
      assertDocuments(frozen);
      StoredUsage.check(server);
      GoingOn.check(server);
    }
    for (String database : List.of("data/pins", "data/documents")) {
      PinfoldCommand.run("db", "check", "--db=" + frozen.file(database)).orFail();
    }
  }

  /// A member of e2df7b64 has no shards. `StoredClusterTest` opens a shard node of that release.
  @ParameterizedTest
  @FieldSource("RELEASES")
  void serve_killedMember_respondsAsTheReleaseDid(String release) throws Exception {
    Frozen frozen = Frozen.unpack(release, "member", directory);
    boolean hasShards = Files.exists(frozen.file("documents.txt"));
    List<String> options = new ArrayList<>(Freezer.MEMBER);
    options.addAll(hasShards ? orders.options() : List.of());
    try (DatagramSocket _ = FixedPorts.claim();
        Served server = frozen.serve("data", options)) {
      frozen.assertServed(server);
      if (hasShards) {
        assertDocuments(frozen);
      }
      StoredUsage.check(server);
      GoingOn.check(server);
    }
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  @Tag("cassandra")
  void serve_keyspace_respondsAsTheReleaseDid(String release) throws Exception {
    Frozen frozen = Frozen.unpack(release, "keyspace", directory);
    String keyspace = "frozen_" + release;
    try (CqlSession session = SharedNode.session()) {
      Keyspace.restore(session, keyspace, frozen.lines("keyspace.cql"));
    }
    PinfoldCommand.run(OnCql.command(keyspace, "apply")).orFail();
    PinfoldCommand.run(OnCql.command(keyspace, "check")).orFail();
    try (Served server = frozen.serve("data", List.of(SharedNode.options(keyspace)))) {
      frozen.assertServed(server);
      GoingOn.check(server);
    }
  }

  /// The backup of e2df7b64 has no documents, and that release does not back up keyspaces.
  @ParameterizedTest
  @CsvSource({
    "e2df7b64, embedded, false",
    "a89aa045, embedded, true",
    "9653f685, embedded, true",
    "a89aa045, keyspace, false",
    "9653f685, keyspace, false"
  })
  void restore_backup_respondsAsTheReleaseDid(String release, String kind, boolean hasDocuments)
      throws Exception {
    Frozen frozen = Frozen.unpack(release, kind, directory);
    String target = "--set=data=" + frozen.file("restored");
    PinfoldCommand.run("restore", "--from=" + frozen.file("archive"), "--check", target).orFail();
    try (Served server = frozen.serve("restored", orders.options())) {
      frozen.assertServed(server);
      if (hasDocuments) {
        assertDocuments(frozen);
      }
    }
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  void restore_fullExport_respondsAsTheReleaseDid(String release) throws Exception {
    Frozen frozen = Frozen.unpack(release, "embedded", directory);
    String export = frozen.file("export-all.json").toString();
    PinfoldCommand.run("restore", "--data=" + frozen.file("restored"), export).orFail();
    try (Served server = frozen.serve("restored", List.of())) {
      frozen.assertServed(server);
    }
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  void import_export_isExportedAgain(String release) throws Exception {
    Frozen frozen = Frozen.unpack(release, "embedded", directory);
    try (Served server = frozen.serve("imported", List.of())) {
      String export = frozen.file("export.json").toString();
      PinfoldCommand.run("import", export, "--admin=" + server.address("admin")).orFail();
      StoredTest.assertExports(frozen.lines("export.json"), server);
    }
  }

  @Test
  void contentBackup_hostIsLost_restoresEveryByte() throws Exception {
    Frozen frozen = Frozen.unpack("9653f685", "content", directory);
    List<String> cids = frozen.lines("cids.txt");
    try (IpfsHost host = IpfsHost.start("frozen-content-host");
        ServerProcess server =
            ServerProcess.start(
                "frozen-content",
                frozen.file("data"),
                "--set=heartbeat=1s",
                "--set=backup.content.to=" + frozen.file("cars"))) {
      host.join(server);
      Await.until("the new host has every pin", host::held, Set.copyOf(cids)::equals);
      for (int i = 0; i < cids.size(); i++) {
        byte[] content = host.daemon().pipe(new byte[0], "cat", "--offline", cids.get(i));
        assertEquals(Freezer.FILES.get(i), new String(content, UTF_8));
      }
    }
  }

  private void assertDocuments(Frozen frozen) throws Exception {
    assertEquals(frozen.lines("documents.txt"), orders.read());
    try (MongoClient client = orders.connect()) {
      assertThrows(MongoWriteException.class, () -> Orders.of(client).insertOne(Orders.order(33)));
      Orders.of(client).insertOne(Orders.order(4));
    }
  }
}
