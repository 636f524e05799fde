package dev.pinfold.shards.leader;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.shards.map.Amendment;
import dev.pinfold.shards.map.Header;
import dev.pinfold.shards.map.Listing;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.Transfer;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The records of a map in the directory's database.
record MapStore(Database database) {
  // The names of the collections are part of the stored format.
  private static final String HEADER = "header";
  private static final String NODES = "node";
  private static final String SHARDS = "shard";
  private static final String TRANSFERS = "transfer";
  private static final String COLLECTIONS = "listing";

  private Ledger ledger(String collection) {
    return new Ledger(database, collection);
  }

  /// Null if it has none yet.
  @Nullable Amendment load() {
    Header header = ledger(HEADER).get(HEADER, Header.class);
    return header == null
        ? null
        : new Amendment(
            true,
            header,
            all(NODES, Node.class),
            all(SHARDS, Shard.class),
            all(TRANSFERS, Transfer.class),
            all(COLLECTIONS, Listing.class),
            Amendment.Removed.NONE);
  }

  private <T> List<T> all(String collection, Class<T> kind) {
    Ledger ledger = ledger(collection);
    return ledger.ids().stream().map(id -> Objects.requireNonNull(ledger.get(id, kind))).toList();
  }

  /// Writes an amendment in one commit.
  void save(Amendment amendment) {
    Amendment.Removed removed = amendment.removed();
    database.transact(
        transaction -> {
          ledger(HEADER).put(transaction, HEADER, amendment.header());
          save(transaction, NODES, amendment.nodes(), Node::name, removed.nodes());
          save(transaction, SHARDS, amendment.shards(), Shard::id, removed.shards());
          save(transaction, TRANSFERS, amendment.transfers(), Transfer::id, removed.transfers());
          save(transaction, COLLECTIONS, amendment.listings(), Listing::number, removed.listings());
          return true;
        });
  }

  private <T extends Record> void save(
      DatabaseTransaction transaction,
      String collection,
      List<T> records,
      Function<T, Object> id,
      List<?> removed) {
    Ledger ledger = ledger(collection);
    records.forEach(each -> ledger.put(transaction, id.apply(each).toString(), each));
    removed.forEach(each -> transaction.delete(ledger.collection(), each.toString()));
  }
}
