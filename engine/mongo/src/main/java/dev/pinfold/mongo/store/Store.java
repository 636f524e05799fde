package dev.pinfold.mongo.store;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Access;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.query.Explanation;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.transaction.UniqueValues;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Values;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// A database of the engine as MongoDB's clients see it. Nothing is written to it before they
/// write.
///
/// Safe for use by many threads.
public final class Store {
  /// Longer than a session lives.
  private static final Duration RECEIPTS_KEPT = Duration.ofHours(1);

  /// Says, in the commit of a write, that a session has made it. A driver that sends it again after
  /// a crash is not obeyed twice.
  public record Receipt(String session, long number) {}

  /// In a receipt: its number must not be committed any more.
  private static final String VOID = "void";

  final Database database;

  /// The documents that open transactions have written.
  final Map<List<String>, Transaction> claims = new ConcurrentHashMap<>();

  private final Clock clock;
  private final ChangeLog changes;
  private final Catalog catalog;
  private final Records receipts;

  public Store(Database database, Clock clock) {
    this.database = database;
    this.clock = clock;
    this.changes = new ChangeLog(database, clock);
    this.catalog = new Catalog(database, changes);
    this.receipts = new Records(database, "sessions");
  }

  public Catalog catalog() {
    return catalog;
  }

  public Indexes indexes() {
    return new Indexes(catalog);
  }

  public ChangeLog changes() {
    return changes;
  }

  /// The number of the last write of a session that was committed; -1 if none is known.
  public long lastReceipt(String session) {
    BsonDocument receipt = receipts.get(session);
    return receipt == null
        ? -1
        : receipt.getInt64("n").getValue() - (receipt.containsKey(VOID) ? 1 : 0);
  }

  /// Whether another server of the same shards has committed a transaction. If it has not, it never
  /// will.
  public boolean isCommittedElsewhere(Receipt receipt) {
    if (!database.isSharded()) {
      return false;
    }
    receipts.letEnd();
    return database.transact(
        database.access().writes(receipts.name(), receipt.session()),
        transaction -> {
          BsonDocument last = receipts.get(transaction, receipt.session());
          if (last != null && last.getInt64("n").getValue() >= receipt.number()) {
            return last.getInt64("n").getValue() == receipt.number() && !last.containsKey(VOID);
          }
          receipts.put(
              transaction,
              receipt.session(),
              Values.document("n", receipt.number(), VOID, true),
              clock.instant().plus(RECEIPTS_KEPT));
          return false;
        });
  }

  Snapshot forQuery() {
    return new Snapshot(database.queryView(), catalog, database.isSharded());
  }

  /// How a selection is found; null if by ids.
  public @Nullable Explanation explain(Namespace namespace, Selection selection) {
    List<Explanation> plans = new ArrayList<>();
    try (Snapshot snapshot = forQuery()) {
      snapshot.find(namespace, selection, plans::add).close();
    }
    return plans.isEmpty() ? null : plans.getFirst();
  }

  /// A document as it is now, without a lock.
  @Nullable BsonDocument get(Namespace namespace, String key) {
    return catalog.has(namespace) && Ids.fits(key)
        ? Ids.read(key, database.collection(namespace.stored()).get(key))
        : null;
  }

  /// Runs a transaction of the engine.
  ///
  /// @param body writes, and returns by collection what it has changed
  /// @return whether anything was
  boolean commit(
      Access access,
      Durability durability,
      @Nullable Receipt receipt,
      Function<DatabaseTransaction, List<Map.Entry<Namespace, Change>>> body) {
    if (receipt != null) {
      receipts.letEnd();
      access.writes(receipts.name(), receipt.session());
    }
    return database.transact(
        "command",
        access,
        durability,
        transaction -> {
          if (receipt != null && database.isSharded()) {
            // A driver may send a write again to another server.
            BsonDocument last = receipts.get(transaction, receipt.session());
            Code.INCOMPLETE_TRANSACTION_HISTORY.unless(
                last == null || last.getInt64("n").getValue() < receipt.number(),
                "another server has had this write: it is not made again");
          }
          List<Map.Entry<Namespace, Change>> made = body.apply(transaction);
          changes.record(transaction, made, catalog);
          if (receipt != null && !made.isEmpty()) {
            receipts.put(
                transaction,
                receipt.session(),
                Values.document("n", receipt.number()),
                clock.instant().plus(RECEIPTS_KEPT));
          }
          return !made.isEmpty();
        });
  }

  /// Writes a document, or the values at some paths of it.
  void write(
      DatabaseTransaction transaction,
      Namespace namespace,
      String key,
      Change change,
      List<List<String>> paths) {
    String collection = namespace.stored();
    BsonDocument before = change.before();
    BsonDocument after = change.after();
    if (after == null) {
      transaction.delete(collection, key);
      return;
    }
    try {
      if (before == null || paths.contains(List.of())) {
        if (!transaction.put(collection, key, Ids.write(after)) && before == null) {
          throw indexes().duplicate(namespace, Ids.INDEX, after);
        }
        return;
      }
      for (List<String> path : paths) {
        BsonValue value = Values.at(after, path);
        if (Collation.areIdentical(value, Values.at(before, path))) {
          continue;
        }
        if (Values.isMissing(value)) {
          transaction.remove(collection, key, Ids.path(path));
        } else {
          transaction.set(collection, key, Ids.path(path), StoredJson.write(value));
        }
      }
    } catch (ProblemException e) {
      throw UniqueValues.isDuplicate(e)
          ? indexes()
              .duplicate(namespace, String.valueOf(e.problem().details().get("index")), after)
          : e;
    }
  }
}
