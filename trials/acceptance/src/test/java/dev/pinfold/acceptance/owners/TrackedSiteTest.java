package dev.pinfold.acceptance.owners;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Ports;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tracks a site whose DNSLink record points to an IPNS name, on real Kubo. Whenever the test
/// waits, it collects the holder's garbage and reads the current version through the gateway.
@Tag("daemons")
class TrackedSiteTest {

  @TempDir Path directory;

  private final Map<String, Map<String, String>> filesByCid = new HashMap<>();
  private final List<String> served = new ArrayList<>();
  private final URI gateway = URI.create("http://127.0.0.1:" + Ports.free());
  private ServerProcess server;
  private Kubo holder;
  private String token;
  private String path;

  @Test
  void trackedSite_withChangesFaultsAndARestart_servesOnlyCompleteVersions() throws Exception {
    try (NameServers network = new NameServers();
        Kubo publisher = Kubo.start();
        IpfsHost host = IpfsHost.startWithGateway("tracked-site")) {
      holder = host.daemon();
      network.serve(publisher);
      try (ServerProcess started =
          ServerProcess.start(
              "tracked-site",
              directory.resolve("data"),
              "--set=heartbeat=1s",
              "--set=ipfs.add-api=" + publisher.api(),
              "--set=tracking.interval-min=1s",
              "--set=tracking.timeout=5s",
              "--set=gateway.cache-size=0",
              "--set=gateway.listen=" + gateway.getAuthority())) {
        server = started;
        host.join(server);
        track(network, publisher);
      }
    }
  }

  private void track(NameServers network, Kubo publisher) throws Exception {
    token = server.newOwner("alice");
    Http alice = server.pinning(token);
    assertEquals(
        200,
        server
            .admin()
            .send("PATCH", "/v1/owners/alice/gateway", "{\"access\":\"restricted\"}")
            .status());
    String key = publisher.run("key", "gen", "site");
    network.links.put("site.example", "/ipns/" + key);
    List<String> versions = new ArrayList<>(List.of(publish(publisher, 0)));
    byte[] firstRecord = network.records.get(key);
    holder.connect(publisher);
    String id =
        pinfold(
            "pin", "add", "--track", "--owner=alice", "--interval=1s", "-o=name", "Site.Example");
    path = "/v1/tracked-names/" + id;
    Await.until("the gateway has a holder", () -> read(versions.getFirst(), "a").status() == 200);
    readUntil("the first version", () -> served.equals(versions));
    checkRights(alice);

    // The holder cannot fetch the second version, so the gateway serves the retained root.
    holder.run("swarm", "filters", "add", "/ip4/127.0.0.0/ipcidr/8");
    holder.run("swarm", "disconnect", "/p2p/" + publisher.id());
    versions.add(publish(publisher, 1));
    readUntil("a pending version", () -> name().at("/current/request_id").isNull());
    readCurrent();
    assertEquals(versions.getLast(), name().at("/pending/cid").asText());
    assertEquals(401, Http.at(gateway).get("/ipfs/" + versions.getFirst() + "/a").status());
    holder.run("swarm", "filters", "rm", "/ip4/127.0.0.0/ipcidr/8");
    publisher.connect(holder);
    readUntil("the second version", () -> served.equals(versions));
    versions.add(publish(publisher, 2));
    readUntil("the third version", () -> served.equals(versions));

    server.kill();
    network.stale.put(key, firstRecord);
    server.restart();
    Await.until("the gateway has a holder", () -> read(versions.getLast(), "a").status() == 200);
    readUntil("a stale record", () -> error().equals("stale_name_record"));
    network.failing = true;
    pinfold("track", "refresh", id);
    readUntil("a failed resolution", () -> error().equals("name_unresolved"));
    assertTrue(pinfold("track", "show", id).contains("could not be resolved"));
    network.failing = false;

    network.stale.clear();
    versions.add(publish(publisher, 3));
    assertEquals(202, alice.post(path + "/refresh").status());
    readUntil("the fourth version", () -> served.equals(versions));
    readUntil("one pin", () -> holder.pins().equals(List.of(versions.getLast())));
    readCurrent();
    assertFalse(holder.hasBlock(versions.getFirst()));
    assertTrue(pinfold("track", "ls", "alice").contains("/ipns/site.example"));
    pinfold("track", "set", id, "--keep=2");
    assertEquals(2, name().path("keep").asInt());

    pinfold("track", "stop", id, "--unpin");
    Await.until("no pin", () -> holder.pins().isEmpty());
  }

