package dev.pinfold.shards.leader;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.Header;
import dev.pinfold.shards.map.MapUpdate;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.Transfer;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Stores the shard map in the directory's database.
record MapStore(Database database) {
  // The names of the collections are part of the stored format.
  private static final String HEADER = "header";
  private static final String NODES = "node";
  private static final String SHARDS = "shard";
  private static final String TRANSFERS = "transfer";
  private static final String COLLECTIONS = "listing";

  private RecordStore ledger(String collection) {
    return new RecordStore(database, collection);
  }

  /// Returns the complete map, or null if none is stored yet.
  @Nullable MapUpdate load() {
    Header header = ledger(HEADER).get(HEADER, Header.class);
    return header == null
        ? null
        : new MapUpdate(
            true,
            header,
            all(NODES, Node.class),
            all(SHARDS, Shard.class),
            all(TRANSFERS, Transfer.class),
            all(COLLECTIONS, CollectionInfo.class),
            MapUpdate.Removed.NONE);
  }

  private <T> List<T> all(String collection, Class<T> kind) {
    RecordStore ledger = ledger(collection);
    return ledger.ids().stream().map(id -> Objects.requireNonNull(ledger.get(id, kind))).toList();
  }

  /// Writes a map update in one commit.
  void save(MapUpdate update) {
    save(update, update.removed());
  }

  /// Replaces the stored map with a complete one, in one commit.
  void replace(MapUpdate whole) {
    save(
        whole,
        new MapUpdate.Removed(
            ledger(NODES).ids(),
            ledger(SHARDS).ids().stream().map(Integer::valueOf).toList(),
            ledger(TRANSFERS).ids().stream().map(Long::valueOf).toList(),
            ledger(COLLECTIONS).ids().stream().map(Integer::valueOf).toList()));
  }

  private void save(MapUpdate update, MapUpdate.Removed removed) {
    database.transact(
        transaction -> {
          ledger(HEADER).put(transaction, HEADER, update.header().stored());
          save(transaction, NODES, update.nodes(), Node::name, removed.nodes());
          save(transaction, SHARDS, update.shards(), Shard::id, removed.shards());
          save(transaction, TRANSFERS, update.transfers(), Transfer::id, removed.transfers());
          save(
              transaction,
              COLLECTIONS,
              update.listings(),
              CollectionInfo::number,
              removed.listings());
          return true;
        });
  }

  private <T extends Record> void save(
      DatabaseTransaction transaction,
      String collection,
      List<T> records,
      Function<T, Object> id,
      List<?> removed) {
    RecordStore ledger = ledger(collection);
    Set<Object> written = records.stream().map(id).collect(Collectors.toSet());
    records.forEach(each -> ledger.put(transaction, id.apply(each).toString(), each));
    removed.stream()
        .filter(each -> !written.contains(each))
        .forEach(each -> transaction.delete(ledger.collection(), each.toString()));
  }
}
