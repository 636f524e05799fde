package dev.pinfold.mongo.store;

import dev.pinfold.documents.Database;
import dev.pinfold.mongo.values.Values;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.bson.BsonDocument;
import org.bson.types.ObjectId;
import org.jspecify.annotations.Nullable;

/// An in-memory cache of all [Records] of one kind. In a sharded cluster other servers change them
/// too, so the cache is revalidated every second. A read fails if revalidation fails.
///
/// Safe for use by many threads.
public final class KnownRecords<T> {
  private static final Duration FRESH = Duration.ofSeconds(1);

  private final Database database;
  private final String kind;
  private final Records records;

  /// In a sharded cluster, one version record per kind, which changes with any record of that kind.
  private final Records versions;

  private final BiFunction<String, BsonDocument, T> read;
  private volatile Map<String, T> known = new ConcurrentHashMap<>();
  private volatile long looked = System.nanoTime() - 2 * FRESH.toNanos();
  private @Nullable BsonDocument version;
  private boolean loaded;

  /// @param read converts a record to the cached value
  public KnownRecords(Database database, String kind, BiFunction<String, BsonDocument, T> read) {
    this.database = database;
    this.kind = kind;
    this.records = new Records(database, kind);
    this.versions = new Records(database, "versions");
    this.read = read;
    if (!database.isSharded()) {
      load();
    }
  }

  private void load() {
    Map<String, T> all = new ConcurrentHashMap<>();
    records.all().forEach((id, stored) -> all.put(id, read.apply(id, stored)));
    known = all;
    loaded = true;
  }

  /// Returns all values by id. The caller must not modify the map.
  public Map<String, T> all() {
    if (database.isSharded() && isStale()) {
      synchronized (this) {
        if (isStale()) {
          refresh();
        }
      }
    }
    return known;
  }

  private boolean isStale() {
    return System.nanoTime() - looked > FRESH.toNanos();
  }

  /// Loads the changes that other servers have made.
  public synchronized void refresh() {
    if (!database.isSharded()) {
      return;
    }
    long start = System.nanoTime();
    BsonDocument now = versions.get(kind);
    if (!loaded || !Objects.equals(now, version)) {
      load();
      version = now;
    }
    looked = start;
  }

  /// Durably stores a record, or removes it if the value is null.
  public synchronized void put(String id, @Nullable BsonDocument value) {
    T kept = value == null ? null : read.apply(id, value);
    database.transact(
        transaction -> {
          records.put(transaction, id, value);
          if (database.isSharded()) {
            versions.put(transaction, kind, Values.document("at", new ObjectId().toHexString()));
          }
          return true;
        });
    known.compute(id, (_, _) -> kept);
  }
}
