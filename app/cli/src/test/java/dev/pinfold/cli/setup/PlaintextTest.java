package dev.pinfold.cli.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.tls.PemContext;
import dev.pinfold.cli.CommandRun;
import dev.pinfold.node.Server;
import dev.pinfold.node.config.NodeConfig;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Credentials cross no network without TLS, also with the configurations that 1.0.0 generated.
class PlaintextTest {

  private static final List<String> APIS = List.of("cluster", "pinning", "admin");

  @TempDir Path directory;

  private CommandRun run(String... arguments) {
    return CommandRun.in(Map.of("XDG_CONFIG_HOME", file("home")), arguments);
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }

  private Path configuration() {
    return directory.resolve("a/pinfold.yaml");
  }

  private void init() {
    CommandRun init = run("init", "localhost", "--config", configuration().toString());
    assertEquals(0, init.code(), init.err());
  }

  /// Replaces the generated configuration with a file that 1.0.0 wrote, and keeps only the secrets
  /// that 1.0.0 also generated.
  private void useReleased(String name) throws IOException {
    try (InputStream in = getClass().getResourceAsStream("1.0.0-" + name + ".yaml")) {
      Files.write(configuration(), Objects.requireNonNull(in).readAllBytes());
    }
    String released =
        "pinfold.yaml|profiles.yaml|users.yaml|cluster.credentials|(admin|join).token"
            + "|(authority|server).(pem|key)|ca.crt|tls.(crt|key)";
    try (Stream<Path> files = Files.list(directory.resolve("a"))) {
      for (Path file : files.toList()) {
        if (!String.valueOf(file.getFileName()).matches(released)) {
          Files.delete(file);
        }
      }
    }
  }

  private Server start(Map<String, String> more) {
    Map<String, String> keys = new HashMap<>(more);
    APIS.forEach(api -> keys.put(api + ".listen", "0.0.0.0:0"));
    keys.put("log.level", "error");
    return Server.start(NodeConfig.read(configuration(), Map.of(), keys), 0);
  }

