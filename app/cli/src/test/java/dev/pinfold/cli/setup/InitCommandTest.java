package dev.pinfold.cli.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cli.CommandRun;
import dev.pinfold.node.Server;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InitCommandTest {

  @TempDir Path directory;

  private CommandRun run(String... arguments) {
    return CommandRun.in(
        Map.of("XDG_CONFIG_HOME", directory.resolve("home").toString()), arguments);
  }

  private static ServerSocket anyPort() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  private CommandRun init(String... more) throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of("init", "--config", directory.resolve("server/pinfold.yaml").toString()));
    // Free for the moment: the configuration has to name them. Held together, so that they differ.
    try (ServerSocket cluster = anyPort();
        ServerSocket pinning = anyPort();
        ServerSocket admin = anyPort()) {
      arguments.addAll(List.of("--cluster-listen", "127.0.0.1:" + cluster.getLocalPort()));
      arguments.addAll(List.of("--pinning-listen", "127.0.0.1:" + pinning.getLocalPort()));
      arguments.addAll(List.of("--admin-listen", "127.0.0.2:" + admin.getLocalPort()));
    }
    arguments.addAll(List.of(more));
    return run(arguments.toArray(String[]::new));
  }

  @Test
  void whatItWritesIsAServerThatTheCommandsKnow() throws Exception {
    CommandRun made = init("pins.example.org", "--set", "log.level=error");
    assertEquals(0, made.code(), made.err());
    made.out()
        .lines()
        .filter(line -> !line.startsWith("  "))
        .forEach(line -> assertTrue(line.length() <= 120, line));
    assertTrue(made.out().contains(" --server https://pins.example.org:"), made.out());
    Path configuration = directory.resolve("server/pinfold.yaml");
    try (Stream<Path> files = Files.list(directory.resolve("server"))) {
      for (Path file : files.toList()) {
        assertEquals(
            "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
      }
    }
    NodeConfig written = NodeConfig.read(configuration, Map.of(), Map.of());
    assertEquals(Duration.ofMinutes(30), written.service().reallocateAfter());
    assertEquals(80, written.allocation().gcWatermark());
    CommandRun early = run("wait", "--timeout", "0");
    assertEquals(5, early.code());
    assertTrue(early.err().contains("after 0 seconds: "), early.err());
    try (Server _ = Server.start(NodeConfig.read(configuration, Map.of(), Map.of()), 0)) {
      assertEquals(new CommandRun(0, "", ""), run("wait"));
      assertEquals(new CommandRun(0, "", ""), run("pin", "ls"));
      assertEquals("cluster\n", run("owner", "ls", "-o", "name").out());
      assertTrue(run("peer", "df", "--json").out().contains("\"watermark_percent\":80"));
      Path token = directory.resolve("agent.token");
      String[] create = {
        "token", "create", "--join", "--expire-in", "24h", "--to", token.toString()
      };
      assertEquals(0, run(create).code());
      assertTrue(Files.readString(token).matches("\\S{20,}\n"));
      assertEquals(
          "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(token)));
      assertTrue(run(create).err().startsWith("pinfold: file_exists: "));
    }
  }

  @Test
  void whatClientsHaveIsKept() throws Exception {
    assertEquals(0, init("--tls").code());
    Path folder = directory.resolve("server");
    String token = Files.readString(folder.resolve("admin.token"));
    String authority = Files.readString(folder.resolve("authority.pem"));
    CommandRun again = init();
    assertEquals(4, again.code());
    assertTrue(again.err().startsWith("pinfold: configuration_exists: "), again.err());
    Files.delete(folder.resolve("pinfold.yaml"));
    CommandRun more = init("10.0.0.5", "--tls", "--json");
    assertEquals(0, more.code(), more.err());
    assertTrue(more.out().contains("\"profile\":\"server\""), more.out());
    assertTrue(Files.readString(folder.resolve("pinfold.yaml")).contains("server-2.pem"));
    assertEquals(token, Files.readString(folder.resolve("admin.token")));
    assertEquals(authority, Files.readString(folder.resolve("authority.pem")));
  }

  @Test
  void whatCannotBeObeyedLeavesNoConfiguration() throws Exception {
    CommandRun wrong = init("--set", "replication.mni=2");
    assertEquals(3, wrong.code());
    assertTrue(wrong.err().contains("did you mean replication.min?"), wrong.err());
    assertFalse(Files.exists(directory.resolve("server/server.key")));
    assertEquals(0, init("--set", "replication.min=2", "--set", "replication.max=3").code());
    assertEquals(2, run("init", "not a name").code());
  }

  @Test
  void init_furtherListeners_getTlsUnlessTheyAreLocalOrPlaintext() throws Exception {
    CommandRun made =
        init(
            "--set=gateway.listen=0.0.0.0:0",
            "--set=pinning.plaintext=true",
            "--set=mongodb.enabled=true");

    assertEquals(0, made.code(), made.err());
    assertEquals(
        List.of("cluster", "admin", "gateway"),
        NodeConfig.read(directory.resolve("server/pinfold.yaml"), Map.of(), Map.of())
            .listeners()
            .stream()
            .filter(listener -> listener.tls() != null)
            .map(Endpoint::api)
            .toList());
  }

  @Test
  void theFileOfAPackageIsFilled() throws Exception {
    Path file = directory.resolve("server/pinfold.yaml");
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#cluster:\n#  listen: 127.0.0.1:9094\ndata: /var/lib/pinfold\n");
    CommandRun wrong = init("--set", "lease=long");
    assertEquals(3, wrong.code());
    assertTrue(Files.readString(file).endsWith("data: /var/lib/pinfold\n"));
    assertEquals(0, init().code());
    NodeConfig config = NodeConfig.read(file, Map.of(), Map.of());
    assertEquals(Path.of("/var/lib/pinfold"), config.data());
    assertTrue(Files.readString(file).startsWith("#cluster:"));
  }
}
