package dev.pinfold.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.tls.Authority;
import dev.pinfold.cli.CommandRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks how commands select and authenticate to a server that uses TLS with its own CA.
class ServerOptionsTest {

  private static final String TOKEN = "a-token-of-the-test";

  @TempDir static Path directory;

  private static RunningServer server;
  private static String cluster;
  private static String admin;

  @BeforeAll
  static void start() throws IOException {
    Authority authority = Authority.make(Instant.now());
    Authority.Pair pair = authority.vouch(List.of("127.0.0.1"), Instant.now());
    Map<String, String> keys = new HashMap<>();
    keys.put("cluster.credentials-file", write("users.yaml", "alice: wonderland"));
    keys.put("admin.token-file", write("admin.token", TOKEN));
    for (String api : new String[] {"cluster", "admin"}) {
      keys.put(api + ".tls.certificate-file", write("server.pem", pair.certificate()));
      keys.put(api + ".tls.key-file", write("server.key", pair.key()));
    }
    write("authority.pem", authority.pair().certificate());
    write("alice.credentials", "alice:wonderland");
    server = RunningServer.start(directory.resolve("data"), keys, 0);
    cluster = server.server().clusterUri().toString();
    admin = server.server().adminUri().toString();
    write(
        "profiles.yaml",
        """
        default:
          host: %s
          admin: %s
          credentials-file: alice.credentials
          token-file: admin.token
          ca: authority.pem
        other:
          host: %s
        """
            .formatted(cluster, admin, cluster));
  }

  @Test
  void clusterCommand_withOnlyAToken_doesNotUseTheProfilesCredentials() {
    CommandRun run =
        CommandRun.in(
            Map.of("PINFOLD_PROFILES", file("profiles.yaml")),
            "pin",
            "ls",
            "--token-file",
            file("admin.token"));

    assertEquals(2, run.code(), run::toString);
    assertTrue(run.err().contains("--credentials-file"), run::toString);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text).toString();
  }

  private static String file(String name) {
    return directory.resolve(name).toString();
  }

  private static CommandRun with(Map<String, String> variables, String... arguments) {
    Map<String, String> environment = new HashMap<>(Map.of("XDG_CONFIG_HOME", "/nowhere"));
    environment.putAll(variables);
    return CommandRun.in(environment, arguments);
  }

  private static void assertTold(String told, String next, CommandRun run) {
    assertTrue(run.code() > 1, run.toString());
    String[] lines = run.err().lines().toArray(String[]::new);
    assertEquals(2, lines.length, run.err());
    assertTrue(lines[0].contains(told), run.err());
    assertTrue(lines[1].contains(next), run.err());
  }

  @Test
  void optionsNameAnAuthorityAndCredentials() {
    Map<String, String> none = Map.of();
    CommandRun pins =
        with(
            none,
            "pin",
            "ls",
            "--host",
            cluster,
            "--ca",
            file("authority.pem"),
            "--credentials-file",
            file("alice.credentials"));
    assertEquals(new CommandRun(0, "", ""), pins);
    CommandRun owners =
        with(
            none,
            "owner",
            "ls",
            "-o",
            "name",
            "--admin",
            admin,
            "--ca",
            file("authority.pem"),
            "--token-file",
            file("admin.token"));
    assertEquals(0, owners.code(), owners.err());
    CommandRun unchecked =
        with(
            none,
            "--https",
            "--no-check-certificate",
            "--basic-auth",
            "alice:wonderland",
            "--host",
            cluster.replace("https://", ""),
            "pin",
            "ls");
    assertEquals(
        new CommandRun(0, "", "warning: the server's certificate is not verified\n"), unchecked);
  }

  @Test
  void soDoesTheEnvironment() {
    Map<String, String> environment =
        Map.of(
            "PINFOLD_HOST",
            cluster,
            "PINFOLD_ADMIN",
            admin,
            "PINFOLD_CA",
            file("authority.pem"),
            "PINFOLD_TOKEN_FILE",
            file("admin.token"),
            "CLUSTER_CREDENTIALS",
            "alice:wonderland");
    assertEquals(new CommandRun(0, "", ""), with(environment, "pin", "ls"));
    assertEquals(0, with(environment, "owner", "ls").code());
  }

  @Test
  void aProfileNamesAllOfItAtOnce() {
    Map<String, String> profiles = Map.of("PINFOLD_PROFILES", file("profiles.yaml"));
    assertEquals(new CommandRun(0, "", ""), with(profiles, "pin", "ls"));
    assertEquals(0, with(profiles, "owner", "ls").code());
    // The profile's credentials and CA must not be used for another server.
    assertTold(
        "not signed by a trusted CA", "--ca FILE", with(profiles, "pin", "ls", "--host", cluster));
    assertTold(
        "not signed by a trusted CA",
        "--ca FILE",
        with(profiles, "--profile", "other", "pin", "ls"));
    assertTold(
        "profile not found: othre",
        "did you mean other?",
        new CommandRun(3, "", with(profiles, "--profile", "othre", "pin", "ls").err()));
  }

  @Test
  void whatIsWrongIsSaidInWordsWithTheNextStep() throws IOException {
    Map<String, String> trusting = Map.of("PINFOLD_CA", file("authority.pem"));
    String plain = cluster.replace("https:", "http:");
    assertTold(
        "the server requires TLS",
        "--host " + cluster,
        with(trusting, "pin", "ls", "--host", plain));
    assertTold(
        "its certificate does not match the host name",
        "use a host name from the server's certificate",
        with(trusting, "pin", "ls", "--host", cluster.replace("127.0.0.1", "localhost")));
    assertTold(
        "unauthorized", "--credentials-file FILE", with(trusting, "pin", "ls", "--host", cluster));
    assertTold(
        "unauthorized", "--token-file FILE", with(trusting, "owner", "ls", "--admin", admin));
    assertTold(
        "is \"Pinfold\", not the IPFS Cluster API",
        "--host or PINFOLD_HOST",
        with(trusting, "pin", "ls", "--host", admin, "--basic-auth", "a:b"));
    int free;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      free = socket.getLocalPort();
    }
    assertTold(
        "connection refused", "pinfold serve", with(trusting, "pin", "ls", "--host", ":" + free));
    assertTold(
        "it uses plain HTTP, not TLS",
        "--host http://127.0.0.1",
        with(
            trusting,
            "pin",
            "ls",
            "--host",
            server.server().pinningUri().toString().replace("http:", "https:")));
    assertTold(
        "is \"Pinfold, Pinning Service API\"",
        "the default port is 9094",
        with(trusting, "pin", "ls", "--host", server.server().pinningUri().toString()));
  }
}
