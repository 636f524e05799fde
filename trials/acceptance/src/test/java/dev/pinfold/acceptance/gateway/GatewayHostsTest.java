package dev.pinfold.acceptance.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.content.kubo.ProbeBlock;
import dev.pinfold.model.Cid;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The acceptance of reported addresses, reports of damage, and delegated routing.
@Tag("daemons")
class GatewayHostsTest {
  @TempDir static Path directory;
  private static ServedDaemon served;
  private static ServerProcess server;

  @BeforeAll
  static void start() throws Exception {
    served =
        ServedDaemon.start(
            "gateway-hosts",
            directory,
            Ports.free(),
            "gateway.routing=true",
            "gateway.mode=open",
            "heartbeat=5m",
            // One heartbeat comes through a proxy, without credentials.
            "open-to-network=true",
            "denylist.files=" + Files.writeString(directory.resolve("local.deny"), ""));
    server = served.server();
  }

  @AfterAll
  static void stop() throws IOException {
    served.close();
  }

  private static Http.Answer put(Http api, String path, String json) throws Exception {
    return api.with("Content-Type", "application/json").send("PUT", path, json.replace('\'', '"'));
  }

  private static void heartbeat(Http api, String peer, String gateway) throws Exception {
    heartbeat(api, peer, peer, gateway);
  }

  private static void heartbeat(Http api, String peer, String daemon, String gateway)
      throws Exception {
    put(
            api,
            "/v1/peers/" + peer,
            "{'session':'s','confirmation':{},'ipfs':{'up':true,'peer_id':'"
                + daemon
                + "'}"
                + gateway
                + "}")
        .expect(200);
  }

  private static String listening(int port) {
    return ",'gateway':{'listen':['/ip4/127.0.0.1/tcp/" + port + "']}";
  }

  private static void assertState(String peer, String state, String reason) throws Exception {
    JsonNode entry = ServedDaemon.awaitState(server, peer, state);
    assertTrue(entry.path("reason").asText().contains(reason), entry::toString);
  }

  private static List<String> protocols(String cidAndQuery) throws Exception {
    return served
        .gateway()
        .get("/routing/v1/providers/" + cidAndQuery)
        .expect(200)
        .json()
        .path("Providers")
        .valueStream()
        .map(record -> record.at("/Protocols/0").asText())
        .toList();
  }

