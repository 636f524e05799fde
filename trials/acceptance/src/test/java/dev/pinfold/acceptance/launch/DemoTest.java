package dev.pinfold.acceptance.launch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.systems.Kubo;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `pinfold demo` with real daemons, and without Kubo.
@Tag("daemons")
class DemoTest {

  private static final JsonMapper JSON = new JsonMapper();

  @TempDir Path directory;

  /// @param path the only directory on the demo's PATH
  private ProcessBuilder demo(Path path, String... options) {
    List<String> arguments = new ArrayList<>(List.of("demo"));
    for (String api : List.of("cluster", "pinning", "admin")) {
      arguments.add("--" + api + "-listen=127.0.0.1:0");
    }
    arguments.addAll(List.of(options));
    ProcessBuilder demo = PinfoldCommand.of(arguments).directory(directory.toFile());
    demo.environment().put("PATH", path.toString());
    demo.environment().put("XDG_CACHE_HOME", directory.resolve("cache").toString());
    return demo.redirectError(errors());
  }

  private File errors() {
    return directory.resolve("errors").toFile();
  }

  private String notes() throws IOException {
    return Files.readString(errors().toPath());
  }

  private String run(ProcessBuilder demo) throws Exception {
    Process process = demo.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), notes());
    return output;
  }

  @Test
  void realDaemonsHoldTheFilesAndStopWithTheDemo() throws Exception {
    Path kubo = Kubo.program().getParent();
    for (boolean killed : List.of(false, true)) {
      Process demo = demo(kubo, "--json").start();
      List<URI> daemons = new ArrayList<>();
      try (BufferedReader lines = demo.inputReader(UTF_8)) {
        String ready = lines.readLine();
        assertNotNull(ready, notes());
        JsonNode result = JSON.readTree(lines.readLine());
        URI site = URI.create(result.path("site").asText());
        assertTrue(
            Http.at(URI.create("http://" + site.getAuthority()))
                .get(site.getPath())
                .expect(200)
                .body()
                .contains("Pinned by Pinfold"));
        assertEquals(
            "http://" + site.getAuthority(),
            Http.at(URI.create(JSON.readTree(ready).path("admin").asText()))
                .get("/v1/uploads")
                .expect(200)
                .json()
                .path("gateway_url")
                .asText());
        result.path("daemons").forEach(api -> daemons.add(URI.create(api.asText())));
        assertReplicas(URI.create(JSON.readTree(ready).path("cluster").asText()), daemons);
        if (!killed) {
          demo.toHandle().destroy();
          assertEquals(0, demo.waitFor(), notes());
          assertFalse(anyListens(daemons));
        }
      } finally {
        demo.destroyForcibly().waitFor();
      }
      Await.until("the daemons have stopped", () -> !anyListens(daemons));
    }

    String simulated = run(demo(kubo, "--simulated", "--exit"));
    assertTrue(simulated.contains("1,103 sample pins"), simulated);
    String real = run(demo(kubo, "--exit"));
    assertTrue(real.contains("ipfs-1, ipfs-2, ipfs-3"), real);
  }

  private static void assertReplicas(URI cluster, List<URI> daemons) throws Exception {
    Map<String, Integer> replicas = new TreeMap<>();
    for (JsonNode pin : Http.at(cluster).get("/allocations").expect(200).lines()) {
      for (URI daemon : daemons) {
        String query = "/api/v0/pin/ls?type=recursive&arg=" + pin.path("cid").asText();
        int held = Http.at(daemon).post(query).status() == 200 ? 1 : 0;
        replicas.merge(pin.path("name").asText(), held, Integer::sum);
      }
    }
    assertEquals(Map.of("hello.txt", 3, "pins.ndjson", 2, "website", 2), replicas);
  }

  private static boolean anyListens(List<URI> daemons) throws IOException {
    for (URI daemon : daemons) {
      try (Socket _ = new Socket(daemon.getHost(), daemon.getPort())) {
        return true;
      } catch (ConnectException _) {
        // This one has stopped.
      }
    }
    return false;
  }

  @Test
  void withoutKuboItSimulatesPeersAndSaysSo() throws Exception {
    ProcessBuilder demo = demo(directory, "--exit");
    demo.environment().put("PINFOLD_INSTALL", "no");
    assertTrue(run(demo).contains("1,103 sample pins"));
    assertTrue(notes().contains("PINFOLD_INSTALL=no"), notes());
    assertTrue(notes().contains("using simulated peers"), notes());

    // Real daemons could never fetch the sample pins that this directory now has.
    assertTrue(run(demo(Kubo.program().getParent(), "--exit")).contains("1,103 sample pins"));
    assertTrue(notes().contains("choose a new --data directory"), notes());
  }
}
