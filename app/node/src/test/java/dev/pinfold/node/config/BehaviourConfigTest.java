package dev.pinfold.node.config;

import static dev.pinfold.node.config.ConfigAssertions.DEFAULTS;
import static dev.pinfold.node.config.ConfigAssertions.assertMistake;
import static dev.pinfold.node.config.ConfigAssertions.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.pins.reconcile.RepairLimits;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.ServiceSettings;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class BehaviourConfigTest {

  @Test
  void defaultsAreThoseOfTheService() {
    assertEquals(ServiceSettings.DEFAULT, DEFAULTS.service());
    assertEquals(RetryPolicy.DEFAULT, DEFAULTS.retry());
    assertEquals(RepairLimits.DEFAULT, DEFAULTS.repair());
  }

  @Test
  void mapsEveryKey() {
    NodeConfig config =
        parse(
            """
            replication: {min: 2, max: 3}
            allocate-by: [tag:region]
            heartbeat: 5s
            reallocate-after: 1h30m
            lease: 10m
            operations-kept: P2D
            retry: {first: 1s, longest: 2h, attempts: 5}
            repair: {transfers: 8, bytes: 1MB, suspend-percent: 50}
            """);
    assertEquals(
        new ServiceSettings(
            2,
            3,
            List.of("tag:region"),
            Duration.ofSeconds(5),
            Duration.ofMinutes(90),
            Duration.ofMinutes(10),
            Duration.ofDays(2)),
        config.service());
    assertEquals(new RetryPolicy(Duration.ofSeconds(1), Duration.ofHours(2), 5), config.retry());
    assertEquals(new RepairLimits(8, 1_000_000, 50), config.repair());
  }

  @Test
  void reallocationIsOnByDefaultWithAnyHeartbeat() {
    assertEquals(Duration.ofMinutes(30), DEFAULTS.service().reallocateAfter());
    assertEquals(Duration.ofHours(3), parse("heartbeat: 1h").service().reallocateAfter());
    assertEquals(Duration.ZERO, parse("reallocate-after: 0s").service().reallocateAfter());
  }

  @Test
  void namesMistakes() {
    assertMistake(
        "replication.max: 2 is less than replication.min, 3 (pinfold.yaml, line 1)",
        "replication: {min: 3, max: 2}");
    assertMistake(
        "replication.min: only one of replication.min and replication.max is -1; allowed: -1 in both keys or in neither (pinfold.yaml, line 1)",
        "replication: {min: 3}");
    assertMistake(
        "replication.min: must not be 0; allowed: -1 for all peers, or 1 or more"
            + " (pinfold.yaml, line 1)",
        "replication: {min: 0, max: 2}");
    assertMistake(
        "replication.min: \"few\" is not a whole number from -1 to 10000; allowed: -1 to 10000"
            + " (pinfold.yaml, line 1)",
        "replication: {min: few, max: 2}");
    assertMistake(
        "reallocate-after: is too short: pins would be reallocated before the peer is considered down; allowed: 0s,"
            + " or at least three heartbeats, 30s (pinfold.yaml, line 1)",
        "reallocate-after: 20s");
    assertMistake("retry.longest: 1h is less than retry.first, 2h (default)", "retry: {first: 2h}");
    assertMistake(
        "retry.attempts: \"0\" is not a whole number from 1 to 1000000;"
            + " allowed: 1 to 1000000 (pinfold.yaml, line 1)",
        "retry: {attempts: 0}");
    assertMistake(
        "allocate-by: \"\" is not a valid name; allowed: a list; each item: 1 to 255 characters"
            + " without spaces (pinfold.yaml, line 1)",
        "allocate-by: 'region,'");
  }
}
