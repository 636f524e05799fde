package dev.pinfold.mongo.store;

import dev.pinfold.documents.Access;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.ShardIsolation;
import dev.pinfold.documents.query.HashTags;
import dev.pinfold.mongo.store.Store.Receipt;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Values;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Stores the [Receipt]s. A session has one record, and in a sharded cluster also one for each hash
/// tag that it has written to, on that tag's shard.
///
/// Releases before 1.0.0 stored only the session's record. A write with a hash tag therefore uses
/// both records until isolation is enabled, which waits for those stored receipts to expire.
///
/// Safe for use by many threads.
final class Receipts {
  /// The retention of receipts, which exceeds the session timeout.
  private static final Duration KEPT = Duration.ofHours(1);

  private static final String NUMBER = "n";

  /// The field in a receipt that marks its transaction number as aborted.
  private static final String VOID = "void";

  /// The field that distinguishes a receipt on shards from that of an earlier release.
  private static final String KNOWS_TAGS = "tags";

  private static final String RESPONSE = "response";

  /// The field of a receipt whose response is stored with the hash tag of its document.
  private static final String APART = "apart";

  /// A larger response is not stored, because it would double the cost of the write.
  private static final int RESPONSE_BYTES_MAX = 16 << 10;

  /// The place of one record.
  record Location(Records records, String id) {}

  private final Database database;
  private final Clock clock;
  private final Records bySession;
  private final Records writesByTag;
  private final Records commitsByTag;
  private final Records responses;

  Receipts(Database database, Clock clock) {
    this.database = database;
    this.clock = clock;
    this.bySession = new Records(database, "sessions");
    this.writesByTag = new Records(database, "receipts");
    this.commitsByTag = new Records(database, "commits");
    this.responses = new Records(database, "responses");
  }

  /// See [Store#lastReceipt].
  long last(String session) {
    BsonDocument receipt = database.isSharded() ? null : bySession.get(session);
    return receipt == null ? -1 : number(receipt) - (receipt.containsKey(VOID) ? 1 : 0);
  }

  private static long number(BsonDocument receipt) {
    return receipt.getInt64(NUMBER).getValue();
  }

  private List<Location> locate(Receipt receipt) {
    Location ofSession = new Location(bySession, receipt.session());
    String id = receipt.tag() == null ? null : receipt.tag() + receipt.session();
    if (id == null || !Ids.fits(id) || !(database instanceof ShardIsolation shards)) {
      return List.of(ofSession);
    }
    Location ofTag = new Location(receipt.ofTransaction() ? commitsByTag : writesByTag, id);
    return shards.isIsolationEnabled() ? List.of(ofTag) : List.of(ofTag, ofSession);
  }

  /// Declares a transaction's writes of a receipt, and returns their locations.
  List<Location> declare(Receipt receipt, Access access) {
    // An index build needs all shards, so there it is left to the background task.
    if (!database.isSharded()) {
      bySession.letEnd();
    }
    List<Location> locations = locate(receipt);
    locations.forEach(at -> access.writes(at.records().name(), at.id()));
    return locations;
  }

  /// Fails if another server of a sharded cluster has processed the write, which a driver may retry
  /// on any server.
  void requireNew(DatabaseTransaction transaction, Receipt receipt, List<Location> locations) {
    if (database.isSharded()) {
      locations.forEach(at -> requireOlder(at.records().get(transaction, at.id()), receipt));
    }
  }

  /// Fails if another server of a sharded cluster has processed the write, and takes no locks.
  void requireNew(Receipt receipt) {
    if (database.isSharded()) {
      locate(receipt).forEach(at -> requireOlder(at.records().get(at.id()), receipt));
    }
  }

  private static void requireOlder(@Nullable BsonDocument last, Receipt receipt) {
    Code.INCOMPLETE_TRANSACTION_HISTORY.unless(
        last == null || number(last) < receipt.number(),
        "cannot retry the write: it has already been processed, and its response is not available on this server");
  }

  /// See [Store#storedResponse].
  @Nullable BsonDocument response(Receipt receipt) {
    for (Location at : locate(receipt)) {
      BsonDocument last = at.records().get(at.id());
      if (last != null && number(last) == receipt.number()) {
        BsonDocument holder =
            last.containsKey(APART)
                ? responses.findBySuffix(
                    "}" + receipt.session(), each -> number(each) == receipt.number())
                : last;
        return holder == null ? null : holder.getDocument(RESPONSE, null);
      }
    }
    return null;
  }

