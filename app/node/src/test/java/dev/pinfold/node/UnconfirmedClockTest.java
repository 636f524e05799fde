package dev.pinfold.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.SteadyClock;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.documents.DocumentStore;
import dev.pinfold.pins.clock.ConfirmedClock;
import dev.pinfold.pins.documents.DocumentRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Checks that nothing expires by a clock that has jumped.
class UnconfirmedClockTest {

  private static final Clock EARLIER = Clock.offset(Clock.systemUTC(), Duration.ofDays(-365));

  /// A wall clock with an error, and a monotonic clock.
  private static final class WrongClock implements InstantSource, SteadyClock.Monotonic {
    long seconds;
    long error;

    @Override
    public Instant instant() {
      return Instant.parse("2030-01-01T00:00:00Z").plusSeconds(seconds + error);
    }

    @Override
    public long nanoTime() {
      return Duration.ofSeconds(seconds).toNanos();
    }
  }

  @Test
  void clock_confirmedByAnotherServersSteadyRunning_waitsAgainAfterACorrection(@TempDir Path data) {
    try (Database database = Database.open(data)) {
      DocumentRegistry registry = new DocumentRegistry(database);
      WrongClock wall = new WrongClock();
      Duration poll = Duration.ofSeconds(10);
      ConfirmedClock first = new ConfirmedClock(registry, wall, Instant.EPOCH, poll);
      first.step();
      wall.error = 90;
      assertFalse(first.isConfirmed());
      wall.seconds = 80;
      ConfirmedClock second = new ConfirmedClock(registry, wall, Instant.EPOCH, poll);
      wall.seconds = 95;
      first.step();
      assertTrue(second.isConfirmed());

      wall.error = 0;
      assertFalse(second.isConfirmed());
      wall.seconds = 105;
      wall.error = 90;

      assertFalse(second.isConfirmed());
    }
  }

  /// The store was last used a year before the time on the clock.
  @Test
  @Timeout(120)
  void documentWithATtlStaysUntilTheClockIsConfirmed(@TempDir Path data) throws Exception {
    NodeConfig config =
        NodeConfig.read(
            null,
            Map.of(),
            Map.of(
                "data",
                data.toString(),
                "mongodb.enabled",
                "true",
                "mongodb.listen",
                "127.0.0.1:0"));
    try (Database pins = Database.open(config.databaseDirectory());
        Database documents =
            Database.open(DocumentStore.localDirectory(config), config.database(), 0, EARLIER)) {
      confirmAYearAgo(pins);
      Collection carts = documents.collection("carts");
      carts.createIndex(
          "ttl",
          IndexRule.endingAfter(Duration.ofDays(90)),
          dev.pinfold.documents.value.Path.of("at"));
      carts.put("one", ("{\"at\":\"" + EARLIER.instant() + "\"}").getBytes(UTF_8));
    }

    try (TestNode node = TestNode.start(config)) {
      ConfirmedClock clock = node.leader().services().confirmedClock();
      Collection carts =
          Objects.requireNonNull(node.leader().documents()).database().collection("carts");
      assertFalse(clock.isConfirmed());
      // The first round of expiry ran when the database was opened.
      assertEquals(1, carts.count());

      clock.confirm(Instant.now());
      while (carts.count() > 0) {
        Thread.sleep(100);
      }
    }
  }

  @Test
  @Timeout(120)
  void backupIsNotPrunedUntilTheClockIsConfirmed(@TempDir Path directory) throws Exception {
    Path backup = directory.resolve("backup");
    NodeConfig config =
        NodeConfig.read(
            null,
            Map.of(),
            Map.of("data", directory.resolve("data").toString(), "backup.to", backup.toString()));
    Files.createDirectory(config.data());
    try (Database pins = Database.open(config.databaseDirectory())) {
      confirmAYearAgo(pins);
    }
    // Every pruning deletes this expired hold, and the first one precedes the first base backup.
    Path prunable =
        Files.createFile(
            Files.createDirectories(backup.resolve("holds")).resolve("00000001-00000001"));

    try (TestNode node = TestNode.start(config)) {
      while (Files.notExists(backup.resolve("bases"))) {
        Thread.sleep(100);
      }
      assertTrue(Files.exists(prunable));

      node.leader().services().confirmedClock().confirm(Instant.now());
      while (Files.exists(prunable)) {
        Thread.sleep(100);
      }
    }
  }

  private static void confirmAYearAgo(Database pins) {
    new ConfirmedClock(new DocumentRegistry(pins), EARLIER, Instant.EPOCH, Duration.ZERO).step();
  }
}
