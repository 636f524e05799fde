package dev.pinfold.acceptance.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.acceptance.fixtures.AgentProcess;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.acceptance.gateway.WireClient.Protocol;
import dev.pinfold.base.tls.Authority;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Ports;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;

/// A server whose gateway reads from real daemons, optionally behind nginx with the shipped
/// configuration. The daemons do not verify blocks, and only the second has `NoFetch`.
final class OracleFleet implements AutoCloseable {
  private static final JsonMapper JSON = new JsonMapper();

  final List<Kubo> daemons = new ArrayList<>();

  /// Clients for each HTTP version that the gateway's listener supports.
  final List<WireClient> direct = new ArrayList<>();

  /// Clients for each HTTP version through nginx, if it runs.
  final List<WireClient> proxied = new ArrayList<>();

  private final Deque<AutoCloseable> started = new ArrayDeque<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Path denylist;
  private final ServerProcess server;

  /// @param nginx whether nginx terminates TLS; otherwise the gateway does
  OracleFleet(String name, Path directory, int holders, boolean nginx) throws Exception {
    Authority authority = Authority.make(Instant.now());
    Authority.Pair pair = authority.vouch(List.of("127.0.0.1"), Instant.now());
    Path certificate = Files.writeString(directory.resolve("gateway.crt"), pair.certificate());
    Path key = Files.writeString(directory.resolve("gateway.key"), pair.key());
    Path trusted = Files.writeString(directory.resolve("ca.crt"), authority.pair().certificate());
    SSLContext tls = PemContext.of(null, null, trusted);
    denylist = Files.writeString(directory.resolve("local.deny"), "");
    int port = Ports.free();
    try {
      for (int i = 0; i < holders; i++) {
        daemons.add(own(i == 0 ? Kubo.startWithFetchingGateway() : Kubo.startWithGateway()));
      }
      List<String> options =
          new ArrayList<>(
              List.of(
                  "--ipfs=" + daemons.getFirst().api(),
                  "--set=heartbeat=2s",
                  "--set=replication.min=" + holders,
                  "--set=replication.max=" + holders,
                  "--set=denylist.files=" + denylist,
                  "--set=gateway.listen=127.0.0.1:" + port,
                  "--set=gateway.domains=" + DrawnRequest.DOMAIN));
      if (!nginx) {
        options.add("--set=gateway.tls.certificate-file=" + certificate);
        options.add("--set=gateway.tls.key-file=" + key);
      }
      server =
          own(ServerProcess.start(name, directory.resolve("data"), options.toArray(String[]::new)));
      for (Kubo daemon : daemons.subList(1, holders)) {
        own(AgentProcess.start(name + "-agent", server.admin().base(), daemon.api()));
      }
      for (Protocol protocol : Protocol.values()) {
        if (!nginx || protocol != Protocol.HTTP_2) {
          direct.add(own(new WireClient(protocol, port, nginx ? null : tls)));
        }
      }
      if (nginx) {
        startNginx(directory, port, tls);
      }
      for (Kubo daemon : daemons) {
        awaitReady(daemon);
      }
    } catch (Exception | AssertionError e) {
      close();
      throw e;
    }
  }

  private <T extends AutoCloseable> T own(T resource) {
    started.push(resource);
    return resource;
  }

  /// Changes only addresses and paths, and adds a port without TLS for HTTP/1.
  private void startNginx(Path directory, int gatewayPort, SSLContext tls) throws IOException {
    int plain = Ports.free();
    String configuration =
        Files.readString(Folders.repository().resolve("etc/nginx-gateway.conf"))
            .replace("8081", "" + gatewayPort)
            .replace("listen 443", "listen 127.0.0.1:" + plain + "; listen 127.0.0.1:PORT")
            .replace("/var/lib/nginx/", "")
            .replace("/etc/nginx", directory.toString());
    SystemProcess nginx = own(Systems.nginx(configuration));
    for (Protocol protocol : Protocol.values()) {
      boolean secure = protocol == Protocol.HTTP_2;
      proxied.add(
          own(new WireClient(protocol, secure ? nginx.port() : plain, secure ? tls : null)));
    }
  }

  void awaitReady(Kubo daemon) throws Exception {
    ServedDaemon.awaitState(server, daemon.id(), "ready");
  }

  /// Creates an owner and returns its token.
  String newOwner(String name) throws Exception {
    return server.newOwner(name);
  }

  /// Calls the admin API below `/v1/owners/`.
  JsonNode callOwner(String method, String path, Map<String, String> body) throws Exception {
    var answer =
        server
            .admin()
            .with("Content-Type", "application/json")
            .send(
                method, "/v1/owners/" + path, body.isEmpty() ? "" : JSON.writeValueAsString(body));
    assertEquals(2, answer.status() / 100, answer::toString);
    return answer.json();
  }

  /// Stores a DAG on all daemons, and pins it under the name `web`. Returns the request's ID.
  String pin(String token, Dag root) throws Exception {
    byte[] form =
        Dag.join(
            "--car-boundary\r\nContent-Disposition: form-data; name=\"file\"\r\n\r\n"
                .getBytes(UTF_8),
            root.car(),
            "\r\n--car-boundary--\r\n".getBytes(UTF_8));
    for (Kubo daemon : daemons) {
      HttpRequest request =
          HttpRequest.newBuilder(daemon.api().resolve("/api/v0/dag/import?pin-roots=false"))
              .header("Content-Type", "multipart/form-data; boundary=car-boundary")
              .POST(HttpRequest.BodyPublishers.ofByteArray(form))
              .build();
      HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
      assertEquals(200, response.statusCode(), response.body());
    }
    String pin = JSON.writeValueAsString(Map.of("cid", root.cid(), "name", "web"));
    // A restarted daemon becomes a candidate with its agent's next heartbeat.
    return Await.until(
            "all peers are available",
            () -> server.pinning(token).post("/pins", pin),
            answer -> answer.status() != 503)
        .expect(202)
        .json()
        .path("requestid")
        .asText();
  }

  void awaitReplicas(Dag root) throws Exception {
    for (Kubo daemon : daemons) {
      Pinset.of(server).awaitStatus(daemon.id(), root.cid(), "pinned");
    }
  }

  void unpin(String token, String requestId) throws Exception {
    server.pinning(token).delete("/pins/" + requestId).expect(202);
  }

  void deny(List<String> rules) throws IOException {
    Path next = denylist.resolveSibling("next.deny");
    Files.writeString(next, String.join("\n", rules) + "\n# end\n");
    Files.move(next, denylist, StandardCopyOption.ATOMIC_MOVE);
  }

  /// Returns the file of a block in a daemon's repository.
  static Path blockFile(Kubo daemon, Dag block) {
    String shard = block.key.substring(block.key.length() - 3, block.key.length() - 1);
    return daemon.repository().resolve("blocks/" + shard + "/" + block.key + ".data");
  }

  @Override
  public void close() throws IOException {
    http.shutdownNow();
    try {
      for (AutoCloseable resource : started) {
        resource.close();
      }
    } catch (Exception e) {
      throw new IOException(e);
    }
  }
}