  void putCommitted(
      DatabaseTransaction transaction,
      Receipt receipt,
      List<Location> locations,
      Store.@Nullable Response response) {
    if (response == null
        || response.fields().values().stream().mapToLong(Values::size).sum() > RESPONSE_BYTES_MAX) {
      put(transaction, receipt, locations, new BsonDocument());
      return;
    }
    String tag = database.isSharded() ? HashTags.of(response.key()) : null;
    if (tag == null
        || response.fields().values().stream().allMatch(BsonValue::isNumber)
        || locations.stream().allMatch(at -> at.id().startsWith(tag))) {
      put(transaction, receipt, locations, Values.document(RESPONSE, response.fields()));
      return;
    }
    // The hash tag may belong to a home region, which the document's values must not leave.
    String id = tag + receipt.session();
    if (Ids.fits(id)) {
      BsonDocument record = Values.document(NUMBER, receipt.number(), RESPONSE, response.fields());
      responses.put(transaction, id, record, clock.instant().plus(KEPT));
    }
    put(transaction, receipt, locations, Values.document(APART, true));
  }

  private void put(
      DatabaseTransaction transaction,
      Receipt receipt,
      List<Location> locations,
      BsonDocument outcome) {
    BsonDocument record =
        Values.document(NUMBER, receipt.number(), KNOWS_TAGS, database.isSharded() ? true : null);
    record.putAll(outcome);
    for (Location at : locations) {
      at.records().put(transaction, at.id(), record, clock.instant().plus(KEPT));
    }
  }

  /// See [Store#isCommittedElsewhere].
  boolean isCommittedElsewhere(Receipt receipt) {
    if (!database.isSharded()) {
      return false;
    }
    Access access = database.access();
    List<Location> locations = declare(receipt, access);
    return database.transact(
        access,
        transaction -> {
          List<BsonDocument> current =
              locations.stream()
                  .map(at -> at.records().get(transaction, at.id()))
                  .filter(Objects::nonNull)
                  .filter(last -> number(last) >= receipt.number())
                  .toList();
          if (current.isEmpty()) {
            put(transaction, receipt, locations, Values.document(VOID, true));
          }
          return current.stream()
              .anyMatch(last -> number(last) == receipt.number() && !last.containsKey(VOID));
        });
  }

  /// Returns whether a transaction that starts now stores its receipt with its hash tag. If so, the
  /// collection for such receipts exists afterwards, which [#isCommittedWithAnyTag] relies on.
  boolean enableCommitsByTag(String tag) {
    if (!(database instanceof ShardIsolation shards) || !shards.isIsolationEnabled()) {
      return false;
    }
    if (!commitsByTag.exists()) {
      database.transact(database.access().writes(commitsByTag.name(), tag), _ -> true);
    }
    return true;
  }

  /// Without the hash tag, a commit that is still in flight cannot be prevented. So a missing
  /// receipt proves nothing, unless no transaction has ever used a hash tag.
  boolean isCommittedWithAnyTag(Receipt receipt) {
    if (!database.isSharded() || !commitsByTag.exists()) {
      return isCommittedElsewhere(receipt);
    }
    BsonDocument last = bySession.get(receipt.session());
    if (last == null || number(last) != receipt.number()) {
      last =
          commitsByTag.findBySuffix(
              "}" + receipt.session(), each -> number(each) == receipt.number());
    }
    if (last == null) {
      throw Code.HOST_UNREACHABLE.of(
          "this server cannot determine the outcome of the transaction without its recoveryToken: retry the commit on the server that ran it");
    }
    return !last.containsKey(VOID);
  }

  /// Returns whether a receipt of an earlier release has not expired yet.
  boolean hasEarlierReceipts() {
    return bySession.findBySuffix("", receipt -> !receipt.containsKey(KNOWS_TAGS)) != null;
  }

  void createTtlIndexes() {
    bySession.letEndIfUsed();
    writesByTag.letEndIfUsed();
    commitsByTag.letEndIfUsed();
    responses.letEndIfUsed();
  }
}
