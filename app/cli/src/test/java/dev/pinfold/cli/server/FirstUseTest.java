package dev.pinfold.cli.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cli.CommandRun;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that each startup error is reported once, with a hint that names real options.
class FirstUseTest {

  @TempDir Path directory;

  private Path write(String text, Charset encoding) throws IOException {
    return Files.writeString(directory.resolve("pinfold.yaml"), text, encoding);
  }

  /// Runs `pinfold serve` on free ports, expecting it to fail before it is ready.
  private CommandRun serve(String... more) {
    List<String> arguments = new ArrayList<>(List.of("serve", "--set", "log.level=error"));
    for (String api : new String[] {"cluster", "pinning", "admin"}) {
      if (!List.of(more).contains("--" + api + "-listen")) {
        arguments.addAll(List.of("--" + api + "-listen", "127.0.0.1:0"));
      }
    }
    arguments.addAll(List.of(more));
    return CommandRun.of(arguments.toArray(String[]::new));
  }

  @Test
  void mistakesOfAConfigurationAreListedOneALine() throws IOException {
    Path file = write("heartbeat: 10\nlog: debug\nretry: {first: 10 s}\n", StandardCharsets.UTF_8);
    CommandRun run = CommandRun.of("serve", "--config", file.toString());
    assertEquals(3, run.code());
    List<String> lines = run.err().lines().toList();
    assertEquals("pinfold: invalid_configuration: The configuration is invalid.", lines.getFirst());
    assertEquals(4, lines.size(), run.err());
    assertTrue(
        lines.contains(
            "  heartbeat: \"10\" is not a duration from 1s to 1h; allowed: 1s to 1h ("
                + file
                + ", line 1)"),
        run.err());
  }

  @Test
  void anotherEncodingIsNamed() throws IOException {
    Path file = write("# Köln\ndata: ./pins\n", StandardCharsets.ISO_8859_1);
    String told = file + " is not valid UTF-8 on line 1; save it as UTF-8";
    assertEquals(
        "pinfold: configuration_unreadable: The configuration file cannot be read. (reason "
            + told
            + ")\n",
        CommandRun.of("serve", "--config", file.toString()).err());
    assertTrue(
        CommandRun.of("doctor", "--config", file.toString()).out().contains(" " + told + "\n"));
  }

  @Test
  void adviceNamesOptionsThatAreThere() throws IOException {
    Path data = directory.resolve("data");
    String inUse = "only one process can open a database at a time: stop the other process";
    try (Database _ = Database.open(data.resolve("pins"), DatabaseOptions.DEFAULT)) {
      assertTrue(serve("--data", data.toString()).err().endsWith("next: " + inUse + "\n"));
      String db = CommandRun.of("db", "--db", data.toString(), "stats", "--wait", "0").err();
      assertTrue(db.endsWith(inUse + ", or wait for it with --wait 60\n"), db);
    }
    Path file = write("", StandardCharsets.UTF_8);
    String unwritable = serve("--data", file.resolve("below").toString()).err();
    assertTrue(unwritable.contains("next: choose another directory with --data"), unwritable);
  }

  @Test
  void aPortThatIsTakenIsToldWithTheKeyForAnother() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CommandRun run =
          serve(
              "--data",
              directory.resolve("data").toString(),
              "--cluster-listen",
              "127.0.0.1:" + taken.getLocalPort());
      assertEquals(5, run.code(), run.err());
      assertTrue(
          run.err()
              .contains(
                  "next: find the process that uses the port with ss -ltnp, or change cluster.listen"),
          run.err());
    }
  }

  @Test
  void theConfigurationThatCountsIsPrinted() {
    CommandRun run = CommandRun.of("doctor", "--print-config", "--effective", "--set", "lease=7m");
    assertEquals(0, run.code());
    assertTrue(run.out().contains("\nlease: 7m   # command line\n"), run.out());
  }
}
