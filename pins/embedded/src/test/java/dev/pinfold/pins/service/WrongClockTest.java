package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.HandClock;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks when the housekeeping deletes by a clock that has jumped. The store has one request that
/// expires after an hour, and one that expires after 90 days.
class WrongClockTest {

  private static final Duration YEAR = Duration.ofDays(365);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @TempDir Path directory;

  private final HandClock clock = new HandClock(Stage.START);
  private final HandClock correct = new HandClock(Stage.START);
  private DocumentPinStore store;
  private DocumentRegistry registry;
  private Services server;
  private Owner owner;

  @BeforeEach
  void open() {
    Database database = Database.open(directory);
    store = new DocumentPinStore(database, new PinRules(RetryPolicy.DEFAULT), clock);
    registry = new DocumentRegistry(database);
    server = start(clock);
    server.work().heartbeat(Stage.peer("a", 100), "session");
    owner = server.owners().create("alice", Quota.UNLIMITED);
    pin(1, Stage.START.plus(Duration.ofHours(1)));
    pin(2, Stage.START.plus(Duration.ofDays(90)));
    run(MINUTE);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Services start(HandClock own) {
    return Services.over(
        store,
        registry,
        ReadCache.NONE,
        Stage.SETTINGS,
        Duration.ofDays(30),
        own,
        new SecureRandom());
  }

  private void pin(int number, Instant expiry) {
    PinSpec spec = PinSpec.DEFAULT.toBuilder().expireAt(expiry).build();
    server.pins().want(owner, Wish.of(Stage.cid(number), spec, true));
  }

  /// Lets time pass between two rounds of the housekeeping, and returns the remaining requests.
  private long run(Duration time) {
    server.housekeeping().round();
    clock.advance(time);
    correct.advance(time);
    server.housekeeping().round();
    return store.requestCounts(owner.number()).values().stream().mapToLong(count -> count).sum();
  }

  private void restartAfter(Duration downtime) {
    clock.advance(downtime);
    correct.advance(downtime);
    server = start(clock);
  }

  private void report(String peer, HandClock its, Duration steady) {
    server.confirmedClock().witness(peer, its.instant(), steady);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void jumpDeletesNothingAndItsCorrectionResumesExpiry(boolean acrossRestart) {
    server.audit().add(AuditEvent.Kind.SETTINGS_CHANGED, "admin", "", null, "");
    int events = store.events(Stage.cid(1), 10).size();
    clock.jump(YEAR);
    if (acrossRestart) {
      restartAfter(Duration.ZERO);
    }

    assertEquals(2, run(Duration.ofHours(2)));
    assertEquals(1, RecordKind.AUDIT.list(registry, "", 10).size());
    assertTrue(events > 0 && store.events(Stage.cid(1), 10).size() >= events);

    clock.jump(YEAR.negated());
    assertEquals(1, run(Duration.ZERO));
  }

  @Test
  void sessionWorksAgainAfterAJumpIsCorrected() {
    byte[] token = new byte[32];
    String secret = server.sessions().begin(token);
    clock.jump(YEAR);
    run(MINUTE);

    clock.jump(YEAR.negated());

    assertArrayEquals(token, server.sessions().token(secret));
  }

  @Test
  void restartsDoNotConfirmAJump() {
    clock.jump(YEAR);
    for (int i = 0; i < 3; i++) {
      assertEquals(2, run(Duration.ofHours(23)));
      restartAfter(Duration.ZERO);
    }
  }

  @Test
  void smallJumpsAddUp() {
    for (int i = 0; i < 100; i++) {
      clock.jump(Duration.ofSeconds(50));
      assertEquals(2, run(Duration.ofSeconds(1)));
    }
  }

  @Test
  void steadyDayConfirmsAnyJump() {
    clock.jump(YEAR);
    assertEquals(2, run(Duration.ofHours(24).minus(MINUTE)));
    assertEquals(0, run(MINUTE));
  }

  @ParameterizedTest
  @ValueSource(strings = {"never", "before the correction", "after the correction"})
  void returnToAnAssumedTimeNeedsAnotherConfirmation(String restart) {
    clock.jump(YEAR);
    assertEquals(0, run(Duration.ofHours(24)));
    if (restart.startsWith("before")) {
      restartAfter(Duration.ZERO);
    }
    clock.jump(YEAR.negated());
    server.work().heartbeat(Stage.peer("a", 100), "session");
    pin(3, clock.instant().plus(Duration.ofDays(90)));
    assertEquals(1, run(Duration.ofSeconds(10)));

    clock.jump(YEAR);
    if (restart.startsWith("after")) {
      restartAfter(Duration.ZERO);
    }

    assertEquals(1, run(Duration.ofHours(23)));
    assertTrue(server.confirmedClock().status().message().contains("after a jump back"));
    assertEquals(0, run(Duration.ofHours(1)));
  }

  @Test
  void shortRestartSuspendsNothing() {
    restartAfter(Duration.ofSeconds(30));
    assertTrue(server.confirmedClock().isConfirmed());
  }

  @Test
  void downtimeWithoutOtherClocksSuspendsExpiryForAsLong() {
    restartAfter(Duration.ofHours(2));
    assertEquals(2, run(Duration.ofHours(2).minus(MINUTE)));
    assertEquals(1, run(MINUTE));
  }

  @Test
  void agentThatRanThroughADowntimeConfirmsIt() {
    restartAfter(Duration.ofDays(3));
    report("a", correct, Duration.ofDays(4));
    assertEquals(2, run(Duration.ZERO));
    assertEquals(1, run(Stage.SETTINGS.heartbeat().multipliedBy(3)));
  }

  @Test
  void agentThatJumpedWithTheServerConfirmsNothing() {
    clock.jump(YEAR);
    run(Duration.ofHours(1));
    report("a", clock, Duration.ofHours(1));
    assertEquals(2, run(MINUTE));
  }

  @Test
  void correctAgentOutweighsALyingOneAndTheSteadyPeriod() {
    clock.jump(YEAR);
    report("liar", clock, YEAR);
    assertEquals(2, run(Stage.SETTINGS.heartbeat()));
    report("a", correct, MINUTE);
    assertEquals(2, run(Duration.ofDays(10)));
  }

  @Test
  void unsynchronizedAgentDoesNotProlongADowntime() {
    restartAfter(Duration.ofHours(2));
    server.confirmedClock().witness("a", correct.instant().minus(MINUTE.multipliedBy(10)), YEAR);
    assertEquals(1, run(Duration.ofHours(2)));
  }

  @Test
  void serverWithACorrectClockContradictsAWrongOne() {
    Services other = start(correct);
    clock.jump(YEAR);
    run(MINUTE);
    other.confirmedClock().step();
    run(MINUTE);
    assertEquals(2, run(Duration.ofDays(2)));
    assertTrue(other.confirmedClock().isConfirmed());
  }

  @Test
  void operatorConfirmsTheTimeForAllServersThatShowIt() {
    Services other = start(clock);
    clock.jump(YEAR);
    assertEquals(
        "clock_differs",
        assertThrows(
                ProblemException.class, () -> other.confirmedClock().confirm(correct.instant()))
            .problem()
            .code());
    assertEquals(2, run(MINUTE));

    other.confirmedClock().confirm(clock.instant());
    assertEquals(0, run(Duration.ofSeconds(1)));
  }

  @Test
  void storeWithoutAConfirmedTimeUsesTheLastHeartbeat() {
    RecordKind.SERVER.remove(registry, "clock");
    clock.jump(YEAR);
    restartAfter(Duration.ZERO);
    assertEquals(2, run(MINUTE));
  }

  @Test
  void expiryThatIsSetWhileTheClockIsBehindSurvivesItsCorrection() {
    clock.jump(YEAR.negated());
    assertFalse(server.confirmedClock().isConfirmed());
    pin(3, server.confirmedClock().forDeadlines().instant().plus(Duration.ofMinutes(10)));
    clock.jump(YEAR);
    assertEquals(List.of(3L, 2L), List.of(run(Duration.ofMinutes(9)), run(MINUTE)));
  }
}
