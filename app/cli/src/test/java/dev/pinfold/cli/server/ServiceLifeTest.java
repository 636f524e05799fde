package dev.pinfold.cli.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cli.Pinfold;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ServiceLifeTest {

  /// Shorter than the process's shutdown timeout.
  private static final int SECONDS_MAX = 8;

  @TempDir Path directory;

  /// systemd treats any exit status other than 0 as a failure.
  @Test
  void aServiceThatIsToldToEndHasDoneItsWork() throws Exception {
    Path err = directory.resolve("err");
    String nobody;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      nobody = "http://127.0.0.1:" + socket.getLocalPort();
    }
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Pinfold.class.getName(),
                "agent",
                "--ipfs",
                nobody)
            .redirectError(err.toFile())
            .start();
    try {
      while (!Files.readString(err).contains("waiting for the IPFS daemon")) {
        assertTrue(process.isAlive(), Files.readString(err));
        Thread.sleep(20);
      }
      process.destroy();
      assertTrue(process.waitFor(SECONDS_MAX, TimeUnit.SECONDS), "it hangs");
      assertEquals(0, process.exitValue());
    } finally {
      process.destroyForcibly();
    }
  }
}
