package dev.pinfold.pins.background;

import dev.pinfold.base.Interval;
import dev.pinfold.pins.PinStore;
import java.time.InstantSource;

/// Lets a task skip its reads of a remote store's counts while no pin changes.
///
/// Not thread-safe.
public final class CountPolls {
  private final PinStore store;
  private final Interval maxAge;
  private long mark;

  /// @param skippedMax the idle polls after which the counts are read in any case, because a
  ///   recount can correct them without a change
  public CountPolls(PinStore store, InstantSource clock, int skippedMax) {
    this.store = store;
    this.maxAge = new Interval(clock, store.idlePollInterval().multipliedBy(skippedMax));
  }

  /// Returns whether the counts may have changed since this last returned true.
  public boolean take() {
    if (store.idlePollInterval().isZero()) {
      return true;
    }
    long previous = mark;
    mark = store.changeMark();
    if (mark != previous) {
      maxAge.expire();
    }
    return maxAge.take();
  }
}
