package dev.pinfold.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.documents.DocumentStore;
import dev.pinfold.pins.clock.ConfirmedClock;
import dev.pinfold.pins.documents.DocumentRegistry;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Starts a server whose store was last used a year before the time on its clock.
class UnconfirmedClockTest {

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
    Clock earlier = Clock.offset(Clock.systemUTC(), Duration.ofDays(-365));
    try (Database pins = Database.open(config.databaseDirectory());
        Database documents =
            Database.open(
                DocumentStore.localDirectory(config),
                config.database().with(config.database().engine().withExpiryClock(earlier)))) {
      new ConfirmedClock(new DocumentRegistry(pins), earlier, Instant.EPOCH, Duration.ZERO).step();
      Collection carts = documents.collection("carts");
      carts.createIndex(
          "ttl",
          IndexRule.endingAfter(Duration.ofDays(90)),
          dev.pinfold.documents.value.Path.of("at"));
      carts.put("one", ("{\"at\":\"" + earlier.instant() + "\"}").getBytes(UTF_8));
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
}
