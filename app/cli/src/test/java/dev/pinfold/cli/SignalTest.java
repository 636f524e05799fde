package dev.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Checks how the process exits on a signal.
@Timeout(60)
class SignalTest {

  /// Exceeds the pipe buffers, so a completed write proves that the process has started reading.
  private static final int LINES = 50_000;

  /// Shorter than the process's shutdown timeout.
  private static final int SECONDS_MAX = 8;

  @TempDir Path directory;

  private Process start(Path err, String... arguments) throws IOException {
    List<String> command =
        new java.util.ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Pinfold.class.getName()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectError(err.toFile()).start();
  }

  @Test
  void anImportThatWaitsForInputClosesTheDatabaseAndSaysHowToGoOn() throws Exception {
    Path err = directory.resolve("err");
    String database = directory.resolve("db").toString();
    Process process = start(err, "db", "import", "docs", "-", "--db", database);
    try (OutputStream in = process.getOutputStream()) {
      for (int i = 0; i < LINES; i++) {
        in.write(("{\"_id\": \"document-" + i + "\"}\n").getBytes(StandardCharsets.UTF_8));
      }
      in.flush();
      process.destroy();
      assertTrue(process.waitFor(SECONDS_MAX, TimeUnit.SECONDS), "it hangs");
    } catch (IOException e) {
      // The process has exited, so the buffered input cannot be delivered.
      assertTrue(process.waitFor(SECONDS_MAX, TimeUnit.SECONDS), "it hangs");
    } finally {
      process.destroyForcibly();
    }
    String told = Files.readString(err);
    assertTrue(told.startsWith("pinfold: interrupted: interrupted after "), told);
    String put = told.replaceAll("(?s).*interrupted after (\\d+) lines.*", "$1");
    assertEquals(
        put + "\n", CommandRun.of("db", "find", "docs", "--count", "--db", database).out());
    assertEquals(0, CommandRun.of("db", "check", "--db", database).code());
  }

  /// An overloaded server may send nothing for longer than the shutdown timeout.
  @Test
  void anImportIntoABusyServerSaysHowToGoOn() throws Exception {
    Path err = directory.resolve("err");
    Path pins = Files.writeString(directory.resolve("pins"), "a\nb\nc\n");
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Process process =
          start(
              err,
              "import",
              pins.toString(),
              "--admin",
              "http://127.0.0.1:" + server.getLocalPort());
      try (Socket client = server.accept()) {
        String lines =
            "{\"lines\":2,\"imported\":1}\n{\"refused\":{\"line\":2,\"message\":\"no\"}}\n";
        String answer =
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
                + Integer.toHexString(lines.length())
                + "\r\n"
                + lines
                + "\r\n";
        client.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
        while (!Files.readString(err).contains("line 2")) {
          Thread.sleep(20);
        }
        process.destroy();
        assertTrue(process.waitFor(SECONDS_MAX, TimeUnit.SECONDS), "it hangs");
      } finally {
        process.destroyForcibly();
      }
    }
    assertTrue(Files.readString(err).contains("resume with --skip 2"), Files.readString(err));
  }
}
