package dev.pinfold.http.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.pins.service.Quota;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how agents and operators confirm a clock that has jumped.
class ClockTest {

  private static final Duration YEAR = Duration.ofDays(365);

  private TestServer server;
  private int owner;

  @BeforeEach
  void start(@TempDir Path directory) {
    server = new TestServer(directory);
    owner = server.owners.create("alice", Quota.UNLIMITED).number();
    server.beat("peer-1", "1");
  }

  @AfterEach
  void close() {
    server.close();
  }

  private void pinForADay() {
    server.put("/v1/owners/alice/pins/" + TestServer.cid("a"), "{\"expire_in\":\"24h\"}");
  }

  private boolean keepsTheRequest() {
    server.services.housekeeping().round();
    return server.store.requestCounts(owner).values().stream().anyMatch(count -> count > 0);
  }

  private boolean alertFires() {
    return server.get("/v1/alerts").json().findValuesAsText("name").contains("clock_unconfirmed");
  }

  private Answer confirm(Instant time) {
    return server.put("/v1/clock", "{\"time\":\"" + time + "\"}");
  }

  private void reportClock(Duration steady) {
    server.put(
        "/v1/peers/peer-1",
        """
        {"session":"1","ipfs":{"up":true},"confirmation":{"generation":0,"id":0,"synced":0},
         "clock":{"time":%d,"steady_ms":%d}}
        """
            .formatted(server.now().toEpochMilli(), steady.toMillis()));
  }

  @Test
  void confirm_timeThatTheServerShows_resumesExpiry() {
    pinForADay();
    Instant before = server.now();
    server.jump(YEAR);
    assertEquals("clock_differs", confirm(before).json().path("code").asText());
    assertFalse(server.get("/v1/clock").json().path("confirmed").asBoolean(true));
    assertTrue(keepsTheRequest() && alertFires());

    assertTrue(confirm(server.now()).json().path("confirmed").asBoolean());
    assertFalse(keepsTheRequest() || alertFires());
  }

  @Test
  void heartbeat_steadyClockThatAgrees_resumesExpiry() {
    pinForADay();
    server.jump(YEAR);
    reportClock(Duration.ZERO);
    server.pass(Duration.ofMinutes(5));
    assertTrue(keepsTheRequest());

    reportClock(Duration.ofDays(1));
    assertFalse(keepsTheRequest());
  }

  @Test
  void pin_whileTheClockIsBehind_lastsAsLongAsRequested() {
    server.jump(YEAR.negated());
    pinForADay();
    server.jump(YEAR);
    server.pass(Duration.ofHours(23));
    assertTrue(keepsTheRequest());
    server.pass(Duration.ofHours(2));
    assertFalse(keepsTheRequest());
  }
}
