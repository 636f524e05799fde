package dev.pinfold.mongo.store;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.Database;
import dev.pinfold.mongo.values.Values;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.bson.BsonDocument;

/// The period in which writes record change events. It lasts until a day after a change stream was
/// last active. In a sharded cluster any server may start it, so the others look for it every
/// second, and a stream waits for that second before it starts.
///
/// Safe for use by many threads.
final class WatchPeriod {
  static final String ID = "watched";

  private static final Duration FRESH = Duration.ofSeconds(1);

  /// A server looks for an extension from this long before the end, which allows for clock skew.
  private static final Duration MARGIN = Duration.ofHours(1);

  private final Records events;
  private final Records records;
  private final String id;
  private final boolean shared;
  private final Clock clock;
  private volatile long until;

  /// When the record was last read, and when all servers will have seen that the period has begun.
  private volatile long lookedNanos = System.nanoTime() - 2 * FRESH.toNanos();
  private volatile long knownToAllNanos = System.nanoTime();

  WatchPeriod(Database database, Records events, Clock clock) {
    this.events = events;
    this.shared = database.isSharded();
    // The hash tag selects the shard of the catalog's version, on which all writes depend already.
    this.records = shared ? new Records(database, "versions") : events;
    this.id = shared ? "{catalog}" + ID : ID;
    this.clock = clock;
    this.until = shared ? 0 : stored();
  }

  private long stored() {
    BsonDocument record = records.get(id);
    return record == null ? 0 : record.getInt64("until").getValue();
  }

  boolean isRunning() {
    return clock.millis() < until;
  }

  /// Finds out whether another server has started or extended the period.
  void refresh() {
    if (isStale()) {
      synchronized (this) {
        if (isStale()) {
          long start = System.nanoTime();
          extendTo(stored());
          lookedNanos = start;
        }
      }
    }
  }

  private boolean isStale() {
    return shared
        && System.nanoTime() - lookedNanos > FRESH.toNanos()
        && until < clock.millis() + MARGIN.toMillis();
  }

  private void extendTo(long end) {
    if (shared && !isRunning() && end > clock.millis()) {
      knownToAllNanos = System.nanoTime() + FRESH.toNanos();
    }
    until = Math.max(until, end);
  }

  /// Starts or extends the period, and waits until the writes of all servers record events.
  void keepFor(Duration kept) {
    synchronized (this) {
      if (until < clock.millis() + kept.toMillis()) {
        long end = clock.millis() + kept.plusHours(1).toMillis();
        events.letEnd();
        records.put(id, Values.document("until", end));
        extendTo(end);
      }
    }
    while (knownToAllNanos - System.nanoTime() > 0) {
      Operation.check();
      LockSupport.parkNanos(knownToAllNanos - System.nanoTime());
    }
  }
}