  private void checkRights(Http alice) throws Exception {
    Http bob = server.pinning(server.newOwner("bob"));
    String all = "/v1/tracked-names";
    assertEquals(0, bob.get(all).json().path("tracked_names").size());
    assertEquals(1, alice.get(all).json().path("tracked_names").size());
    assertEquals(403, bob.get(all + "?owner=alice").status());
    assertEquals(403, bob.post(all, "{\"owner\":\"alice\",\"path\":\"b.example\"}").status());
    assertEquals(404, bob.get(path).status());
    assertEquals(404, bob.delete(path + "?unpin=true").status());
    assertEquals(404, bob.post(path + "/refresh").status());
    assertEquals(404, bob.send("PATCH", path, "{\"keep\":2}").status());
    assertEquals(409, alice.post(all, "{\"path\":\"ipns://site.example./\"}").status());
    for (String pin : Set.of("\"replication_min\":3", "\"priority\":\"critical\"")) {
      assertEquals(403, alice.send("PATCH", path, "{\"pin\":{" + pin + "}}").status());
    }
    for (String field :
        Set.of("\"keep\":0", "\"interval\":\"0s\"", "\"pin\":{\"expire_in\":\"1h\"}")) {
      assertEquals(400, alice.send("PATCH", path, "{" + field + "}").status());
    }
    assertEquals(200, alice.send("PATCH", path, "{\"pin\":" + name().path("pin") + "}").status());
  }

  /// Publishes a path inside a directory, and returns the CID at that path.
  private String publish(Kubo publisher, int version) throws Exception {
    Map<String, String> files =
        Map.of("a", "page " + version, "b", "shared ".repeat(60_000), "c", "asset " + version);
    Path site = Files.createDirectories(directory.resolve("v" + version).resolve("public"));
    for (Map.Entry<String, String> file : files.entrySet()) {
      Files.writeString(site.resolve(file.getKey()), file.getValue());
    }
    String root = "/ipfs/" + publisher.run("add", "-rQ", site.getParent().toString()) + "/public";
    String cid = publisher.run("resolve", root).substring("/ipfs/".length());
    filesByCid.put(cid, files);
    publisher.run("name", "publish", "--key=site", "--allow-delegated", root);
    return cid;
  }

  private String pinfold(String... arguments) throws Exception {
    return PinfoldCommand.run(
            Stream.concat(Stream.of(arguments), Stream.of("--admin=" + server.admin().base()))
                .toArray(String[]::new))
        .orFail()
        .output()
        .strip();
  }

  private JsonNode name() throws Exception {
    return server.pinning(token).get(path).json();
  }

  private String error() throws Exception {
    return name().at("/last_error/code").asText();
  }

  private Http.Answer read(String cid, String file) throws Exception {
    return Http.at(gateway).withToken(token).get("/ipfs/" + cid + "/" + file);
  }

  private void readUntil(String what, Callable<Boolean> condition) throws Exception {
    Await.until(
        what,
        () -> {
          readCurrent();
          return condition.call() ? "reached" : name().toString();
        },
        "reached"::equals);
  }

  /// A read may fail only if its version was superseded while it ran.
  private void readCurrent() throws Exception {
    String cid = name().at("/current/cid").asText();
    if (cid.isEmpty()) {
      assertEquals(List.of(), served, "the name has lost its current version");
      return;
    }
    assertEquals(200, Http.at(holder.api()).post("/api/v0/repo/gc").status());
    for (Map.Entry<String, String> file : filesByCid.get(cid).entrySet()) {
      Http.Answer answer = read(cid, file.getKey());
      assertTrue(
          answer.body().equals(file.getValue()) || !name().at("/current/cid").asText().equals(cid),
          () -> answer.request() + ": " + answer.status());
    }
    if (served.isEmpty() || !served.getLast().equals(cid)) {
      served.add(cid);
    }
  }
}
