package dev.pinfold.acceptance.shards;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.Bank;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.backup.Archive;
import dev.pinfold.backup.DocumentBackup;
import dev.pinfold.backup.LogicalRestoration;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Restoration;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.base.Disk;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.shards.Cluster;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.Ports;
import dev.pinfold.systems.Scale;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The continuous backup of sharded documents, while clients transfer money, shards split and
/// merge, and the archive's writer is killed.
@Tag("shards")
@Tag("soak")
class ClusterRestoreTest {

  private static final String RESTORE_IF_EMPTY = "--set=backup.restore-if-empty=true";

  @TempDir Path directory;

  private final Map<Integer, Integer> firstPorts = new HashMap<>();
  private final List<AutoCloseable> open = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  private String address(int node, int offset) {
    return "127.0.0.1:" + (firstPorts.computeIfAbsent(node, _ -> Ports.range(100)) + offset);
  }

  private String list(int... nodes) {
    return IntStream.of(nodes)
        .mapToObj(node -> "\"n" + node + "=" + address(node, 0) + "\"")
        .collect(Collectors.joining(", ", "[", "]"));
  }

  private String config(int node) {
    return "--config=" + directory.resolve("n" + node + ".yaml");
  }

  private void configure(int node, String more) throws IOException {
    Path key = Files.writeString(Files.createTempFile(directory, "key", ""), "7a".repeat(32));
    Files.writeString(
        directory.resolve("n" + node + ".yaml"),
        """
        data: n%d
        mongodb: {enabled: true, listen: "%s"}
        backup: {to: archive, key-file: %s, every: 500ms, lease: 8s, verify-every: 0s}
        %s
        """
            .formatted(node, address(node, 99), key, more));
  }

  private void member(int node, String shards, int... all) throws IOException {
    configure(
        node,
        """
        store: replicated
        replicated: {name: n%d, members: %s, election-timeout: 3s}
        shards: {election-timeout: 3s, %s}
        """
            .formatted(node, list(all), shards));
  }

  private ServerProcess serve(int node, String... options) throws Exception {
    ServerProcess server =
        ServerProcess.start(
            "restore-n" + node,
            directory.resolve("n" + node),
            Stream.concat(Stream.of(config(node)), Stream.of(options)).toArray(String[]::new));
    open.add(server);
    return server;
  }

  private static void awaitReady(ServerProcess server) throws Exception {
    Await.until("it is ready", () -> server.admin().get("/health/ready").status() == 200);
  }

  private MongoClient driver(String credentials, int... nodes) {
    MongoClient client =
        MongoClients.create(
            IntStream.of(nodes)
                .mapToObj(node -> address(node, 99))
                .collect(Collectors.joining(",", "mongodb://" + credentials, "")));
    open.add(client);
    return client;
  }

  private static void awaitShards(ServerProcess server, int count) throws Exception {
    Await.until(
        "there are " + count + " settled shards",
        () -> server.admin().get("/v1/shards").json().path("shards"),
        shards ->
            shards.size() == count + 1
                && shards
                    .valueStream()
                    .allMatch(one -> one.path("state").asText().equals("ready")));
  }

  private Archive archive() {
    return new Archive(
        new DirectoryTarget(directory.resolve("archive")),
        HexFormat.of().parseHex("7a".repeat(32)));
  }

  /// Restores a time into a directory, and checks it against the clients' record.
  private int assertRestores(Bank.Moment moment) throws IOException {
    Path into = Files.createTempDirectory(directory, "restored");
    try (Archive root = archive()) {
      new LogicalRestoration(
              new Restoration(root.within("sharded-documents")), (_, id, _) -> id, null)
          .run(Moment.at(moment.time()), into, _ -> {});
    }
    int transfers = Bank.assertRestored(moment, into);
    Disk.deleteTree(into);
    return transfers;
  }

