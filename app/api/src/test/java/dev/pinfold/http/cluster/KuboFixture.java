package dev.pinfold.http.cluster;

import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/// Gives the tests of a class one Kubo daemon, and removes its pins after each test.
public abstract class KuboFixture {

  protected static Kubo kubo;

  private boolean broken;

  @BeforeAll
  static void startKubo() throws IOException {
    kubo = Kubo.start();
  }

  @AfterAll
  static void stopKubo() throws IOException {
    if (kubo != null) {
      kubo.close();
      kubo = null;
    }
  }

  @AfterEach
  void resetKubo() throws IOException {
    if (broken) {
      kubo.wipe();
      return;
    }
    List<String> pins = kubo.pins();
    if (!pins.isEmpty()) {
      List<String> command = new ArrayList<>(List.of("pin", "rm"));
      command.addAll(pins);
      kubo.run(command.toArray(String[]::new));
    }
  }

  /// Kills the daemon for the rest of the test.
  protected void killDaemon() {
    broken = true;
    kubo.kill();
  }

  /// Removes the blocks of the running daemon, so that writes and garbage collection fail.
  protected void breakRepository() throws IOException {
    kubo.run("add", "-Q", "-w");
    broken = true;
    // Deleting the directory would race with the writes of the daemon.
    Files.move(kubo.repository().resolve("blocks"), kubo.repository().resolve("blocks.removed"));
  }
}
