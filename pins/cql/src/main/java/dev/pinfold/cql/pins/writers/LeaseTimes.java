package dev.pinfold.cql.pins.writers;

import java.time.Duration;

/// The timing of writer leases, which must be the same on all nodes of a store.
///
/// @param lease the lease duration, from when the last successful renewal was sent
/// @param renewal the renewal interval
/// @param reserve the period at the end of a lease in which the holder does not write
/// @param margin the additional time for which others must see the row unchanged before a takeover
/// @param joining how long a new writer waits for all readers to see it; must exceed the clock skew
public record LeaseTimes(
    Duration lease, Duration renewal, Duration reserve, Duration margin, Duration joining) {

  public static final LeaseTimes DEFAULT =
      new LeaseTimes(
          Duration.ofSeconds(10),
          Duration.ofSeconds(2),
          Duration.ofSeconds(2),
          Duration.ofSeconds(5),
          Duration.ofSeconds(2));

  public LeaseTimes {
    if (lease.compareTo(reserve.plus(renewal)) <= 0) {
      throw new IllegalArgumentException("a lease of " + lease + " is too short to be renewed");
    }
  }
}
