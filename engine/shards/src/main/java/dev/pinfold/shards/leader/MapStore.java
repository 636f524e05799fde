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
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The records of a map in the directory's database.
record MapStore(Database database) {
  private static final String HEADER = "header";

  private Ledger ledger(Class<?> kind) {
    return new Ledger(database, kind.getSimpleName().toLowerCase(Locale.ROOT));
  }

  /// Null if it has none yet.
  @Nullable Amendment load() {
    Header header = ledger(Header.class).get(HEADER, Header.class);
    return header == null
        ? null
        : new Amendment(
            true,
            header,
            all(Node.class),
            all(Shard.class),
            all(Transfer.class),
            all(Listing.class),
            Amendment.Removed.NONE);
  }

  private <T> List<T> all(Class<T> kind) {
    Ledger ledger = ledger(kind);
    return ledger.ids().stream().map(id -> Objects.requireNonNull(ledger.get(id, kind))).toList();
  }

  /// Writes an amendment in one commit.
  void save(Amendment amendment) {
    Amendment.Removed removed = amendment.removed();
    database.transact(
        transaction -> {
          ledger(Header.class).put(transaction, HEADER, amendment.header());
          save(transaction, Node.class, amendment.nodes(), Node::name, removed.nodes());
          save(transaction, Shard.class, amendment.shards(), Shard::id, removed.shards());
          save(
              transaction,
              Transfer.class,
              amendment.transfers(),
              Transfer::id,
              removed.transfers());
          save(
              transaction,
              Listing.class,
              amendment.listings(),
              Listing::number,
              removed.listings());
          return true;
        });
  }

  private <T extends Record> void save(
      DatabaseTransaction transaction,
      Class<T> kind,
      List<T> records,
      Function<T, Object> id,
      List<?> removed) {
    Ledger ledger = ledger(kind);
    records.forEach(each -> ledger.put(transaction, id.apply(each).toString(), each));
    removed.forEach(each -> transaction.delete(ledger.collection(), each.toString()));
  }
}
