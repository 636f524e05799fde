package dev.pinfold.mongo.store;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Access;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.ShardIsolation;
import dev.pinfold.documents.query.Explanation;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.transaction.UniqueValues;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Values;
import java.time.Clock;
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
  /// A record, committed with a write, of the session and transaction number that made it. It
  /// prevents a retry after a crash from being applied twice.
  ///
  /// @param tag the hash tag with which a sharded cluster stores the record, or null
  /// @param ofTransaction whether it is for a transaction rather than a retryable write
  public record Receipt(String session, long number, @Nullable String tag, boolean ofTransaction) {
    public Receipt withTag(@Nullable String other) {
      return new Receipt(session, number, other, ofTransaction);
    }
  }

  /// The response with which a receipt answers a retry.
  ///
  /// @param key the key of the document whose values the response can contain
  record Response(BsonDocument fields, String key) {}

  final Database database;

  /// The open transaction that has written each document.
  final Map<List<String>, Transaction> claims = new ConcurrentHashMap<>();

  private final ChangeLog changes;
  private final Catalog catalog;
  private final Receipts receipts;

  public Store(Database database, Clock clock) {
    this.database = database;

    this.changes = new ChangeLog(database, clock);
    this.catalog = new Catalog(database, changes);
    this.receipts = new Receipts(database, clock);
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

  /// Returns the transaction number of a session's last committed write, or -1 if none is known. A
  /// sharded cluster always returns -1, and checks the receipt with each write instead.
  public long lastReceipt(String session) {
    return receipts.last(session);
  }

  /// Returns the response of a committed write, or null if its receipt has none.
  public @Nullable BsonDocument storedResponse(Receipt receipt) {
    return receipts.response(receipt);
  }

  /// Returns whether another server of the sharded cluster has committed a transaction. If not, it
  /// prevents a later commit.
  public boolean isCommittedElsewhere(Receipt receipt) {
    return receipts.isCommittedElsewhere(receipt);
  }

  /// Does the same as [#isCommittedElsewhere] for a transaction whose hash tag is unknown.
  ///
  /// @throws dev.pinfold.mongo.values.CommandException if the outcome cannot be determined
  public boolean isCommittedWithAnyTag(Receipt receipt) {
    return receipts.isCommittedWithAnyTag(receipt);
  }

  Receipts receipts() {
    return receipts;
  }

  /// Returns the background tasks that a server of a sharded cluster must run periodically. Each
  /// may fail on its own while a shard is unavailable.
  public List<Runnable> shardMaintenance() {
    return database instanceof ShardIsolation shards
        ? List.of(
            catalog::maintainNotes,
            catalog.views()::maintain,
            changes::maintain,
            () -> shards.enableIsolation(() -> !receipts.hasEarlierReceipts()),
            receipts::createTtlIndexes)
        : List.of();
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
  /// @param response supplies the response for the receipt, after the body has changed something
  /// @param body performs the writes and returns their change events, which are built on demand
  /// @return whether anything changed
  boolean commit(
      Access access,
      Durability durability,
      @Nullable Receipt receipt,
      Supplier<@Nullable Response> response,
      Function<DatabaseTransaction, List<Supplier<BsonDocument>>> body) {
    List<Receipts.Location> locations =
        receipt == null ? List.of() : receipts.declare(receipt, access);
    changes.refresh();
    return database.transact(
        "command",
        access,
        durability,
        transaction -> {
          if (receipt != null) {
            receipts.requireNew(transaction, receipt, locations);
          }
          List<Supplier<BsonDocument>> made = body.apply(transaction);
          changes.record(transaction, made);
          if (receipt != null && !made.isEmpty()) {
            receipts.putCommitted(transaction, receipt, locations, response.get());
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
