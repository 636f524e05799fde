package dev.pinfold.acceptance.backups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ReleasedBuild;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Upgrades the store of release 1.0.0, and returns to that release through the backup.
@Tag("backups")
class FormatUpgradeTest {
  private static final String LOG = "format-upgrade";

  @TempDir Path directory;
  private final Set<String> pins = new HashSet<>();

  @Test
  void upgrade_storeOfTheLastRelease_returnsOnlyThroughItsBackup() throws Exception {
    Path data = directory.resolve("data");
    String backup = "--set=backup.to=" + directory.resolve("archive");
    try (ServerProcess released = ServerProcess.startReleased(LOG, data, backup)) {
      pinAndArchive(released);
      released.stop();
    }
    Instant beforeSwitch = Instant.now();
    Set<String> earlierPins = Set.copyOf(pins);
    String export = directory.resolve("after.json").toString();
    try (ServerProcess upgraded = ServerProcess.start(LOG, data, backup)) {
      pinAndArchive(upgraded);
      PinfoldCommand.run("export", export, "--admin=" + upgraded.admin().base()).orFail();
    }
    AssertionError rejected =
        assertThrows(AssertionError.class, () -> ServerProcess.startReleased(LOG, data).close());
    assertTrue(rejected.getMessage().contains("format 6"), rejected::getMessage);

    String from = "--from=" + directory.resolve("archive");
    Path restored = directory.resolve("latest");
    PinfoldCommand.run("restore", from, restored.toString()).orFail();
    try (ServerProcess latest = ServerProcess.start(LOG, restored)) {
      check(latest, pins);
      assertEquals(6, latest.admin().get("/v1/statistics").json().path("store_format").asInt());
    }
    ReleasedBuild release = ReleasedBuild.R_9653F685;
    Path returned = directory.resolve("earlier");
    PinfoldCommand.run(release, "restore", from, "--to=" + beforeSwitch, returned.toString())
        .orFail();
    try (ServerProcess earlier = ServerProcess.startReleased(LOG, returned)) {
      check(earlier, earlierPins);
      PinfoldCommand.run(release, "import", export, "--admin=" + earlier.admin().base()).orFail();
      assertEquals(pins, Pinset.of(earlier).cids());
    }
  }

  private void pinAndArchive(ServerProcess server) throws Exception {
    server
        .admin()
        .send(
            "PUT", "/v1/peers/a", "{\"session\":\"s\",\"confirmation\":{},\"ipfs\":{\"up\":true}}")
        .expect(200);
    String cid = Cids.of("format " + pins.size());
    Pinset.of(server).pin(cid);
    pins.add(cid);
    check(server, pins);
    new Backup(server).awaitComplete();
  }

  private static void check(ServerProcess server, Set<String> expected) throws Exception {
    assertEquals(expected, Pinset.of(server).cids());
    JsonNode counts = server.admin().get("/v1/statistics?owner=cluster").expect(200).json();
    assertEquals(expected.size(), counts.at("/requests/queued").asInt(), counts::toString);
    assertEquals(expected.size(), counts.at("/placements/pin_queued").asInt(), counts::toString);
  }
}
