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
import java.util.function.Supplier;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Presents an engine database to MongoDB clients. Nothing is written to it until a client writes.
///
/// Safe for use by many threads.
public final class Store {
  /// The retention of receipts, which exceeds the session timeout.
  private static final Duration RECEIPTS_KEPT = Duration.ofHours(1);

  /// A record, committed with a write, of the session and transaction number that made it. It
  /// prevents a retry after a crash from being applied twice.
  public record Receipt(String session, long number) {}

  /// The field in a receipt that marks its transaction number as aborted.
  private static final String VOID = "void";

  final Database database;

  /// The open transaction that has written each document.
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

  /// Returns the transaction number of a session's last committed write, or -1 if none is known.
  public long lastReceipt(String session) {
    BsonDocument receipt = receipts.get(session);
    return receipt == null
        ? -1
        : receipt.getInt64("n").getValue() - (receipt.containsKey(VOID) ? 1 : 0);
  }

  /// Returns whether another server of the sharded cluster has committed a transaction. If not, it
  /// prevents a later commit.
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
    return catalog.snapshot();
  }

  /// Returns the plan for a query, or null if it is a lookup by id.
  public @Nullable Explanation explain(Namespace namespace, Selection selection) {
    List<Explanation> plans = new ArrayList<>();
    try (Snapshot snapshot = forQuery()) {
      snapshot.find(namespace, selection, plans::add).close();
    }
    return plans.isEmpty() ? null : plans.getFirst();
  }

  /// Reads the current version of a document without a lock.
  @Nullable BsonDocument get(Namespace namespace, String key) {
    return catalog.has(namespace) && Ids.fits(key)
        ? Ids.read(key, database.collection(namespace.stored()).read(key))
        : null;
  }

  BsonDocument event(Namespace namespace, Change change) {
    return change.event(namespace, catalog.keepsImages(namespace));
  }

  /// Runs an engine transaction.
  ///
  /// @param body performs the writes and returns their change events, which are built on demand
  /// @return whether anything changed
  boolean commit(
      Access access,
      Durability durability,
      @Nullable Receipt receipt,
      Function<DatabaseTransaction, List<Supplier<BsonDocument>>> body) {
    if (receipt != null) {
      receipts.letEnd();
      access.writes(receipts.name(), receipt.session());
    }
    changes.refresh();
    return database.transact(
        "command",
        access,
        durability,
        transaction -> {
          if (receipt != null && database.isSharded()) {
            // A driver may retry a write on another server.
            BsonDocument last = receipts.get(transaction, receipt.session());
            Code.INCOMPLETE_TRANSACTION_HISTORY.unless(
                last == null || last.getInt64("n").getValue() < receipt.number(),
                "cannot retry the write: another server has already processed it");
          }
          List<Supplier<BsonDocument>> made = body.apply(transaction);
          changes.record(transaction, made);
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

  /// Writes a whole document, or only the values at the given paths.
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
    new ParallelArrays(catalog, namespace).check(before, after);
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
