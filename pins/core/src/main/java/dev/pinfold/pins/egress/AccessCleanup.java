package dev.pinfold.pins.egress;

import dev.pinfold.base.Interval;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.background.FeedFollower;
import dev.pinfold.pins.background.Listing;
import dev.pinfold.pins.background.Walk;
import dev.pinfold.pins.records.RecordKind;
import java.time.Duration;
import java.time.InstantSource;

/// Deletes the [AccessCounts] of the removed pins of one range. After a gap in the change feed, it
/// checks every record. One thread calls [#step].
public final class AccessCleanup {

  private final Registry registry;
  private final AccessCounts counts;
  private final FeedFollower<Cid> follower;
  private final Interval polls;

  public AccessCleanup(PinStore store, Registry registry, KeyRange range, InstantSource clock) {
    this.registry = registry;
    this.counts = new AccessCounts(store, registry);
    Listing<Cid> records = Listing.records(registry, range, RecordKind.PIN_ACCESS);
    this.follower =
        new FeedFollower<>(store, range, new Walk<>(store, records, Walk.PAGE, clock), clock);
    this.polls =
        new Interval(clock, Duration.ofSeconds(5).plus(store.idlePollInterval().multipliedBy(3)));
  }

  /// Does a limited amount of work, and returns whether more is waiting.
  public boolean step() {
    boolean more =
        polls.take()
            && counts.isUsed()
            && follower.step(
                registry,
                "access-cleanup",
                changes ->
                    changes.stream().filter(PinStore.PinChange::removed).forEach(counts::remove),
                cids -> cids.forEach(cid -> counts.removeIfOrphaned(cid.toString())));
    if (more) {
      polls.expire();
    }
    return more;
  }
}
