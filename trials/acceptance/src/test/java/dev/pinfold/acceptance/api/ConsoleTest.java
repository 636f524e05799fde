package dev.pinfold.acceptance.api;

import dev.pinfold.acceptance.fixtures.NodeScript;
import dev.pinfold.acceptance.fixtures.NpmProject;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Scale;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The console in Chromium. The scripts start servers themselves, and leave their pictures in
/// `target/npm/console/pictures`.
@Tag("console")
class ConsoleTest {

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"use.js", "access.js", "trouble.js", "looks.js", "fleet.js"})
  void itsChecksPass(String script) throws Exception {
    run(script);
  }

  @Test
  @Tag("soak")
  void importListAndRemove_manyPins_surviveARestart() throws Exception {
    Files.writeString(
        directory.resolve("pin-count"), Integer.toString(Scale.of(400_000, 1_000_000)));
    run("million.js");
  }

  @Test
  void theBusinessPagesWork() throws Exception {
    try (Kubo daemon = Kubo.start()) {
      Files.writeString(directory.resolve("ipfs-api"), daemon.api().toString());
      run("business.js");
    }
  }

  private void run(String script) throws Exception {
    List<Object> arguments = new ArrayList<>(List.of(directory));
    arguments.addAll(PinfoldCommand.of(List.of()).command());
    new NodeScript(NpmProject.ensure("console"), script).run(arguments.toArray());
  }
}
