package dev.pinfold.acceptance.feeds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A server with feeds to the emulators of BigQuery and Snowflake. It needs the driver directories
/// that the Maven profile `drivers` builds.
@Tag("feeds")
class WarehousesTest {
  @Test
  void feedsStartWhenTheirDriversAreInstalled(@TempDir Path directory) throws Exception {
    Path drivers = Files.createDirectory(directory.resolve("drivers"));
    try (WarehouseEmulators emulators = new WarehouseEmulators(directory)) {
      List<String> environment =
          new ArrayList<>(List.of("env", "JAVA_TOOL_OPTIONS=-Dpinfold.drivers=" + drivers));
      environment.addAll(emulators.environment());
      try (ServerProcess server =
          ServerProcess.start(
              "warehouses",
              directory.resolve("data"),
              environment,
              Collections.nCopies(3, "127.0.0.1:0"),
              List.of("--config=" + emulators.configuration()))) {
        for (int i = 0; i < 20; i++) {
          Pinset.of(server).pin(Cids.of("warehoused " + i));
        }
        for (String name : List.of("bigquery", "snowflake")) {
          Await.until(
              "an alert names the package",
              () -> server.admin().get("/v1/alerts").body().contains("pinfold-" + name));
          Files.createSymbolicLink(
              drivers.resolve(name), Path.of("../../feeds", name, "target/driver").toRealPath());
        }
        Await.until(
            "all feeds follow the changes",
            () -> server.admin().get("/v1/feeds").json().path("feeds"),
            feeds -> feeds.findValuesAsText("state").equals(Collections.nCopies(3, "following")));
        for (String feed : List.of("keyed", "snow")) {
          PinfoldCommand.run("feed", "check", feed, "--admin", server.admin().base().toString())
              .expect(0);
        }
        assertEquals(Set.of("keyed@p.example", "ambient@p.example"), emulators.accounts());
        assertFalse(server.log().contains(emulators.keyLine()));
      }
    }
  }
}
