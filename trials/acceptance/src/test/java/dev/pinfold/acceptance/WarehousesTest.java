package dev.pinfold.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpServer;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A server with feeds to the emulators of BigQuery and Snowflake. It needs the driver directories
/// that the Maven profile `drivers` builds.
@Tag("feeds")
class WarehousesTest {
  private static final JsonMapper JSON = new JsonMapper();

  @TempDir Path directory;

  /// The service accounts that have requested a token.
  private final Set<String> accounts = ConcurrentHashMap.newKeySet();

  @Test
  void feedsStartWhenTheirDriversAreInstalled() throws Exception {
    HttpServer tokens = tokenService();
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2_048);
    String key =
        "-----BEGIN PRIVATE KEY-----\n"
            + Base64.getMimeEncoder(64, new byte[] {'\n'})
                .encodeToString(generator.generateKeyPair().getPrivate().getEncoded())
            + "\n-----END PRIVATE KEY-----\n";
    Path drivers = Files.createDirectory(directory.resolve("drivers"));
    try (SystemProcess bigQuery = Systems.bigQuery(false);
        SystemProcess snowflake = Systems.snowflake(false)) {
      String yaml =
          """
          feeds:
            keyed: {to: bigquery, url: 'bigquery://p/keyed?endpoint=%1$s', secret-file: %2$s, heartbeat: 2s}
            ambient: {to: bigquery, url: 'bigquery://p/ambient?endpoint=%1$s', default-credentials: true, heartbeat: 2s}
            snow: {to: snowflake, url: '%3$s', user: pinfold, secret-file: %4$s, heartbeat: 2s}
          """
              .formatted(
                  bigQuery.url("http", ""),
                  serviceAccount("keyed", key, tokens),
                  snowflake.url("snowflake", "/pins/feeds?ssl=off&account=test"),
                  Files.writeString(directory.resolve("snowflake.p8"), key));
      // These variables keep both vendors' libraries away from cloud metadata addresses.
      List<String> environment =
          List.of(
              "env",
              "JAVA_TOOL_OPTIONS=-Dpinfold.drivers=" + drivers,
              "GOOGLE_APPLICATION_CREDENTIALS=" + serviceAccount("ambient", key, tokens),
              "NO_GCE_CHECK=true",
              "GCE_METADATA_HOST=127.0.0.1:" + tokens.getAddress().getPort(),
              "SNOWFLAKE_DISABLE_PLATFORM_DETECTION=true");
      try (ServerProcess server =
          ServerProcess.start(
              "warehouses",
              directory.resolve("data"),
              environment,
              Collections.nCopies(3, "127.0.0.1:0"),
              List.of("--config=" + Files.writeString(directory.resolve("pinfold.yaml"), yaml)))) {
        for (int i = 0; i < 20; i++) {
          Pinset.of(server).pin(Cids.of("warehoused " + i));
        }
        for (String name : List.of("bigquery", "snowflake")) {
          Await.until(
              "an alert names the package",
              () -> server.admin().get("/v1/alerts").body().contains("pinfold-" + name));
          Files.createSymbolicLink(
              drivers.resolve(name), Path.of("../../feeds", name, "target/driver").toRealPath());
        }
        Await.until(
            "all feeds follow the changes",
            () -> server.admin().get("/v1/feeds").json().path("feeds"),
            feeds -> feeds.findValuesAsText("state").equals(Collections.nCopies(3, "following")));
        for (String feed : List.of("keyed", "snow")) {
          PinfoldCommand.run("feed", "check", feed, "--admin", server.admin().base().toString())
              .expect(0);
        }
        assertEquals(Set.of("keyed@p.example", "ambient@p.example"), accounts);
        assertFalse(server.log().contains(key.lines().skip(1).findFirst().orElseThrow()));
      }
    } finally {
      tokens.stop(0);
    }
  }

  private Path serviceAccount(String name, String key, HttpServer tokens) throws Exception {
    Map<String, String> fields =
        Map.of(
            "type",
            "service_account",
            "client_id",
            "1",
            "client_email",
            name + "@p.example",
            "private_key_id",
            "1",
            "private_key",
            key,
            "token_uri",
            "http://127.0.0.1:" + tokens.getAddress().getPort() + "/token");
    return Files.write(
        directory.resolve(name + ".json"),
        JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(fields));
  }

  /// Exchanges a signed assertion for an access token, as Google's OAuth service does.
  private HttpServer tokenService() throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/token",
        exchange -> {
          try (exchange) {
            String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            JsonNode claims =
                JSON.readTree(Base64.getUrlDecoder().decode(form.split("\\.", -1)[1]));
            accounts.add(claims.path("iss").asText());
            byte[] token = "{\"access_token\": \"t\", \"expires_in\": 3600}".getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, token.length);
            exchange.getResponseBody().write(token);
          }
        });
    server.start();
    return server;
  }
}