  @Test
  void addressBehindProxyIsNotContactedUntilApprovedAndThenOnlyProbed() throws Exception {
    Set<String> requests = ConcurrentHashMap.newKeySet();
    HttpServer other =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    other.createContext(
        "/",
        exchange -> {
          try (exchange) {
            requests.add(exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(200, -1);
          }
        });
    other.start();
    try {
      int port = other.getAddress().getPort();
      heartbeat(server.admin().with("X-Forwarded-For", "127.0.0.1"), "proxied", listening(port));
      assertState("proxied", "no_address", "proxy");
      served.gateway().get("/ipfs/" + Cids.of("absent")).expect(404);
      assertEquals(Set.of(), requests);

      put(server.admin(), "/v1/peers/proxied/gateway", "{'url':'http://127.0.0.1:" + port + "'}")
          .expect(204);
      assertState("proxied", "failing", "without the probe block");
      served.gateway().get("/ipfs/" + Cids.of("absent")).expect(404);
      assertEquals(Set.of("/ipfs/" + ProbeBlock.of("proxied", "proxied").cid()), requests);
    } finally {
      server.admin().delete("/v1/peers/proxied");
      other.stop(0);
    }
  }

  @Test
  void gatewayOfAnotherDaemonOrOfPinfoldIsNotAccepted() throws Exception {
    heartbeat(server.admin(), "neighbor", listening(served.kubo().gateway().getPort()));
    assertState("neighbor", "failing", "another daemon");
    served.kubo().pipe(ProbeBlock.of("loop", "loop").bytes(), "block", "put");
    heartbeat(server.admin(), "loop", listening(served.gateway().base().getPort()));
    assertState("loop", "failing", "508");
    // A restarted agent keeps its address until it has read the daemon's settings.
    heartbeat(server.admin(), "loop", ",'gateway':{}");
    assertState("loop", "failing", "508");

    assertTrue(server.admin().get("/v1/alerts").body().contains("peer_gateway_unusable"));
    Programs.Ended doctor =
        PinfoldCommand.run(
            "doctor",
            "--data",
            server.data().toString(),
            "--admin-listen",
            server.admin().base().getAuthority(),
            "--cluster-listen",
            server.cluster().base().getAuthority(),
            "--pinning-listen",
            server.pinning().base().getAuthority(),
            "--set",
            "gateway.listen=" + served.gateway().base().getAuthority());
    assertTrue(doctor.output().contains("another daemon"), doctor::toString);
  }

  /// All these agents connect over loopback, as they would through a tunnel.
  @Test
  void addressIsAcceptedOnlyForThePeerWhoseAgentControlsTheDaemon() throws Exception {
    String taken = listening(served.kubo().gateway().getPort());
    heartbeat(server.admin(), "second", served.kubo().id(), taken);
    assertState("second", "needs_approval", "the daemon of another peer");
    server.admin().delete("/v1/peers/second");

    try (IpfsHost host = IpfsHost.startWithGateway("named")) {
      host.join(server, "--peer=named");
      assertState("named", "ready", "");
      host.agent().close();
      server.admin().delete("/v1/peers/named");

      // The daemon now belongs to no peer, and has the probe blocks of both releases.
      host.daemon().pipe(ProbeBlock.of(host.id(), host.id()).bytes(), "block", "put");
      String older = listening(host.daemon().gateway().getPort());
      heartbeat(
          server.admin(), "claimant", host.id(), older.replace("]", "],'probe_names_peer':true"));
      assertState("claimant", "failing", "another daemon");
      heartbeat(server.admin(), "claimant", host.id(), older);
      assertState("claimant", "needs_approval", "upgrade the agent");

      put(server.admin(), "/v1/peers/claimant/gateway", "{'url':'" + host.daemon().gateway() + "'}")
          .expect(204);
      assertState("claimant", "ready", "");
    } finally {
      server.admin().delete("/v1/peers/claimant");
    }
  }

  @Test
  void approvalMakesADaemonWithoutAReportedAddressUsableUntilItIsDisabled() throws Exception {
    try (Kubo kubo = Kubo.startWithGateway()) {
      String first = "/ipfs/" + kubo.add("first".getBytes(UTF_8), "--raw-leaves") + "?format=raw";
      String second = "/ipfs/" + kubo.add("second".getBytes(UTF_8), "--raw-leaves") + "?format=raw";
      heartbeat(server.admin(), "older", "");
      assertState("older", "no_address", "set Addresses.Gateway");
      served.gateway().get(first).expect(404);
      for (String url :
          List.of(
              "",
              kubo.gateway().getAuthority(),
              kubo.gateway() + "/ipfs",
              kubo.gateway() + "00",
              "http://u:p@" + kubo.gateway().getAuthority())) {
        put(server.admin(), "/v1/peers/older/gateway", "{'url':'" + url + "'}").expect(400);
      }

      Programs.Ended approved =
          PinfoldCommand.run(
                  "peer",
                  "gateway",
                  "older",
                  "--approve",
                  kubo.gateway() + "/",
                  "--admin",
                  server.admin().base().toString())
              .orFail();
      assertTrue(approved.output().contains(kubo.gateway().toString()), approved::toString);
      assertState("older", "ready", "");
      assertEquals("first", served.gateway().get(first).expect(200).body());

      put(server.admin(), "/v1/peers/older/gateway", "{'disabled':true}").expect(204);
      assertState("older", "disabled", "");
      served.gateway().get(second).expect(404);
    }
  }

  @ParameterizedTest
  @CsvSource({"corrupt, root", "missing, root", "corrupt, inner"})
  void failedReadShowsInThePinsHealth(String damage, String requested) throws Exception {
    byte[] content = (damage + requested).getBytes(UTF_8);
    String root = served.publish(damage + requested, content);
    String inner = served.kubo().add(content, "--only-hash");
    Path file = served.kubo().blockFile(inner);
    if (damage.equals("missing")) {
      Files.delete(file);
    } else {
      byte[] block = Files.readAllBytes(file);
      block[block.length / 2] ^= 1;
      Files.write(file, block);
    }

    String path = "/ipfs/" + (requested.equals("root") ? root + "/file" : inner);
    Await.until(
        "the pin is unavailable",
        () -> {
          assertNotEquals(200, served.gateway().get(path).status());
          return server.admin().get("/v1/pins/" + root).expect(200).json();
        },
        pin -> pin.path("health").asText().equals("unavailable"));
  }

  @Test
  void routingNamesHoldersAndOmitsRestrictedAndDeniedContent() throws Exception {
    String root = served.publish("alice", "routed".getBytes(UTF_8));
    String inner = served.kubo().add("routed".getBytes(UTF_8), "--only-hash");
    String asRaw = Cid.v1(Cid.RAW, Cid.parse(root).multihash()).toString();
    List<String> both = List.of("transport-ipfs-gateway-http", "transport-bitswap");
    for (String cid : List.of(root, asRaw, inner)) {
      assertEquals(both, protocols(cid));
    }
    assertEquals(both.subList(0, 1), protocols(root + "?filter-addrs=HTTP%2Cwebrtc"));
    assertEquals(both.subList(1, 2), protocols(root + "?filter-addrs=!http"));
    assertEquals(
        both.subList(1, 2), protocols(root + "?filter-protocols=unknown,transport-bitswap"));
    assertEquals(List.of(), protocols(Cids.of("absent")));
    JsonNode holder =
        served.gateway().get("/routing/v1/providers/" + root).json().at("/Providers/1");
    assertEquals(
        served.kubo().swarmAddress(),
        holder.at("/Addrs/0").asText() + "/p2p/" + holder.path("ID").asText());
    String proxied =
        served
            .gateway()
            .with("X-Forwarded-Proto", "https")
            .get("/routing/v1/providers/" + root)
            .body();
    assertTrue(proxied.contains("/https"), proxied);

    served.restrict("alice");
    Files.writeString(directory.resolve("local.deny"), "/ipfs/" + inner + "\n");
    for (String cid : List.of(root, asRaw, inner)) {
      Await.until(cid + " is omitted", () -> protocols(cid), List::isEmpty);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "GET, providers/nonsense, 422",
    "GET, other, 400",
    "GET, ipns/name, 501",
    "PUT, providers, 501",
    "OPTIONS, providers/bafkqaaa, 204"
  })
  void routingAnswersOtherRequestsAsSpecified(String method, String path, int status)
      throws Exception {
    assertEquals(
        "*",
        served
            .gateway()
            .send(method, "/routing/v1/" + path, "")
            .expect(status)
            .header("Access-Control-Allow-Origin"));
  }
}
