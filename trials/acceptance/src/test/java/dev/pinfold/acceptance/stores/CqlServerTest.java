package dev.pinfold.acceptance.stores;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.NodeScript;
import dev.pinfold.acceptance.fixtures.NpmProject;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.PinningCompliance;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.Samples;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.cassandra.Ring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A server whose pins are on a real Cassandra: one line of its configuration is another, and
/// nothing else is.
@Tag("scylladb")
class CqlServerTest {

  private static final JsonMapper JSON = new JsonMapper();

  @TempDir Path directory;

  @Tag("nodes")
  @Test
  void theClientsThatThereAreSeeNoDifference() throws Exception {
    NodeScript script = new NodeScript(NpmProject.ensure("clients"), "cluster-client.js");
    try (ServerProcess server =
        ServerProcess.start(
            "cql-clients", directory.resolve("data"), OnCql.options("clients", "--store", "cql"))) {
      script.run(server.cluster().base(), "-", 2);
      PinningCompliance.require(server);
    }
  }

  @Test
  void whatAClusterExportedIsImportedAndExportedEqual() throws Exception {
    List<Samples.Sample> samples = Samples.all();
    List<String> lines = new ArrayList<>();
    for (Samples.Sample sample : samples) {
      lines.add(
          JSON.writeValueAsString(
              Map.of("cid", sample.cid(), "name", sample.name(), "type", "pin")));
    }
    Path file = Files.write(directory.resolve("state.json"), lines);
    try (ServerProcess server =
        ServerProcess.start(
            "cql-import", directory.resolve("data"), OnCql.options("imports", "--store", "cql"))) {
      String admin = server.admin().base().toString();
      PinfoldCommand.run("import", "--admin", admin, file.toString()).expect(0);
      Programs.Ended exported = PinfoldCommand.run("export", "--admin", admin).expect(0);
      Map<String, String> found = new TreeMap<>();
      for (String line : exported.output().lines().toList()) {
        JsonNode pin = JSON.readTree(line);
        found.put(pin.path("cid").asText(), pin.path("name").asText());
      }
      Map<String, String> wanted = new TreeMap<>();
      samples.forEach(sample -> wanted.put(sample.cid(), sample.name()));
      assertEquals(wanted, found);
    }
  }

  @Tag("nodes")
  @Test
  void theSelfTestPassesAndTheStatusHasPartitionStatistics() throws Exception {
    String keyspace = "statistics_" + ProcessHandle.current().pid();
    List<String> selfTest = new ArrayList<>(List.of("cql", "selftest"));
    selfTest.addAll(OnCql.where(Ring.scratch(), keyspace));
    Programs.Ended tested = PinfoldCommand.run(selfTest.toArray(String[]::new)).expect(0);
    assertTrue(tested.output().contains("ok       consistency"), tested::toString);
    try (ServerProcess server =
        ServerProcess.start(
            "cql-statistics",
            directory.resolve("data"),
            OnCql.options(keyspace, "--store", "cql"))) {
      Pinset.of(server).pin(Cids.of("counted"));
      server.stop();
    }
    JsonNode status =
        JSON.readTree(
            PinfoldCommand.run(OnCql.command(keyspace, "status", "--json")).expect(0).output());
    assertEquals(keyspace, status.path("keyspace").asText());
    assertEquals(
        1,
        status
            .at("/statistics/ranges")
            .valueStream()
            .mapToLong(range -> range.path("pins").asLong())
            .sum());
    Programs.Ended text = PinfoldCommand.run(OnCql.command(keyspace, "status")).expect(0);
    assertTrue(text.output().contains("256, each with 0 to 1 pins"), text::toString);
  }

  @Tag("nodes")
  @Test
  void serversThatShareAKeyspaceAreOne() throws Exception {
    String[] shared = {"--store", "cql", "--set", "heartbeat=1s"};
    try (ServerProcess one =
            ServerProcess.start(
                "cql-one", directory.resolve("one"), OnCql.options(2, "shared", shared));
        ServerProcess two =
            ServerProcess.start(
                "cql-two", directory.resolve("two"), OnCql.options(0, "shared", shared))) {
      Pinset first = Pinset.of(one);
      Pinset second = Pinset.of(two);
      Await.until(
          "the second knows the peers of the first",
          () -> two.cluster().get("/peers").lines().size() == 2);
      List<String> cids = IntStream.range(0, 20).mapToObj(i -> Cids.of("shared " + i)).toList();
      for (int i = 0; i < cids.size(); i++) {
        (i % 2 == 0 ? first : second).pin(cids.get(i), "name", "pin " + i);
      }
      first.awaitSettled();
      assertEquals(Set.copyOf(cids), first.cids());
      assertEquals(Set.copyOf(cids), second.cids());
      // On a busy machine a peer may miss three heartbeats of a second.
      Await.until(
          "the second says that it is pinned",
          () -> status(two, cids.getFirst()),
          "pinned"::equals);
      first.unpin(cids.get(1));
      assertEquals(404, two.cluster().get("/allocations/" + cids.get(1)).status());

      String token = one.newOwner("shared-owner");
      String body = "{\"cid\":\"" + cids.getFirst() + "\"}";
      String id =
          two.pinning(token).post("/pins", body).expect(202).json().path("requestid").asText();
      assertEquals(
          id, one.pinning(token).get("/pins/" + id).expect(200).json().path("requestid").asText());
      two.kill();
      first.pin(Cids.of("one more"));
      two.restart();
      assertEquals(20, second.cids().size());
      String known =
          one.admin()
              .get("/v1/owners/shared-owner/tokens")
              .expect(200)
              .json()
              .at("/tokens/0/id")
              .asText();
      two.pinning(token).get("/pins").expect(200);
      one.admin().delete("/v1/tokens/" + known).expect(204);
      assertEquals(401, one.pinning(token).get("/pins").status());
      Await.until(
          "the second knows that the token was taken back",
          () -> two.pinning(token).get("/pins").status() == 401);
    }
  }

  @Tag("nodes")
  @Test
  void aServerThatStoodStillTakesANewNumber() throws Exception {
    try (ServerProcess asleep =
            ServerProcess.start(
                "cql-asleep", directory.resolve("one"), OnCql.options("asleep", "--store", "cql"));
        ServerProcess awake =
            ServerProcess.start(
                "cql-awake",
                directory.resolve("two"),
                OnCql.options(0, "asleep", "--store", "cql"))) {
      // On ports that stay the same.
      asleep.stop();
      asleep.restart();
      Pinset.of(asleep).pin(Cids.of("before"));
      int starts = starts(asleep);
      asleep.pause();
      Await.until(
          "the other has taken over its number",
          () -> awake.log().contains("recovered dead writer"));
      asleep.resume();
      Await.until("it has started again", () -> starts(asleep) > starts);
      asleep.cluster().post("/pins/" + Cids.of("after")).expect(200);
      assertEquals(200, asleep.admin().get("/health/ready").status());
      assertEquals(2, Pinset.of(awake).cids().size());
    }
  }

  private static int starts(ServerProcess server) throws IOException {
    return server.log().split("node is ready", -1).length - 1;
  }

  private static String status(ServerProcess server, String cid) throws Exception {
    JsonNode peers = server.cluster().get("/pins/" + cid).expect(200).json().path("peer_map");
    return peers.elements().next().path("status").asText();
  }
}
