package dev.pinfold.acceptance.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Upgrades two servers of release 1.0.0 on one keyspace, while one of them is always serving.
@Tag("cassandra")
@Tag("backups")
@Tag("scylladb")
class KeyspaceUpgradeTest {
  private static final String KEYSPACE = "rolling";
  private static final String LOG = "keyspace-upgrade-";

  @TempDir Path data;

  private final String[] options = SharedNode.options(KEYSPACE);
  private final Set<String> pins = new HashSet<>();

  @Test
  void rollingUpgrade_marksTheKeyspaceAfterTheLastOldServer_whichThenRejectsIt() throws Exception {
    try (ServerProcess first = startReleased("a");
        ServerProcess second = startReleased("b")) {
      pin(first);
      first.stop();
      pin(second);
      PinfoldCommand.run(OnCql.command(KEYSPACE, "apply")).orFail();
      try (ServerProcess upgraded = ServerProcess.start(LOG + "a", first.data(), options)) {
        pin(upgraded);
        pin(second);
        assertEquals(2, schemaVersion());
        try (ServerProcess third = startReleased("c")) {
          pin(third);
          third.stop();
        }
        assertEquals(2, schemaVersion());

        second.stop();
        Await.until("the keyspace is marked", () -> schemaVersion() == 3);
        AssertionError rejected =
            assertThrows(AssertionError.class, () -> startReleased("b").close());
        assertTrue(rejected.getMessage().contains("schema_newer"), rejected::getMessage);
        pin(upgraded);
        upgraded.stop();
      }
    }
    PinfoldCommand.run(OnCql.command(KEYSPACE, "check")).orFail();
  }

  private ServerProcess startReleased(String name) throws Exception {
    return ServerProcess.startReleased(LOG + "old-" + name, data.resolve(name), options);
  }

  private void pin(ServerProcess server) throws Exception {
    String cid = Cids.of("keyspace upgrade " + pins.size());
    Pinset.of(server).pin(cid);
    pins.add(cid);
    assertEquals(pins, Pinset.of(server).cids());
  }

  private static int schemaVersion() throws Exception {
    String status =
        PinfoldCommand.run(OnCql.command(KEYSPACE, "status", "--json")).orFail().output();
    return new JsonMapper().readTree(status).required("version").asInt();
  }
}
