package dev.pinfold.pins.documents;

import dev.pinfold.documents.Database;

/// Assigns pin versions. A version is the commit number plus a base, which is an engine counter.
/// The base increases when pins are installed from a store with higher versions.
///
/// Thread-safe.
final class Versions {

  private static final String BASE = "versions/base";

  private final Database database;
  private volatile long base;

  Versions(Database database) {
    this.database = database;
    base = database.counter(BASE);
  }

  /// The version of a change, to be asked for under the pin's lock: greater than that of every
  /// earlier change of the pin, and of no commit that is still to come.
  long next() {
    return base + database.nextSequence();
  }

  /// Makes all later versions greater than `version`; durable when it returns.
  synchronized void raiseAbove(long version) {
    long missing = version - database.nextSequence() + 1 - base;
    if (missing > 0) {
      database.transact(
          transaction -> {
            transaction.add(BASE, missing);
            return missing;
          });
      base += missing;
    }
  }
}
