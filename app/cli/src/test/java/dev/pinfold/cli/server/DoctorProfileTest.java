package dev.pinfold.cli.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cli.CommandRun;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks which configuration `doctor` reads. `--effective` shows that without contacting a server.
class DoctorProfileTest {

  @Test
  void usesTheConfigurationThatInitWrote(@TempDir Path directory) {
    Map<String, String> home = Map.of("XDG_CONFIG_HOME", directory.toString());
    String first = directory.resolve("first/pinfold.yaml").toString();
    String second = directory.resolve("second/other.yaml").toString();
    for (String file : new String[] {first, second}) {
      CommandRun init = CommandRun.in(home, "init", "--config", file, "127.0.0.1");
      assertEquals(0, init.code(), init::toString);
    }

    assertTrue(CommandRun.in(home, "doctor", "--effective").out().contains(first));
    assertTrue(
        CommandRun.in(home, "doctor", "--effective", "--profile=second").out().contains(second));
    assertFalse(CommandRun.in(home, "doctor", "--effective", "--data=d").out().contains(first));
    assertTrue(
        CommandRun.in(home, "doctor", "--effective", "--profile=x").err().contains("not found"));
  }
}
