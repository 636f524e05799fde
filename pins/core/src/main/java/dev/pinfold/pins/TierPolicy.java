package dev.pinfold.pins;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Placement;
import dev.pinfold.model.Tier;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An owner's tier and periods, with the only rule that moves a request between tiers. It is pure.
///
/// A request starts in the owner's tier, and moves down when it has been idle for a period. It
/// returns after [RecentReads#REPEATED] reads within the [first period][#firstPeriod]. That
/// restarts its idle time, so the first period is also its minimum stay.
///
/// @param warmAfter the idle time after which a request is warm; zero for never
/// @param coldAfter the idle time after which a request is cold; zero for never
public record TierPolicy(Tier tier, Duration warmAfter, Duration coldAfter) {

  private static final Duration PERIOD_MIN = Duration.ofMinutes(1);
  private static final Duration PERIOD_MAX = Duration.ofDays(3_650);

  /// Due times are rounded up to this fraction of the first period, and at most to a day.
  private static final int SLOTS = 30;

  /// The state of one request.
  ///
  /// @param since the time of its first tier or last promotion
  public record Stay(Tier tier, Instant since) {}

  /// @throws ProblemException `invalid_tier_policy`
  public TierPolicy {
    for (Duration period : List.of(warmAfter, coldAfter)) {
      require(
          period.isZero()
              || (period.compareTo(PERIOD_MIN) >= 0 && period.compareTo(PERIOD_MAX) <= 0),
          "warm-after and cold-after must be between 1m and 3650d, or 0 for never");
    }
    require(
        warmAfter.isZero() || tier == Tier.HOT,
        "warm-after requires the tier hot; change the tier, or set the period to 0");
    require(
        coldAfter.isZero() || tier != Tier.COLD,
        "cold-after requires the tier hot or warm; change the tier, or set the period to 0");
    require(
        coldAfter.isZero() || coldAfter.compareTo(warmAfter) > 0,
        "cold-after must be longer than warm-after");
  }

  /// Returns a policy, or null if there is no tier.
  ///
  /// @throws ProblemException `invalid_tier_policy`
  public static @Nullable TierPolicy of(
      @Nullable Tier tier, Duration warmAfter, Duration coldAfter) {
    require(
        tier != null || (warmAfter.isZero() && coldAfter.isZero()),
        "warm-after and cold-after require a tier; also set the owner's tier, such as hot");
    return tier == null ? null : new TierPolicy(tier, warmAfter, coldAfter);
  }

  private static void require(boolean valid, String message) {
    if (!valid) {
      throw new ProblemException(
          Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_TIER_POLICY, message));
    }
  }

  /// Returns the shorter period, or zero if requests never move.
  public Duration firstPeriod() {
    return warmAfter.isZero() ? coldAfter : warmAfter;
  }

  /// Converts a stay under another policy. A tier that this policy lacks becomes the next hotter
  /// one.
  public Stay adopt(Stay stay) {
    if (stay.tier() == Tier.COLD && !coldAfter.isZero()) {
      return stay;
    }
    return new Stay(
        stay.tier() != Tier.HOT && !warmAfter.isZero() ? Tier.WARM : tier, stay.since());
  }

  /// Returns whether reads justify a promotion, or precedence when a full tier has capacity again.
  public boolean isPopular(RecentReads reads, Instant now) {
    return reads.asOf(now).isRepeatedAfter(now.minus(firstPeriod()));
  }

  /// Returns the state that a request should have now.
  public Stay next(Stay stay, RecentReads reads, Instant now) {
    Tier current = adopt(stay).tier();

    if (current != tier && isPopular(reads, now)) {
      return new Stay(tier, now);
    }
    Instant since = stay.since().isAfter(now.plus(Placement.AHEAD_MAX)) ? now : stay.since();
    Duration idle = Duration.between(reads.asOf(now).idleSince(since), now);
    if (hasEnded(coldAfter, idle)) {
      return new Stay(Tier.COLD, since);
    }
    return new Stay(current == Tier.HOT && hasEnded(warmAfter, idle) ? Tier.WARM : current, since);
  }

  private static boolean hasEnded(Duration period, Duration idle) {
    return !period.isZero() && idle.compareTo(period) >= 0;
  }

  /// Returns the time at which a result of [#next] moves down unless it is read, or null for never.
  public @Nullable Instant due(Stay stay, RecentReads reads, Instant now) {
    Duration period =
        switch (stay.tier()) {
          case HOT -> firstPeriod();
          case WARM -> coldAfter;
          case COLD -> Duration.ZERO;
        };
    if (period.isZero()) {
      return null;
    }
    long slot = Math.min(firstPeriod().toSeconds() / SLOTS, Duration.ofDays(1).toSeconds());
    long end = reads.asOf(now).idleSince(stay.since()).plus(period).getEpochSecond();
    return Instant.ofEpochSecond((end / slot + 1) * slot);
  }
}
