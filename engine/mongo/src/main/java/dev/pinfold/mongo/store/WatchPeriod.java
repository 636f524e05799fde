package dev.pinfold.mongo.store;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.ShardIsolation;
import dev.pinfold.mongo.values.Values;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/// The period in which writes record change events. It lasts until a day after a change stream was
/// last active. In a sharded cluster any server may start it, so the others look for it every
/// second, and a stream waits for that second before it starts. A server that cannot read the
/// period assumes that it is running, if a stream was ever opened.
///
/// Safe for use by many threads.
final class WatchPeriod {
  static final String ID = "watched";
  private static final String SHARED = "versions";

  private static final Duration FRESH = Duration.ofSeconds(1);

  /// A server looks for an extension from this long before the end, which allows for clock skew.
  private static final Duration MARGIN = Duration.ofHours(1);

  private final Records events;
  private final Records records;
  private final String id;
  private final boolean shared;

  /// Null unless the database is sharded.
  private final @Nullable ShardFallback fallback;

  /// Serializes extensions. They may wait for unavailable shards, which must not block writes.
  private final Object extending = new Object();

  private final Clock clock;
  private volatile long until;
  private volatile boolean assumed;

  /// When the record was last read, and when all servers will have seen that the period has begun.
  private volatile long lookedNanos = System.nanoTime() - 2 * FRESH.toNanos();
  private volatile long knownToAllNanos = System.nanoTime();

  WatchPeriod(Database database, Records events, Clock clock) {
    this.events = events;
    this.shared = database.isSharded();
    this.fallback = database instanceof ShardIsolation shards ? new ShardFallback(shards) : null;
    this.records = shared ? new Records(database, SHARED) : events;
    this.id = shared ? "{catalog}" + ID : ID;
    this.clock = clock;
    this.until = shared ? 0 : stored(records);
  }

  private long stored(Records source) {
    BsonDocument record = source.get(id);
    return record == null ? 0 : record.getInt64("until").getValue();
  }

  boolean isRunning() {
    return assumed || clock.millis() < until;
  }

  /// Finds out whether another server has started or extended the period.
  void refresh() {
    if (fallback != null && isStale()) {
      synchronized (this) {
        if (isStale()) {
          long start = System.nanoTime();
          Database source = fallback.database;
          fallback.read(
              () -> {
                extendTo(stored(new Records(source, SHARED)));
                assumed = false;
              },
              () -> assumed = source.collectionNumber(events.name()) >= 0);
          lookedNanos = start;
        }
      }
    }
  }

  /// Checks whether the period can be read from the shards. Call this periodically.
  void maintain() {
    if (fallback != null) {
      Records source = new Records(fallback.database, SHARED);
      fallback.probe(() -> stored(source));
    }
  }

  private boolean isStale() {
    return System.nanoTime() - lookedNanos > FRESH.toNanos()
        && until < clock.millis() + MARGIN.toMillis();
  }

  private synchronized void extendTo(long end) {
    if (shared && until <= clock.millis() && end > clock.millis()) {
      knownToAllNanos = System.nanoTime() + FRESH.toNanos();
    }
    until = Math.max(until, end);
  }

  /// Starts or extends the period, and waits until the writes of all servers record events.
  void keepFor(Duration kept) {
    synchronized (extending) {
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
