package dev.pinfold.acceptance.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ReleasedBuild;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts each release on a keyspace that this version has written to.
@Tag("cassandra")
@Tag("backups")
class KeyspaceRollbackTest {
  private static final String KEYSPACE = "rollback";
  private static final String LOG = "keyspace-rollback";

  @TempDir Path data;

  @Test
  void release_onTheCurrentSchema_startsOnlyIfItKnowsTheSchema() throws Exception {
    String[] options = SharedNode.options(KEYSPACE);
    String cid = Cids.of("keyspace rollback");
    PinfoldCommand.run(OnCql.command(KEYSPACE, "apply")).orFail();
    try (ServerProcess current = ServerProcess.start(LOG, data, options)) {
      Pinset.of(current).pin(cid);
    }

    for (ReleasedBuild release : ReleasedBuild.values()) {
      if (!release.isBeforeVersion1()) {
        try (ServerProcess rolledBack = ServerProcess.start(release, LOG, data, options)) {
          assertEquals(Set.of(cid), Pinset.of(rolledBack).cids());
        }
        continue;
      }
      AssertionError rejected =
          assertThrows(
              AssertionError.class, () -> ServerProcess.start(release, LOG, data, options).close());
      assertTrue(rejected.getMessage().contains("schema_newer"), rejected::getMessage);
    }

    try (ServerProcess current = ServerProcess.start(LOG, data, options)) {
      assertEquals(Set.of(cid), Pinset.of(current).cids());
    }
    PinfoldCommand.run(OnCql.command(KEYSPACE, "check")).orFail();
  }
}