  private int status(String scheme, URI listener, String path, String... headers) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(scheme + "://127.0.0.1:" + listener.getPort() + path));
    if (headers.length > 0) {
      request.headers(headers);
    }
    try (HttpClient client =
        HttpClient.newBuilder()
            .sslContext(PemContext.of(null, null, directory.resolve("a/authority.pem")))
            .build()) {
      return client.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
    }
  }

  private String bearer(String name) throws IOException {
    return "Bearer " + Files.readString(directory.resolve(name)).strip();
  }

  private void assertNeedsTls(Server server) throws Exception {
    for (URI api : List.of(server.clusterUri(), server.pinningUri(), server.adminUri())) {
      assertEquals(2, status("https", api, "/health/live") / 100);
      assertThrows(IOException.class, () -> status("http", api, "/health/live"));
    }
  }

  /// Runs a command at the admin API with the admin token.
  private CommandRun admin(Server server, String... command) {
    Stream<String> connection =
        Stream.of(
            "--admin=https://127.0.0.1:" + server.adminUri().getPort(),
            "--token-file=" + file("a/admin.token"),
            "--ca=" + file("a/authority.pem"));
    CommandRun run = run(Stream.concat(Stream.of(command), connection).toArray(String[]::new));
    assertEquals(0, run.code(), run.err());
    return run;
  }

  private void assertForwardedMetricsNeedAnOperatorsToken(Server server) throws Exception {
    admin(server, "wait");
    admin(
        server, "token", "create", "--right=read", "--label=metrics", "--to=" + file("read.token"));
    admin(server, "token", "create", "cluster", "--to=" + file("owner.token"));
    URI admin = server.adminUri();
    assertEquals(200, status("https", admin, "/metrics"));
    assertEquals(401, status("https", admin, "/metrics", "Via", "1.1 proxy"));
    assertEquals(401, status("https", admin, "/metrics", "Authorization", "Bearer wrong"));
    assertEquals(403, status("https", admin, "/metrics", "Authorization", bearer("owner.token")));
    assertEquals(
        200,
        status(
            "https", admin, "/metrics", "Via", "1.1 proxy", "Authorization", bearer("read.token")));
  }

  @Test
  void serve_releasedInitWithoutTls_stopsAndNamesTheKeys() throws Exception {
    init();
    useReleased("init");

    CommandRun refused = run("serve", "--config", configuration().toString());

    assertEquals(3, refused.code(), refused.err());
    for (String api : APIS) {
      assertTrue(refused.err().contains(api + ".tls.certificate-file"), refused.err());
      assertTrue(refused.err().contains(api + ".plaintext: true"), refused.err());
    }
    assertFalse(Files.exists(directory.resolve("a/data")));
  }

  @Test
  void init_repeatedForAReleasedServer_enablesTlsAndKeepsTheToken() throws Exception {
    init();
    String token = bearer("a/admin.token");
    for (String name : List.of("authority.pem", "authority.key", "server.pem", "server.key")) {
      Files.delete(directory.resolve("a").resolve(name));
    }
    Files.delete(configuration());

    init();

    try (Server server = start(Map.of())) {
      assertNeedsTls(server);
      assertEquals(200, status("https", server.adminUri(), "/v1/owners", "Authorization", token));
    }
  }

  @Test
  void serve_releasedInitWithTls_startsSafely() throws Exception {
    init();
    useReleased("init-tls");

    try (Server server = start(Map.of())) {
      assertNeedsTls(server);
      assertForwardedMetricsNeedAnOperatorsToken(server);
    }
  }

  @Test
  void serve_releasedClusterInit_startsSafely() throws Exception {
    assertEquals(0, run("cluster", "init", "--to", file(""), "a=127.0.0.1").code());
    useReleased("cluster-init");
    String members;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      members = "a=127.0.0.1:" + free.getLocalPort();
    }

    try (Server server =
        start(
            Map.of(
                "replicated.members", members,
                "gateway.listen", "0.0.0.0:0",
                "mongodb.listen", "0.0.0.0:0"))) {
      assertNeedsTls(server);
      assertForwardedMetricsNeedAnOperatorsToken(server);
    }
  }

  /// The address 0.0.0.0 reaches the test's own server, but is not known to be this machine's.
  @Test
  void clients_serverWithThePlaintextKeys_sendCredentialsOnlyOnRequest() throws Exception {
    init();
    useReleased("init");
    for (String api : APIS) {
      Files.writeString(configuration(), api + ".plaintext: true\n", StandardOpenOption.APPEND);
    }
    String token = "--token-file=" + file("a/admin.token");
    String password = "--credentials-file=" + file("a/cluster.credentials");

    try (Server server = start(Map.of())) {
      String admin = "--server=0.0.0.0:" + server.adminUri().getPort();
      String host = "--host=http://0.0.0.0:" + server.clusterUri().getPort();
      String local = "--server=127.0.0.1:" + server.adminUri().getPort();
      String ipfs = "--ipfs=/unix" + file("absent.sock");
      for (CommandRun refused :
          List.of(
              run("owner", "ls", admin, token),
              run("pin", "ls", host, password),
              run(
                  "import",
                  host.replace("--host", "--from"),
                  password.replace("--credentials", "--basic-auth"),
                  "--state=" + file("state"),
                  local,
                  token),
              run("agent", admin, ipfs, token),
              run("agent", admin, ipfs, token.replace("--token", "--join-token")))) {
        assertTrue(refused.err().contains("pinfold: plaintext_credentials: "), refused.err());
        assertTrue(refused.err().contains("--plaintext"), refused.err());
      }
      assertEquals(0, run("wait", admin).code());
      assertEquals(0, run("owner", "ls", local, token).code());
      assertEquals(0, run("owner", "ls", admin, token, "--plaintext").code());
      assertEquals(0, run("--force-http", "pin", "ls", host, password).code());
      assertEquals(
          0,
          CommandRun.in(Map.of("PINFOLD_PLAINTEXT", "true"), "owner", "ls", admin, token).code());
    }
  }
}
