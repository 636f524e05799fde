package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.RequestId;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.UsageLedger;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.service.Withdrawal;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the usage ledger with wrong clocks. Each test starts at noon.
abstract class LedgerContract extends ContractSection {
  private static final LocalDate FIRST = LocalDate.of(2026, 3, 1);
  private static final Duration OFFSET = Duration.ofDays(3);

  private final MemoryRegistry registry = new MemoryRegistry();
  private Services services;
  private UsageLedger ledger;
  private Owner alice;

  LedgerContract(PinStoreContract contract) {
    super(contract);
  }

  @BeforeEach
  void createOwner() {
    services = servicesWith(clock);
    ledger = new UsageLedger(services);
    alice = services.owners().create("alice", Quota.UNLIMITED);
  }

  private Services servicesWith(Clock own) {
    return Services.over(
        store,
        registry,
        ReadCache.NONE,
        ServiceSettings.DEFAULT,
        Duration.ofDays(1),
        own,
        new SecureRandom());
  }

  private RequestId want(int content) {
    services
        .work()
        .heartbeat(
            new Peer("p", "p", "p", List.of(), "", 100, 0, Map.of(), "1", START, START), "session");
    Wish wish = Wish.of(Samples.v1(content), Samples.some(1, 1), false);
    return Objects.requireNonNull(services.pins().want(alice, wish).request()).id();
  }

  private void jump(Duration offset) {
    ledger.closeDays(() -> false);
    clock.advance(offset);
    ledger.closeDays(() -> false);
  }

  private void runHours(int hours) {
    for (int i = 0; i < 4 * hours; i++) {
      jump(Duration.ofMinutes(15));
    }
  }

  private List<Long> pinHours() {
    return ledger.days(alice.number(), FIRST, FIRST.plusDays(60), ledger.progress()).stream()
        .map(day -> day.pinSeconds() / 3_600)
        .toList();
  }

  @Test
  void daysClosedInTheFutureReopenAndCloseWithTheRealUsage() {
    RequestId id = want(1);
    jump(OFFSET);
    jump(Duration.ofDays(37));
    assertEquals(FIRST.plusDays(40), ledger.progress().firstOpen());
    jump(Duration.ofDays(-40));
    assertEquals(Set.of("usage_days_reopened"), ledger.alerts().keySet());
    runHours(2);
    services.pins().release(alice, List.of(Withdrawal.of(Samples.v1(1), id))).getFirst().orThrow();
    assertEquals(List.of(2L), pinHours());

    jump(Duration.ofDays(41));
    runHours(1);
    assertEquals(FIRST.plusDays(41), ledger.progress().firstOpen());
    assertEquals(List.of(2L), pinHours());
    assertEquals(Map.of(), ledger.alerts());
  }

  @Test
  void closeDays_onlySomeOwnersClosedInTheFuture_reopensTheirDays() {
    RequestId id = want(1);
    services.owners().create("bob", Quota.UNLIMITED);
    ledger.closeDays(() -> false);
    clock.advance(OFFSET);
    ledger.closeDays(() -> registry.get("usage", "2026-03/" + alice.number()) != null);
    assertEquals(FIRST, ledger.progress().firstOpen());

    clock.advance(OFFSET.negated());
    ledger.closeDays(() -> false);
    assertEquals(Set.of("usage_days_reopened"), ledger.alerts().keySet());
    runHours(2);
    services.pins().release(alice, List.of(Withdrawal.of(Samples.v1(1), id))).getFirst().orThrow();
    runHours(4 * 24);
    assertEquals(List.of(2L), pinHours());
  }

  @Test
  void aChangeDatedToTheFutureCountsOnceFromTheDayOfTheCorrection() {
    jump(OFFSET);
    want(1);
    runHours(24);
    jump(OFFSET.negated());
    clock.advance(OFFSET);
    assertEquals(List.of(24L, 24L, 24L, 12L), pinHours());
  }

  @Test
  void aClockInThePastChangesNoClosedDay() {
    want(1);
    runHours(48);
    jump(Duration.ofHours(-40));
    want(2);
    runHours(6);
    assertEquals(Set.of("usage_clock_wrong"), ledger.alerts().keySet());
    jump(Duration.ofHours(40));
    assertEquals(List.of(12L, 24L, 2 * 18L), pinHours());
    assertEquals(Map.of(), ledger.alerts());
  }

  @Test
  void aServerThatStaysAheadOfAnotherClosesNoDaysAgain() {
    want(1);
    runHours(1);
    UsageLedger ahead = new UsageLedger(servicesWith(Clock.offset(clock, OFFSET)));
    ahead.closeDays(() -> false);
    for (int i = 0; i < 4; i++) {
      jump(Duration.ofMinutes(15));
      ahead.closeDays(() -> false);
      assertEquals(FIRST, ledger.progress().firstOpen());
    }
    assertTrue(ahead.alerts().containsKey("usage_clock_wrong"));
    assertEquals(List.of(2L), pinHours());
  }

  @Test
  void aLedgerThatStartedInTheFutureReopensOnRequest() {
    clock.advance(OFFSET);
    jump(OFFSET.negated());
    want(1);
    assertEquals(Set.of("usage_clock_wrong"), ledger.alerts().keySet());
    assertTrue(ledger.reopen());
    assertFalse(ledger.reopen());
    runHours(13);
    assertEquals(List.of(12L, 1L), pinHours());
  }
}
