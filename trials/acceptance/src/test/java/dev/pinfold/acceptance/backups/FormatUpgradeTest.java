package dev.pinfold.acceptance.backups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Upgrades the store of a release to format 5, and restores states before and after the switch.
@Tag("backups")
class FormatUpgradeTest {
  private static final String LOG = "format-upgrade";

  @TempDir Path directory;
  private final Set<String> pins = new HashSet<>();

  @Test
  void switchFormat_storeOfARelease_rollsBackOnlyToEarlierStates() throws Exception {
    Path data = directory.resolve("data");
    String backup = "--set=backup.to=" + directory.resolve("archive");
    try (ServerProcess released = ServerProcess.startReleased(LOG, data, backup)) {
      pinAndArchive(released);
      released.stop();
    }
    try (ServerProcess upgraded = ServerProcess.start(LOG, data, backup)) {
      pinAndArchive(upgraded);
      String admin = "--set=admin.listen=" + upgraded.admin().base().getAuthority();
      String advice =
          PinfoldCommand.run(
                  "doctor",
                  "--set=data=" + data,
                  admin,
                  "--set=cluster.listen=" + upgraded.cluster().base().getAuthority(),
                  "--set=pinning.listen=" + upgraded.pinning().base().getAuthority())
              .output();
      assertTrue(advice.contains("store-format: 5"), advice);
      upgraded.stop();
    }
    try (ServerProcess rolledBack = ServerProcess.startReleased(LOG, data, backup)) {
      pinAndArchive(rolledBack);
      rolledBack.stop();
    }
    Instant beforeSwitch = Instant.now();
    Set<String> earlierPins = Set.copyOf(pins);
    try (ServerProcess switched = ServerProcess.start(LOG, data, backup, "--set=store-format=5")) {
      pinAndArchive(switched);
    }
    AssertionError rejected =
        assertThrows(AssertionError.class, () -> ServerProcess.startReleased(LOG, data).close());
    assertTrue(rejected.getMessage().contains("format 5"), rejected::getMessage);

    try (ServerProcess latest = ServerProcess.start(LOG, restore("latest"))) {
      check(latest, pins);
      assertEquals(5, latest.admin().get("/v1/statistics").json().path("store_format").asInt());
    }
    try (ServerProcess earlier =
        ServerProcess.startReleased(LOG, restore("earlier", "--to=" + beforeSwitch))) {
      check(earlier, earlierPins);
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

  private Path restore(String name, String... options) throws Exception {
    Path target = directory.resolve(name);
    List<String> words =
        new ArrayList<>(
            List.of("restore", "--from=" + directory.resolve("archive"), target.toString()));
    words.addAll(List.of(options));
    PinfoldCommand.run(words.toArray(String[]::new)).orFail();
    return target;
  }
}
