package dev.pinfold.mongo.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.query.Rows;
import dev.pinfold.documents.query.Sort;
import dev.pinfold.documents.query.TextPattern;
import dev.pinfold.documents.value.Path;
import dev.pinfold.mongo.values.Values;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.bson.BsonDocument;
import org.bson.RawBsonDocument;
import org.bson.codecs.BsonDocumentCodec;
import org.jspecify.annotations.Nullable;

/// The server's internal records, in a collection that clients cannot access. They may contain any
/// BSON value and may have a TTL.
public final class Records {
  private static final int UNCOUNTED_BYTES_MAX = 1 << 10;

  /// The ratio of heap size to stored size of a record that consists of small values.
  private static final int DECODED_FACTOR = 12;

  private final Database database;
  private final String name;
  private volatile boolean indexed;

  public Records(Database database, String kind) {
    this.database = database;
    this.name = "$" + kind;
  }

  String name() {
    return name;
  }

  public @Nullable BsonDocument get(String id) {
    byte[] json =
        database.collectionNumber(name) < 0 || id.isEmpty() || !Ids.fits(id)
            ? null
            : database.collection(name).get(id);
    return json == null ? null : parse(json);
  }

  /// Returns records in their stored form, with null for those that do not exist.
  List<byte @Nullable []> stored(List<String> ids) {
    try (ReadView view = database.queryView()) {
      return view.get(name, ids);
    }
  }

  static BsonDocument parse(byte[] json) {
    if (json.length > UNCOUNTED_BYTES_MAX) {
      Operation.current().reserveDocument((long) DECODED_FACTOR * json.length);
    }
    return new RawBsonDocument(
            Base64.getDecoder()
                .decode(StoredJson.read(json).asDocument().getString("bson").getValue()))
        .decode(new BsonDocumentCodec());
  }

  public Map<String, BsonDocument> all() {
    Map<String, BsonDocument> all = new TreeMap<>();
    if (database.collectionNumber(name) >= 0) {
      try (ReadView view = database.queryView();
          DocumentCursor cursor = view.scan(name, null)) {
        while (cursor.next()) {
          all.put(cursor.id(), parse(cursor.json()));
        }
      }
    }
    return all;
  }

  /// Returns whether a record was ever stored.
  boolean exists() {
    return database.collectionNumber(name) >= 0;
  }

  /// Scans for a record that satisfies a condition and whose id has a suffix. Returns null if there
  /// is none.
  @Nullable BsonDocument findBySuffix(String suffix, Predicate<BsonDocument> condition) {
    Filter ids =
        new Filter.Regex(Path.of("_id"), TextPattern.parse(Pattern.quote(suffix) + "$", ""));
    try (ReadView view = database.queryView();
        Rows rows = view.rows(name, new Query(ids, Sort.NONE, 0, null))) {
      while (rows.next()) {
        BsonDocument record = parse(rows.json());
        if (condition.test(record)) {
          return record;
        }
      }
      return null;
    }
  }

  /// Durably stores a record, or removes it if the value is null.
  public void put(String id, @Nullable BsonDocument value) {
    database.transact(transaction -> put(transaction, id, value));
  }

  boolean put(DatabaseTransaction transaction, String id, @Nullable BsonDocument value) {
    return value == null
        ? transaction.delete(name, id)
        : transaction.put(name, id, json(value, null));
  }

  @Nullable BsonDocument get(DatabaseTransaction transaction, String id) {
    byte[] json = transaction.get(name, id);
    return json == null ? null : parse(json);
  }

  /// Stores a record that expires once [#letEnd] has been called.
  void put(DatabaseTransaction transaction, String id, BsonDocument value, Instant until) {
    // Round up to the hour, so that the TTL index entry rarely changes.
    transaction.put(
        name,
        id,
        json(value, until.truncatedTo(ChronoUnit.HOURS).plus(Duration.ofHours(1)).toString()));
  }

  private static byte[] json(BsonDocument value, @Nullable String until) {
    ByteBuffer bson = new RawBsonDocument(value, new BsonDocumentCodec()).getByteBuffer().asNIO();
    return StoredJson.write(
        Values.document(
            "bson", UTF_8.decode(Base64.getEncoder().encode(bson)).toString(), "until", until));
  }

  /// Creates the TTL index if a record was ever stored.
  void letEndIfUsed() {
    if (!indexed && exists()) {
      letEnd();
    }
  }

  /// Creates the TTL index if it does not exist. Must not be called in a transaction.
  void letEnd() {
    if (!indexed) {
      synchronized (this) {
        if (database.collection(name).indexes().isEmpty()) {
          Catalog.ensureIndex(
              database.collection(name),
              "until",
              IndexRule.endingAfter(Duration.ZERO),
              Path.of("until"));
        }
        indexed = true;
      }
    }
  }
}