  @Test
  void everyRestorePointOfAChangingClusterIsExact() throws Exception {
    List<ServerProcess> servers = new ArrayList<>();
    for (int node = 0; node < 3; node++) {
      member(node, "initial: 2, balance: false, pause: 0s", 0, 1, 2);
      servers.add(serve(node));
    }
    for (ServerProcess server : servers) {
      awaitReady(server);
    }
    int leader = leader(servers.getFirst());
    ServerProcess survivor = servers.get((leader + 1) % 3);
    Backup backup = new Backup(survivor);
    awaitShards(survivor, 2);
    Cluster cluster = Cluster.connect(List.of(address((leader + 1) % 3, 0)), null);
    open.add(cluster);
    MongoClient client = driver("", 0, 1, 2);
    Bank bank = new Bank(client);
    open.add(bank);
    survivor.newOwner("early");

    List<Bank.Moment> moments = new ArrayList<>();
    moments.add(bank.moment(backup::awaitDocuments));
    cluster.split(1, null);
    moments.add(bank.moment(backup::awaitDocuments));
    awaitShards(survivor, 3);
    moments.add(bank.moment(backup::awaitDocuments));
    cluster.merge(3, 1);
    servers.get(leader).kill();
    moments.add(bank.moment(backup::awaitDocuments));
    survivor.newOwner("late");
    servers.get(leader).restart();
    awaitShards(survivor, 2);
    bank.moment(backup::awaitDocuments);
    bank.stop();
    client
        .getDatabase("admin")
        .runCommand(Document.parse("{createUser: 'ann', pwd: 'secret', roles: ['root']}"));
    Bank.Moment last = bank.moment(backup::awaitDocuments);
    moments.add(last);
    backup.awaitComplete();
    assertTrue(backup.run("verify").orFail().output().contains("checked and compared"));
    for (ServerProcess server : servers) {
      new Backup(server).loseMachine();
    }

    String windows = PinfoldCommand.run("backup", "ls", config(0)).orFail().output();
    assertEquals(1, windows.lines().filter(line -> line.contains("documents")).count(), windows);
    for (Bank.Moment moment : moments) {
      assertRestores(moment);
    }
    // Between those moments, the clients' record gives only an order.
    Bank.Moment first = moments.getFirst();
    int steps = Scale.of(10, 20);
    Duration interval = Duration.between(first.time(), last.time()).dividedBy(steps);
    List<Integer> transfers = new ArrayList<>();
    for (int i = 1; i < steps; i++) {
      transfers.add(
          assertRestores(
              new Bank.Moment(
                  first.time().plus(interval.multipliedBy(i)), first.least(), last.most())));
    }
    assertEquals(transfers.stream().sorted().toList(), transfers);
    assertTrue(Set.copyOf(transfers).size() > 3, transfers::toString);

    restoreToAnotherShape(moments.get(2), last);
  }

  private void restoreToAnotherShape(Bank.Moment moment, Bank.Moment last) throws Exception {
    member(3, "initial: 4, copies: 1, balance: false", 3);
    String at = "--at=" + moment.time();
    PinfoldCommand.run("restore", config(3), at).orFail();
    ServerProcess server = serve(3);
    awaitReady(server);
    server.admin().get("/v1/owners/early").expect(200);
    server.admin().get("/v1/owners/late").expect(404);
    Backup backup = new Backup(server);
    awaitShards(server, 4);
    PinfoldCommand.run("cluster", "restore", config(3), at).orFail();
    awaitReady(server);
    Bank.assertRestored(moment, driver("", 3));
    backup.awaitDocuments();
    backup.run("verify").orFail();
    server.kill();

    // The abandoned history can still be restored, also for a single server.
    configure(4, "");
    PinfoldCommand.run("restore", config(4), "--at=" + last.time()).orFail();
    serve(4);
    Bank.assertRestored(last, driver("ann:secret@", 4));
    assertEquals(
        13,
        assertThrows(MongoException.class, () -> Bank.assertRestored(last, driver("", 4)))
            .getCode());
  }

