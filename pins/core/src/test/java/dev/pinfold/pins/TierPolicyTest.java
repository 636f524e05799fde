package dev.pinfold.pins;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.model.Tier;
import dev.pinfold.pins.TierPolicy.Stay;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class TierPolicyTest {

  private static final TierPolicy POLICY =
      new TierPolicy(Tier.HOT, Duration.ofDays(30), Duration.ofDays(90));

  private static Instant day(int number) {
    return Instant.EPOCH.plus(Duration.ofDays(number));
  }

  private static Stay next(Tier tier, int since, int today, int... readOn) {
    RecentReads reads = RecentReads.NONE;
    for (int number : readOn) {
      reads = reads.plus(1, day(number));
    }
    return POLICY.next(new Stay(tier, day(since)), reads, day(today));
  }

  @Test
  void next_idle_countsBothPeriodsFromTheLastRead() {
    assertEquals(Tier.HOT, next(Tier.HOT, 0, 39, 10).tier());
    assertEquals(Tier.WARM, next(Tier.HOT, 0, 40, 10).tier());
    assertEquals(Tier.WARM, next(Tier.WARM, 0, 99, 10).tier());
    assertEquals(Tier.COLD, next(Tier.HOT, 0, 100, 10).tier());
  }

  @Test
  void next_reads_promoteOnlyIfThreeAreWithinTheFirstPeriod() {
    assertEquals(Tier.COLD, next(Tier.COLD, 0, 200, 199, 200).tier());
    assertEquals(Tier.COLD, next(Tier.COLD, 0, 200, 170, 199, 200).tier());
    assertEquals(new Stay(Tier.HOT, day(200)), next(Tier.COLD, 0, 200, 171, 172, 173));
    assertEquals(Tier.HOT, next(Tier.HOT, 200, 229, 171, 172, 173).tier());
  }

  @Test
  void next_timesInTheFuture_neitherPromoteNorKeepContentHot() {
    assertEquals(Tier.COLD, next(Tier.COLD, 0, 200, 900, 901, 902).tier());
    assertEquals(new Stay(Tier.HOT, day(200)), next(Tier.HOT, 900, 200));
  }

  @Test
  void adopt_tierThatThePolicyLacks_becomesTheNextHotterOne() {
    Stay cold = new Stay(Tier.COLD, day(0));
    assertEquals(cold, POLICY.adopt(cold));
    assertEquals(
        Tier.WARM, new TierPolicy(Tier.HOT, POLICY.warmAfter(), Duration.ZERO).adopt(cold).tier());
    assertEquals(
        Tier.HOT, new TierPolicy(Tier.HOT, Duration.ZERO, Duration.ZERO).adopt(cold).tier());
  }
}
