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
import dev.pinfold.pins.background.Duty;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the archive of changes after outages and restores, with two destinations, and at rest.
@Tag("backups")
@Tag("scylladb")
class ChangeArchiverTest {
  private static final Poll POLL = Poll.every(200, Duration.ofMinutes(2));

  @TempDir Path directory;

  private static NodeConfig config(String keyspace) {
    InetSocketAddress node = Ring.shared(1).contactPoints().getFirst();
    return NodeConfig.read(
        null,
        Map.of(),
        Map.of(
            "store",
            "cql",
            "cql.keyspace",
            keyspace + ProcessHandle.current().pid(),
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
  }

  @Test
  void step_afterALongOutageOrASnapshotRestore_startsANewSequence() throws IOException {
    NodeConfig config = config("node_archiver_");
    Clock clock = Clock.systemUTC();
    try (Backends backends = new Backends(config, new NodeMetrics(), clock);
        Archive archive = new Archive(new DirectoryTarget(directory.resolve("archive")), null)) {
      Backend store = backends.configured();
      ChangeArchiver archiver =
          new ChangeArchiver(
              backends.cqlStore().changeHistory(),
              new Ranges(store.pins(), store.registry(), clock),
              archive,
              "test",
              Duration.ofMinutes(1),
              clock);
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

  @Test
  void step_serversWithDifferentArchives_completesEach() throws Exception {
    Clock clock = Clock.systemUTC();
    try (Backends backends = new Backends(config("node_archives_"), new NodeMetrics(), clock);
        Archive first = new Archive(new DirectoryTarget(directory.resolve("first")), null);
        Archive second = new Archive(new DirectoryTarget(directory.resolve("second")), null)) {
      Backend store = backends.configured();
      Map<Ranges, ChangeArchiver> servers =
          startTwo(backends, first, second, Duration.ofMinutes(1));
      long start = ChangeArchive.numberOf(clock.instant());
      for (int i = 0; i < 32; i++) {
        store.registry().put("tokens", "marked" + i, new byte[] {'{', '}'});
      }
      long end = ChangeArchive.numberOf(clock.instant().plusSeconds(1));
      awaitCovered(servers, store, end);

      assertEquals(32, countMarked(first, start, end));
      assertEquals(32, countMarked(second, start, end));
      servers.values().forEach(ChangeArchiver::release);
    }
  }

  @Test
  void step_idleKeyspace_sendsNoRequestsUntilTheNextChange() throws Exception {
    Clock clock = Clock.systemUTC();
    try (Backends backends = new Backends(config("node_resting_"), new NodeMetrics(), clock);
        Archive archive = new Archive(new DirectoryTarget(directory.resolve("archive")), null)) {
      Backend store = backends.configured();
      Map<Ranges, ChangeArchiver> servers =
          startTwo(backends, archive, archive, Duration.ofSeconds(4));
      POLL.until(
          "both servers rest",
          () -> {
            step(servers, store);
            return servers.values().stream().allMatch(ChangeArchiver::isResting);
          });
      step(servers, store);
      Archive.Traffic before = archive.traffic();

      long start = ChangeArchive.numberOf(clock.instant().plusSeconds(5));
      awaitCovered(servers, store, start);
      assertEquals(before, archive.traffic());

      for (int i = 0; i < 32; i++) {
        store.registry().put("tokens", "marked" + i, new byte[] {'{', '}'});
      }
      long end = ChangeArchive.numberOf(clock.instant().plusSeconds(1));
      awaitCovered(servers, store, end);
      assertEquals(32, countMarked(archive, start, end));
      servers.values().forEach(ChangeArchiver::release);
    }
  }

  /// Starts two servers, and waits until each has a range.
  private static Map<Ranges, ChangeArchiver> startTwo(
      Backends backends, Archive first, Archive second, Duration lease) throws Exception {
    Backend store = backends.configured();
    Clock clock = Clock.systemUTC();
    Map<Ranges, ChangeArchiver> servers = new HashMap<>();
    for (Archive archive : List.of(first, second)) {
      Ranges ranges = new Ranges(store.pins(), store.registry(), clock);
      ranges.setName("server" + servers.size());
      servers.put(
          ranges,
          new ChangeArchiver(
              backends.cqlStore().changeHistory(), ranges, archive, ranges.self(), lease, clock));
    }
    POLL.until(
        "each server has a range",
        () -> {
          step(servers, store);
          return servers.keySet().stream()
              .allMatch(
                  ranges -> ranges.level() == 1 && ranges.held(Duty.CHANGE_ARCHIVE).size() == 1);
        });
    return servers;
  }

  private static void awaitCovered(Map<Ranges, ChangeArchiver> servers, Backend store, long number)
      throws Exception {
    POLL.until(
        "all servers report the changes as archived",
        () -> {
          step(servers, store);
          return servers.values().stream()
              .allMatch(archiver -> archiver.head().covered() >= number);
        });
  }

  private static long countMarked(Archive archive, long start, long end) throws IOException {
    try (InputStream in = new ChangeArchive(archive).open(start - 1_000_000, end)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.contains("marked"))
          .count();
    }
  }

  private static void step(Map<Ranges, ChangeArchiver> servers, Backend store) throws IOException {
    for (Map.Entry<Ranges, ChangeArchiver> server : servers.entrySet()) {
      server.getKey().step();
      server.getValue().step(store);
    }
  }
}
