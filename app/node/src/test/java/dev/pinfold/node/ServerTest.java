package dev.pinfold.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpServer;
import dev.pinfold.base.Problem;
import dev.pinfold.base.TemporaryFiles;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.RequestRef;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.pins.service.Tokens;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerTest {

  @TempDir Path directory;

  private static int status(URI uri, String authorization) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpRequest request =
          HttpRequest.newBuilder(uri).header("Authorization", authorization).build();
      return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }
  }

  private NodeConfig config(String yaml) throws IOException {
    Path file = Files.writeString(directory.resolve("pinfold.yaml"), yaml);
    return NodeConfig.read(file, Map.of(), Map.of());
  }

  @Test
  void asksForCredentialsThatAreWrittenWithDots() throws Exception {
    Files.writeString(directory.resolve("token"), "a-token");
    NodeConfig config =
        config(
            """
            data: data
            cluster.listen: 127.0.0.1:0
            cluster.credentials: {alice: secret}
            pinning.enabled: false
            admin: {listen: "127.0.0.1:0"}
            admin.token-file: token
            log.access: access.log
            """);
    try (Server server = Server.start(config, 0)) {
      URI pins = server.clusterUri().resolve("/pins?name=private");
      assertEquals(401, status(pins, "Basic bm9ib2R5OnNlY3JldA=="));
      assertEquals(204, status(pins, "Basic YWxpY2U6c2VjcmV0"));
      assertEquals(401, status(server.adminUri().resolve("/v1/owners"), "Bearer other"));
      assertEquals(200, status(server.adminUri().resolve("/v1/owners"), "Bearer a-token"));
    }
    List<String> lines = Files.readAllLines(directory.resolve("access.log"));
    assertEquals(4, lines.size(), lines::toString);
    // A request is logged after its response, so the next request can be logged first.
    assertTrue(
        lines.stream()
            .anyMatch(line -> line.matches("\\S+ cluster \\S+ alice \"GET /pins\" 204 .*")),
        lines::toString);
    assertTrue(
        lines.stream().anyMatch(line -> line.contains(" operator \"GET /v1/owners\" 200 ")),
        lines::toString);
    assertTrue(lines.stream().noneMatch(line -> line.contains("private")), lines::toString);
  }

  @Test
  void start_temporaryFiles_areUnderDataAndOnlyStaleOnesAreRemoved() throws Exception {
    Path temporary = directory.resolve("data/tmp");
    Path stale = Files.createDirectories(temporary.resolve("pinfold-temp-0-report"));
    Files.createFile(stale.resolve("rows"));
    Path foreign = Files.createFile(temporary.resolve("notes"));
    NodeConfig config =
        config(
            "{data: data, cluster.enabled: false, pinning.enabled: false, admin.listen: '127.0.0.1:0'}");

    try (Server _ = Server.start(config, 0)) {
      assertTrue(Files.notExists(stale));
      Path own = TemporaryFiles.createFile("test");
      assertEquals(temporary, own.getParent());
      TemporaryFiles.removeStale(temporary);
      assertTrue(Files.exists(own) && Files.exists(foreign));
    }
    assertEquals(Path.of(System.getProperty("java.io.tmpdir")), TemporaryFiles.directory());
  }

  @Test
  void aThreadThatEndsByAnErrorIsAReasonToStartAgain() throws Exception {
    NodeConfig config =
        config(
            """
            data: data
            cluster.enabled: false
            pinning.enabled: false
            admin.listen: 127.0.0.1:0
            """);
    try (Server server = Server.start(config, 0)) {
      URI ready = server.adminUri().resolve("/health/ready");
      assertEquals(200, status(ready, "Bearer x"));
      assertNull(server.failure());
      Thread lost =
          new Thread(
              () -> {
                throw new OutOfMemoryError("as if");
              },
              "some work");
      lost.start();
      lost.join();
      Problem failure = server.failure();
      assertNotNull(failure);
      assertEquals("background_work_ended", failure.code());
      assertEquals("some work", failure.details().get("thread"));
      assertEquals(503, status(ready, "Bearer x"));
    }
  }

  private static HttpResponse<String> ask(URI uri, String method, String... headers)
      throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(
          HttpRequest.newBuilder(uri)
              .method(method, HttpRequest.BodyPublishers.noBody())
              .headers(headers)
              .build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }

  /// Returns the headers of a session, names and values.
  private static String[] signIn(URI session, String token) throws Exception {
    HttpResponse<String> begun =
        ask(session, "POST", "Authorization", "Bearer " + token, "Origin", "https://localhost");
    String[] cookie = begun.headers().firstValue("Set-Cookie").orElseThrow().split("; ", 2);
    assertEquals("Max-Age=43200; HttpOnly; SameSite=Strict; Secure", cookie[1]);
    return new String[] {
      "Cookie",
      "other=1; " + cookie[0],
      "Session-Key",
      new JsonMapper().readTree(begun.body()).path("key").asText()
    };
  }

  @Test
  void aSessionNeedsBothHalvesAndEndsWithItsToken() throws Exception {
    Files.writeString(directory.resolve("token"), "a-token");
    String yaml =
        """
        data: data
        cluster.enabled: false
        pinning.listen: 127.0.0.1:0
        pinning.owner-api: false
        admin: {listen: "127.0.0.1:0", token-file: token, url: "https://localhost/pinfold/"}
        """;
    try (Server server = Server.start(config(yaml), 0)) {
      URI session = server.adminUri().resolve("/v1/session");
      String[] first = signIn(session, "a-token");
      String[] second = signIn(session, "a-token");
      assertEquals(200, ask(session, "GET", first).statusCode());
      assertEquals(401, ask(session, "GET", first[0], first[1]).statusCode());
      assertEquals(401, ask(session, "GET", first[2], first[3]).statusCode());
      assertEquals(400, ask(session, "POST", first).statusCode());
      assertEquals(204, ask(session, "DELETE", first).statusCode());
      assertEquals(401, ask(session, "GET", first).statusCode());
      assertEquals(200, ask(session, "GET", second).statusCode());
      Files.writeString(directory.resolve("token"), "another-token");
      server.take(config(yaml));
      assertEquals(401, ask(session, "GET", second).statusCode());

      Tokens.Issued issued =
          server.owners().tokens().issue(server.owners().ensure("alice").name(), "", null, null);
      String[] hers = signIn(session, issued.text());
      assertEquals(403, ask(session.resolve("owners"), "GET", hers).statusCode());
      server.owners().tokens().revoke(issued.token().id());
      assertEquals(401, ask(session, "GET", hers).statusCode());

      assertTrue(
          ask(server.pinningUri(), "GET", "Accept", "text/html")
              .body()
              .contains("href=\"https://localhost/pinfold/\""));
      assertTrue(
          ask(server.adminUri(), "GET", "Accept", "text/html").body().contains("console/app.js"));
      assertTrue(
          ask(server.adminUri(), "GET", "Accept", "*/*").body().startsWith("Pinfold's admin API"));
    }
  }

  /// An IPFS daemon that answers everything with the credentials that it was given.
  private static HttpServer daemon() throws IOException {
    HttpServer daemon =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    daemon.createContext(
        "/",
        exchange -> {
          String given = exchange.getRequestHeaders().getFirst("Authorization");
          byte[] body = ("{\"ID\":\"" + given + "\"}").getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    daemon.start();
    return daemon;
  }

  private static HttpResponse<String> post(URI uri, String... headers) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.noBody());
      if (headers.length > 0) {
        request.headers(headers);
      }
      return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'',                            key,    200, Basic YWxpY2U6c2VjcmV0, cluster",
    "cluster.credentials: {alice: secret}, '', 401, null,                alice",
    "cluster.credentials: {alice: secret}, key, 401, Basic YWxpY2U6c2VjcmV0, alice",
  })
  void theProxyAsksForTheCredentialsOfTheCluster(
      String credentials, String key, int without, String passed, String owner) throws Exception {
    Files.writeString(directory.resolve("key"), "bearer:of-the-server");
    HttpServer ipfs = daemon();
    NodeConfig config =
        config(
            """
            data: data
            cluster.listen: 127.0.0.1:0
            pinning.enabled: false
            admin.listen: 127.0.0.1:0
            ipfs-proxy: {enabled: true, listen: "127.0.0.1:0"}
            ipfs.add-api: http://127.0.0.1:%d
            %s
            %s
            """
                .formatted(
                    ipfs.getAddress().getPort(),
                    key.isEmpty() ? "" : "ipfs.add-authorization-file: " + key,
                    credentials));
    try (Server server = Server.start(config, 0)) {
      URI api = Objects.requireNonNull(server.proxyUri()).resolve("/api/v0/");
      String[] alice = {"Authorization", "Basic YWxpY2U6c2VjcmV0"};
      assertEquals(without, post(api.resolve("id")).statusCode());
      // The server's own credentials are for nobody else.
      assertEquals("{\"ID\":\"" + passed + "\"}", post(api.resolve("id"), alice).body());
      String cid = "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";
      assertEquals(200, post(api.resolve("pin/add?arg=" + cid), alice).statusCode());
      Pin pin = Objects.requireNonNull(server.services().store().pin(Cid.parse(cid)));
      assertEquals(
          List.of(server.owners().require(owner).number()),
          pin.requests().stream().map(RequestRef::owner).toList());
    } finally {
      ipfs.stop(0);
    }
  }
}