  @Test
  void restore_leaderFailsAndAllDisksAreLostAgain_finishesWithoutACommand() throws Exception {
    member(3, "initial: 1, copies: 1", 3);
    ServerProcess lost = serve(3);
    awaitReady(lost);
    awaitShards(lost, 1);
    Backup backup = new Backup(lost);
    Bank bank = new Bank(driver("", 3));
    open.add(bank);
    lost.newOwner("early");
    backup.awaitComplete();
    Bank.Moment moment = bank.moment(backup::awaitDocuments);
    lost.newOwner("late");
    bank.moment(backup::awaitDocuments);
    bank.stop();
    lost.stop();

    for (int node = 0; node < 3; node++) {
      member(node, "initial: 1", 0, 1, 2);
    }
    String at = "--at=" + moment.time();
    PinfoldCommand.run("restore", config(1), at).orFail();
    // Without the chunks of the base backup, each attempt fails after it has created the
    // collections.
    Path chunks = directory.resolve("archive/sharded-documents/chunks");
    Path hidden = Files.move(chunks, directory.resolve("hidden"));
    List<ServerProcess> servers = serveUntilRestoreFails();
    Await.until(
        "the pins are archived on a new timeline",
        () -> {
          try (Archive root = archive()) {
            return root.timeline().stretches().size() > 1
                && !alerts(servers.getFirst()).contains("restored_copy");
          }
        });
    for (ServerProcess server : servers) {
      new Backup(server).loseMachine();
    }

    List<ServerProcess> empty = serveUntilRestoreFails();
    int leader = leader(empty.getFirst());
    int next = (leader + 1) % 3;
    empty.get(leader).kill();
    Files.move(hidden, chunks);
    ServerProcess survivor = empty.get(next);
    new Backup(survivor).awaitDocuments();
    Bank.assertRestored(moment, driver("", next));
    survivor.admin().get("/v1/owners/early").expect(200);
    survivor.admin().get("/v1/owners/late").expect(404);
    String repeated = PinfoldCommand.run("cluster", "restore", config(next)).orFail().output();
    assertTrue(repeated.contains("nothing was changed"), repeated);

    new Backup(empty.get(leader)).loseMachine();
    ServerProcess replaced = serve(leader, RESTORE_IF_EMPTY);
    awaitReady(replaced);
    assertFalse(replaced.log().contains("restoring from"), replaced.log());
  }

  private List<ServerProcess> serveUntilRestoreFails() throws Exception {
    List<ServerProcess> servers = new ArrayList<>();
    for (int node = 0; node < 3; node++) {
      servers.add(serve(node, RESTORE_IF_EMPTY));
    }
    for (ServerProcess server : servers) {
      awaitReady(server);
    }
    awaitShards(servers.getFirst(), 1);
    Await.until("the restore has failed", () -> alerts(servers.getFirst()).contains("not_started"));
    assertRejectsDocuments(0);
    return servers;
  }

  private static List<String> alerts(ServerProcess server) throws Exception {
    return server.admin().get("/v1/alerts").json().findValuesAsText("name");
  }

  private static int leader(ServerProcess server) throws Exception {
    return Integer.parseInt(
        server.admin().get("/v1/cluster").json().path("leader").asText().substring(1));
  }

  private void assertRejectsDocuments(int node) {
    try (Cluster cluster = Cluster.connect(List.of(address(node, 0)), null)) {
      assertEquals(
          "restore_unfinished",
          assertThrows(ProblemException.class, cluster.database()::collections).problem().code());
    }
  }

  /// Without a replicated pin store, every node runs the backup.
  private List<ServerProcess> serveThreeArchivers() throws Exception {
    List<ServerProcess> servers = new ArrayList<>();
    for (int node = 0; node < 3; node++) {
      configure(
          node,
          "store: embedded\nshards: {name: n%d, nodes: %s, initial: 2, election-timeout: 3s}"
              .formatted(node, list(0, 1, 2)));
      servers.add(serve(node));
    }
    for (ServerProcess server : servers) {
      awaitReady(server);
    }
    return servers;
  }

