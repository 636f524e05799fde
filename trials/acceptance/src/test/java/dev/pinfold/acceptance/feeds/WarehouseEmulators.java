package dev.pinfold.acceptance.feeds;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpServer;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The emulators of BigQuery and Snowflake, with keys and a mock of Google's token service.
public final class WarehouseEmulators implements Closeable {
  private static final JsonMapper JSON = new JsonMapper();

  private final Set<String> accounts = ConcurrentHashMap.newKeySet();
  private final Path directory;
  private final String key;
  private final HttpServer tokens;
  private final SystemProcess bigQuery;
  private final SystemProcess snowflake;

  /// @param directory receives the keys and the configuration file
  public WarehouseEmulators(Path directory) throws IOException, NoSuchAlgorithmException {
    this.directory = directory;
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2_048);
    this.key =
        "-----BEGIN PRIVATE KEY-----\n"
            + Base64.getMimeEncoder(64, new byte[] {'\n'})
                .encodeToString(generator.generateKeyPair().getPrivate().getEncoded())
            + "\n-----END PRIVATE KEY-----\n";
    this.bigQuery = Systems.bigQuery(false);
    this.snowflake = Systems.snowflake(false);
    this.tokens = tokenService();
  }

  /// Writes a configuration file with the BigQuery feeds `keyed` and `ambient`, and the Snowflake
  /// feed `snow`. The server must run with [#environment].
  public Path configuration() throws IOException {
    String yaml =
        """
        feeds:
          keyed: {to: bigquery, url: 'bigquery://p/keyed?endpoint=%1$s', secret-file: %2$s, heartbeat: 2s}
          ambient: {to: bigquery, url: 'bigquery://p/ambient?endpoint=%1$s', default-credentials: true, heartbeat: 2s}
          snow: {to: snowflake, url: '%3$s', user: pinfold, secret-file: %4$s, heartbeat: 2s}
        """
            .formatted(
                bigQuery.url("http", ""),
                serviceAccount("keyed"),
                snowflake.url("snowflake", "/pins/feeds?ssl=off&account=test"),
                Files.writeString(directory.resolve("snowflake.p8"), key));
    return Files.writeString(directory.resolve("pinfold.yaml"), yaml);
  }

  /// Returns the variables that keep both vendors' libraries away from cloud metadata addresses,
  /// and allow the emulator's local stages.
  public List<String> environment() throws IOException {
    return List.of(
        "GOOGLE_APPLICATION_CREDENTIALS=" + serviceAccount("ambient"),
        "NO_GCE_CHECK=true",
        "GCE_METADATA_HOST=127.0.0.1:" + tokens.getAddress().getPort(),
        "SNOWFLAKE_DISABLE_PLATFORM_DETECTION=true",
        "SNOWFLAKE_ENABLE_LOCAL_FS_STAGE=true");
  }

  /// Returns the directory in which the Snowflake emulator expects its clients' uploads.
  public Path snowflakeStages() {
    return snowflake.data().getParent();
  }

  /// Returns the service accounts that have requested a token.
  public Set<String> accounts() {
    return Set.copyOf(accounts);
  }

  /// Returns a part of the private key, which must not appear in logs.
  String keyLine() {
    return key.lines().skip(1).findFirst().orElseThrow();
  }

  @Override
  public void close() throws IOException {
    try (bigQuery;
        snowflake) {
      tokens.stop(0);
    }
  }

  private Path serviceAccount(String name) throws IOException {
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
  private HttpServer tokenService() throws IOException {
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
