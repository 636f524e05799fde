package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.pinfold.pins.service.AuditEvent.Kind;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the order and retention of the audit log.
class AuditLogTest {

  private static final Duration KEPT = Duration.ofDays(10);
  private static final AuditLog.Query ALL = new AuditLog.Query(null, null, null, List.of(), null);

  @TempDir Path directory;
  private Stage stage;
  private AuditLog log;

  @BeforeEach
  void open() {
    stage = new Stage(directory);
    log = log();
  }

  @AfterEach
  void close() {
    stage.close();
  }

  private AuditLog log() {
    return new AuditLog(stage.registry, KEPT, stage.clock, new SecureRandom());
  }

  private void add(Kind kind, String caller, String owner) {
    log.add(kind, caller, "r-" + caller, owner, "");
    stage.clock.advance(Duration.ofMinutes(1));
  }

  private List<String> owners(AuditLog.Query query, int max) {
    List<String> owners = new ArrayList<>();
    String token = null;
    do {
      AuditLog.Page page = log.list(query, max, token);
      page.events().forEach(event -> owners.add(String.valueOf(event.owner())));
      token = page.next();
    } while (token != null);
    return owners;
  }

  @Test
  void isThereAfterARestart() {
    Instant at = stage.clock.instant();
    log.add(Kind.OWNER_CHANGED, "operator", "r1", "alice", "pins_max 0 to 5");
    stage = stage.reopen();
    log = log();
    assertEquals(
        List.of(new AuditEvent(at, "owner_changed", "operator", "r1", "alice", "pins_max 0 to 5")),
        log.list(ALL, 10, null).events());
  }

  @Test
  void isChosenByTimeCallerKindAndOwner() {
    Instant start = stage.clock.instant();
    add(Kind.OWNER_CREATED, "ann", "a");
    add(Kind.TOKEN_CREATED, "ann", "b");
    add(Kind.TOKEN_REVOKED, "bob", "b");
    add(Kind.PEER_REMOVED, "bob", null);
    for (int max : new int[] {1, 3, 10}) {
      assertEquals(List.of("null", "b", "b", "a"), owners(ALL, max));
      assertEquals(
          List.of("b", "a"), owners(new AuditLog.Query(null, null, "ann", List.of(), null), max));
      assertEquals(
          List.of("b", "a"),
          owners(
              new AuditLog.Query(null, null, null, List.of("owner_created", "token_created"), null),
              max));
      assertEquals(
          List.of("b", "b"), owners(new AuditLog.Query(null, null, null, List.of(), "b"), max));
      Instant third = start.plus(Duration.ofMinutes(2));
      assertEquals(
          List.of("b"), owners(new AuditLog.Query(start, third, null, List.of(), null), max));
    }
    assertNull(log.list(ALL, 4, null).next());
  }

  @Test
  void isForgottenWhenItIsOld() {
    add(Kind.OWNER_CREATED, "ann", "old");
    stage.clock.advance(KEPT.minusMinutes(3));
    add(Kind.OWNER_CREATED, "ann", "new");
    assertEquals(List.of("new", "old"), owners(ALL, 10));
    stage.clock.advance(Duration.ofMinutes(1));
    assertEquals(List.of("new"), owners(ALL, 10), "though it is there yet");
    assertEquals(2, stage.registry.list("audit", "", 10).size());
    log.forget();
    assertEquals(1, stage.registry.list("audit", "", 10).size());
    assertEquals(List.of("new"), owners(ALL, 10));
  }
}
