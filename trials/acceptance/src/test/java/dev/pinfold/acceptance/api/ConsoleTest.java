package dev.pinfold.acceptance.api;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.acceptance.fixtures.NodeScript;
import dev.pinfold.acceptance.fixtures.NpmProject;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Ports;
import dev.pinfold.systems.Scale;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
  @ValueSource(
      strings = {
        "use.js",
        "access.js",
        "trouble.js",
        "looks.js",
        "fleet.js",
        "dialogs.js",
        "system.js"
      })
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

  @Test
  void ownerPages_onThePublicPort_workWithRealClients() throws Exception {
    try (Kubo daemon = Kubo.startWithGateway();
        Kubo client = Kubo.start()) {
      runWithService(
          daemon,
          "owner.js",
          Map.of(
              "client", client.repository(),
              "clients", NpmProject.ensure("clients").directory(),
              "helia", NpmProject.ensure("helia").directory()));
    }
  }

  @Test
  void browserUploads_interrupted_resumeAndAreServed() throws Exception {
    try (Kubo daemon = Kubo.startWithGateway()) {
      runWithService(daemon, "uploads.js", Map.of());
    }
  }

  @Test
  void customers_sharingAServiceAndABrowser_getOnlyTheirOwn() throws Exception {
    try (Kubo daemon = Kubo.startWithGateway()) {
      runWithService(daemon, "customers.js", Map.of());
    }
  }

  @Test
  void trackedNamePages_nameChangesAndFails_matchTheDaemonsPins() throws Exception {
    try (Kubo daemon = Kubo.startWithGateway()) {
      // The script starts the router.
      String routers = "[\"http://127.0.0.1:" + Ports.free() + "\"]";
      daemon.run("config", "Routing.Type", "delegated");
      daemon.run("config", "--json", "Routing.DelegatedRouters", routers);
      daemon.run("config", "--json", "Ipns.DelegatedPublishers", routers);
      daemon.run("config", "--json", "Provide.Enabled", "false");
      daemon.restart();
      runWithService(daemon, "tracking.js", Map.of());
    }
  }

  /// Runs a script that imports `service.js`.
  private void runWithService(Kubo daemon, String script, Map<String, Path> paths)
      throws Exception {
    ObjectNode fixtures =
        JsonNodeFactory.instance
            .objectNode()
            .put("api", daemon.api().toString())
            .put("repository", daemon.repository().toString())
            .put("ipfs", Kubo.program().toString());
    paths.forEach((name, path) -> fixtures.put(name, path.toAbsolutePath().toString()));
    Files.writeString(directory.resolve("fixtures.json"), fixtures.toString());
    run(script);
  }

  private void run(String script) throws Exception {
    List<Object> arguments = new ArrayList<>(List.of(directory));
    arguments.addAll(PinfoldCommand.of(List.of()).command());
    new NodeScript(NpmProject.ensure("console"), script).run(arguments.toArray());
  }
}
