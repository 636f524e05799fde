package dev.pinfold.systems;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InstalledTest {
  @Test
  void once_afterFailure_installsInEmptyDirectory(@TempDir Path cache) throws IOException {
    Path prefix = cache.resolve("tool");
    assertThrows(
        IOException.class,
        () ->
            Installed.once(
                prefix,
                directory -> {
                  Files.createDirectories(directory.resolve("partial"));
                  throw new IOException("interrupted");
                }));
    assertFalse(Files.exists(prefix));
    assertFalse(Files.exists(Installed.once(prefix, Files::createDirectory).resolve("partial")));
  }

  @Test
  void once_concurrentProcesses_installsOnce(@TempDir Path cache) throws Exception {
    List<Process> processes = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      processes.add(
          new ProcessBuilder(
                  System.getProperty("java.home") + "/bin/java",
                  "-cp",
                  System.getProperty("java.class.path"),
                  SlowInstaller.class.getName(),
                  cache.resolve("tool").toString())
              .redirectErrorStream(true)
              .start());
    }
    for (Process process : processes) {
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      assertEquals(0, process.waitFor(), output);
    }
    assertEquals(List.of("installed"), Files.readAllLines(cache.resolve("tool.files.log")));
  }

  @Test
  void condaPrefix_sameLock_matchesShellScript() throws IOException {
    Process shell =
        new ProcessBuilder("bash", "-c", ". ../../etc/find-tools.sh; locked_tool_prefix kubo")
            .start();
    String printed = new String(shell.getInputStream().readAllBytes(), UTF_8).strip();
    assertEquals(Installed.condaPrefix("kubo").getFileName(), Path.of(printed).getFileName());
  }

  static final class SlowInstaller {
    void main(String[] arguments) throws IOException {
      String script = "mkdir \"$0\" && sleep 0.5 && echo installed >>\"$0.log\"";
      Installed.once(
          Path.of(arguments[0]),
          directory -> Installed.run(Installed.words("sh", "-c", script, directory)));
    }
  }
}
