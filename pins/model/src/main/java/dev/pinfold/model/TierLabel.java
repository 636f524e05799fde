package dev.pinfold.model;

import java.time.Instant;

/// The current tier of one request. [PlacementNotes] stores it.
///
/// @param inherited whether the request follows its owner's policy, as opposed to naming a fixed
///     tier
/// @param owner the owner to whom `account` belongs. It is outdated after a hand-over
/// @param account the number of the usage counters for this owner and tier; see [ClassLabel]
/// @param revision the revision of the owner's policy. A new policy thus changes the pin
/// @param since the time of the request's first tier or last promotion, in whole seconds
public record TierLabel(
    Tier tier, boolean inherited, int owner, int account, int revision, Instant since) {

  public TierLabel {
    since = Instant.ofEpochSecond(since.getEpochSecond());
  }

  /// Returns the label with which a client names a tier.
  public static TierLabel named(Tier tier) {
    return new TierLabel(tier, false, 0, 0, 0, Instant.EPOCH);
  }
}
