package dev.pinfold.mongo.store;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.ShardIsolation;
import dev.pinfold.mongo.values.Values;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.bson.BsonDocument;
import org.bson.types.ObjectId;
import org.jspecify.annotations.Nullable;

/// An in-memory cache of all [Records] of one kind. In a sharded cluster other servers change them
/// too, so the cache is revalidated every second: from the shards or, while one is unavailable,
/// from the mirror in the shard directory. A read fails if both are unavailable.
///
/// Safe for use by many threads.
public final class KnownRecords<T> {
  private static final Duration FRESH = Duration.ofSeconds(1);

  /// In a sharded cluster, one version record per kind changes with any record of that kind.
  private static final String VERSIONS = "versions";

  private final Database database;
  private final String kind;
  private final Records records;
  private final BiFunction<String, BsonDocument, T> read;

  /// Null unless the database is sharded.
  private final @Nullable ShardFallback fallback;

  private volatile Map<String, T> known = new ConcurrentHashMap<>();
  private volatile long looked = System.nanoTime() - 2 * FRESH.toNanos();

  /// The version of the cached records, or null before they are loaded.
  private @Nullable String version;

  /// @param read converts a record to the cached value
  public KnownRecords(Database database, String kind, BiFunction<String, BsonDocument, T> read) {
    this.database = database;
    this.kind = kind;
    this.records = new Records(database, kind);
    this.read = read;
    this.fallback = database instanceof ShardIsolation shards ? new ShardFallback(shards) : null;
    if (fallback == null) {
      load(records.all(), stored -> stored);
    }
  }

  private <S> void load(Map<String, S> stored, Function<S, BsonDocument> parse) {
    Map<String, T> all = new ConcurrentHashMap<>();
    stored.forEach((id, record) -> all.put(id, read.apply(id, parse.apply(record))));
    known = all;
  }

  /// Returns all values by id. The caller must not modify the map.
  public Map<String, T> all() {
    if (fallback != null && isStale()) {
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
    if (fallback != null) {
      long start = System.nanoTime();
      Database source = fallback.database;
      fallback.read(() -> loadFromShards(source), () -> loadFromMirror((ShardIsolation) source));
      looked = start;
    }
  }

  private void loadFromShards(Database source) {
    String now = storedVersion(source);
    if (!now.equals(version)) {
      load(new Records(source, kind).all(), stored -> stored);
      version = now;
    }
  }

  private void loadFromMirror(ShardIsolation source) {
    ShardIsolation.Mirror mirror = source.readMirror(records.name(), version);
    if (mirror.documents() != null) {
      load(mirror.documents(), Records::parse);
      version = mirror.version();
    }
  }

  private String storedVersion(Database source) {
    BsonDocument record = new Records(source, VERSIONS).get(kind);
    return record == null ? "" : record.getString("at").getValue();
  }

  /// Repairs the mirror after a restore, a change by an earlier release or an interrupted [#put].
  /// Call this periodically.
  public void maintain() {
    if (fallback != null) {
      Database source = fallback.database;
      fallback.probe(
          () -> {
            // The version is read even if no mirror is needed, because requests depend on it.
            storedVersion(source);
            updateMirror(source);
          });
    }
  }

  private void updateMirror(Database source) {
    ((ShardIsolation) source).updateMirror(records.name(), () -> storedVersion(source));
  }

  /// Durably stores a record, or removes it if the value is null.
  public void put(String id, @Nullable BsonDocument value) {
    T kept = value == null ? null : read.apply(id, value);
    if (fallback != null) {
      putOnShards(id, value);
      return;
    }
    synchronized (this) {
      records.put(id, value);
      known.compute(id, (_, _) -> kept);
    }
  }

  /// Waits for the shards without this object's lock, which readers need.
  private void putOnShards(String id, @Nullable BsonDocument value) {
    // Updating the mirror needs all shards, so fail before the change if one is unavailable.
    database.readView().close();
    Records versions = new Records(database, VERSIONS);
    database.transact(
        transaction -> {
          records.put(transaction, id, value);
          return versions.put(
              transaction, kind, Values.document("at", new ObjectId().toHexString()));
        });
    updateMirror(database);
    refresh();
  }
}
