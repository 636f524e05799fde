package dev.pinfold.bench.endurance;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The load generator's record of one owner: its live requests, and its usage so far.
///
/// Thread-safe.
final class Account {

  /// The range of epoch seconds in which the server made a change.
  record Time(long earliest, long latest) {

    /// Returns the time of a change that was requested at `millis` and has just been acknowledged.
    static Time since(long millis) {
      return new Time(millis / 1_000, System.currentTimeMillis() / 1_000);
    }
  }

  /// A live pin request.
  record Holding(String id, String cid, String name, long bytes, Time created) {}

  /// Bounds for the integral of the number of pins over time.
  record PinSeconds(long least, long most) {

    static final PinSeconds NONE = new PinSeconds(0, 0);

    PinSeconds plus(long pins, Time from, Time to) {
      return new PinSeconds(
          least + pins * Math.max(0, to.earliest() - from.latest()),
          most + pins * (to.latest() - from.earliest()));
    }
  }

  private final String name;
  private final String token;
  private final boolean subscribed;
  private final List<Holding> holdings = new ArrayList<>();
  private PinSeconds ended = PinSeconds.NONE;

  /// @param subscribed whether the owner has a webhook
  Account(String name, String token, boolean subscribed) {
    this.name = name;
    this.token = token;
    this.subscribed = subscribed;
  }

  String name() {
    return name;
  }

  String token() {
    return token;
  }

  boolean isSubscribed() {
    return subscribed;
  }

  synchronized void add(Holding holding) {
    holdings.add(holding);
  }

  /// Removes a random request from the record, so that no other client changes it.
  ///
  /// @return the request, or null if the owner has none
  synchronized @Nullable Holding take(RandomGenerator random) {
    if (holdings.isEmpty()) {
      return null;
    }
    int position = random.nextInt(holdings.size());
    Holding last = holdings.removeLast();
    return position == holdings.size() ? last : holdings.set(position, last);
  }

  /// Records the lifetime of a request that has been removed or will expire.
  synchronized void bill(Time created, Time removed) {
    ended = ended.plus(1, created, removed);
  }

  synchronized List<Holding> holdings() {
    return List.copyOf(holdings);
  }

  synchronized PinSeconds pinSeconds(Time now) {
    PinSeconds all = ended;
    for (Holding holding : holdings) {
      all = all.plus(1, holding.created(), now);
    }
    return all;
  }
}
