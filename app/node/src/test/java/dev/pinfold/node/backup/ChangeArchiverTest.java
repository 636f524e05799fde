package dev.pinfold.node.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.ChangeArchive;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.node.store.Backends;
import dev.pinfold.pinbackup.ChangeArchiver;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.service.RestoreMark;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The archive starts again when its changes no longer lead to the state of the keyspace.
@Tag("backups")
@Tag("scylladb")
class ChangeArchiverTest {
  @TempDir Path directory;

  @Test
  void step_afterALongOutageOrASnapshotRestore_startsANewSequence() throws IOException {
    InetSocketAddress node = Ring.shared(1).contactPoints().getFirst();
    NodeConfig config =
        NodeConfig.read(
            null,
            Map.of(),
            Map.of(
                "store",
                "cql",
                "cql.keyspace",
                "node_archiver_" + ProcessHandle.current().pid(),
                "cql.hosts",
                node.getAddress().getHostAddress() + ":" + node.getPort(),
                "cql.development",
                "true",
                "cql.connect-timeout",
                "1m",
                "cql.request-timeout",
                "2m",
                "cql.attempt-timeout",
                "1m"));
    Clock clock = Clock.systemUTC();
    try (Backends backends = new Backends(config, new NodeMetrics(), clock);
        Archive archive = new Archive(new DirectoryTarget(directory.resolve("archive")), null)) {
      Backend store = backends.configured();
      ChangeArchiver archiver =
          new ChangeArchiver(
              backends.cqlStore().changeHistory(), archive, "test", Duration.ofMinutes(1), clock);
      long old = ChangeArchive.numberOf(clock.instant().minus(Duration.ofDays(3)));
      new ChangeArchive(archive).restart(old);
      archiver.step(store);
      long origin = archiver.head().origin();
      assertTrue(origin > old);

      archiver.step(store);
      assertEquals(origin, archiver.head().origin());

      RestoreMark.set(store.registry(), clock.instant());
      archiver.step(store);
      assertTrue(archiver.head().origin() > origin);
      archiver.release();
    }
  }
}