  @Test
  void standby_idleClusterLosesItsWriter_takesOverAtTheNextChange() throws Exception {
    List<ServerProcess> servers = serveThreeArchivers();
    ServerProcess writer = awaitWriter(servers);
    Path leases = directory.resolve("archive/sharded-documents/lease");
    Poll.every(100, Duration.ofMinutes(3))
        .until(
            "no standby forces a renewal of the lease",
            () -> {
              FileTime before = Files.getLastModifiedTime(leases);
              Thread.sleep(Duration.ofSeconds(12));
              return before.equals(Files.getLastModifiedTime(leases));
            });

    int survivor = (servers.indexOf(writer) + 1) % servers.size();
    servers.remove(writer);
    writer.kill();
    Bank bank = new Bank(driver("", survivor));
    open.add(bank);

    Backup next = new Backup(awaitWriter(servers));
    bank.stop();
    assertRestores(bank.moment(next::awaitDocuments));
  }

  @Test
  void anotherNodeTakesOverTheArchive() throws Exception {
    List<ServerProcess> servers = serveThreeArchivers();
    Bank bank = new Bank(driver("", 0, 1, 2));
    open.add(bank);
    ServerProcess writer = awaitWriter(servers);
    Bank.Moment before = bank.moment(new Backup(writer)::awaitDocuments);
    servers.remove(writer);
    for (ServerProcess standby : servers) {
      Await.until(
          "a standby has no alert",
          () -> new Backup(standby).documents(),
          status -> status.path("alerts").isEmpty() && !status.has("base"));
    }
    writer.kill();
    Backup next = new Backup(awaitWriter(servers));
    bank.moment(next::awaitDocuments);
    bank.stop();
    assertTrue(assertRestores(before) < assertRestores(bank.moment(next::awaitDocuments)));
  }

  @Test
  void anEmptyClusterDoesNotHideTheFullBackupsOfALostOne() throws Exception {
    try (Database lost = Database.open(directory.resolve("lost"));
        Archive archive = archive()) {
      lost.collection("shop.old").put("one", "{}".getBytes(UTF_8));
      new DocumentBackup(_ -> {}).save(lost, archive, Clock.systemUTC());
    }
    Backup backup = new Backup(serveAlone(0));
    backup.awaitAlert("archiving", "--take-over");
    String restored = PinfoldCommand.run("cluster", "restore", config(0)).orFail().output();
    assertTrue(restored.contains("1 documents restored from backup"), restored);
    PinfoldCommand.run("cluster", "backup", config(0), "--take-over").orFail();
    driver("", 0).getDatabase("shop").getCollection("new").insertOne(new Document());
    backup.awaitDocuments();
    backup.loseMachine();

    configureAlone(1);
    PinfoldCommand.run("restore", config(1), "--only=pins").orFail();
    ServerProcess empty = serveAlone(1);
    assertTrue(alerts(empty).contains("documents_not_restored"));
    assertRejectsDocuments(1);
    PinfoldCommand.run("cluster", "restore", config(1)).orFail();
    for (String collection : List.of("old", "new")) {
      assertEquals(
          1, driver("", 1).getDatabase("shop").getCollection(collection).estimatedDocumentCount());
    }
  }

  private void configureAlone(int node) throws IOException {
    configure(
        node, "shards: {name: n%d, nodes: %s, initial: 1, copies: 1}".formatted(node, list(node)));
  }

  private ServerProcess serveAlone(int node) throws Exception {
    configureAlone(node);
    ServerProcess server = serve(node);
    awaitReady(server);
    return server;
  }

  private static ServerProcess awaitWriter(List<ServerProcess> servers) throws Exception {
    return Await.until(
        "a node writes the archive",
        () -> {
          for (ServerProcess server : servers) {
            if (new Backup(server).documents().has("base")) {
              return server;
            }
          }
          return null;
        },
        Objects::nonNull);
  }
}
