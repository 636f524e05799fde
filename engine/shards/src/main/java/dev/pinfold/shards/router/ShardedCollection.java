package dev.pinfold.shards.router;

import dev.pinfold.documents.Collection;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.Importer;
import dev.pinfold.documents.IndexOptions;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.documents.transaction.UniqueValues;
import dev.pinfold.documents.value.JsonEncoder;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.Portable;
import dev.pinfold.documents.value.TypeCounts;
import dev.pinfold.documents.value.ValueLimits;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.Index;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A collection in a sharded cluster. A write returns once a majority of replicas has it on disk.
final class ShardedCollection extends Collection {
  private final Catalog catalog;
  private volatile String name;

  ShardedCollection(Catalog catalog, String name) {
    Engine.requireName(name);
    this.catalog = catalog;
    this.name = name;
  }

  @Override
  protected ReadView view() {
    return new ShardedView(catalog.router(), catalog, false);
  }

  @Override
  protected <T> T inTransaction(String label, Function<DatabaseTransaction, T> body) {
    return ShardedTransaction.run(catalog, label, List.of(), false, body);
  }

  private <T> T write(String label, Function<ShardedTransaction, T> operation) {
    return ShardedTransaction.run(catalog, label, List.of(), true, operation);
  }

  /// Does nothing: shards keep their schemas.
  @Override
  protected void emptied() {}

  /// Does nothing, because counting the documents would need all shards.
  @Override
  protected void afterDeleteAll() {}

  @Override
  public Collection with(Durability other) {
    return this;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public long count() {
    return catalog.count(name);
  }

  @Override
  public Schema schema() {
    return catalog.schema(name, Filter.all());
  }

  @Override
  public int schemaVersion() {
    return schema().size();
  }

  @Override
  public boolean put(String id, byte[] json) {
    return write("put", transaction -> transaction.put(name, id, json));
  }

  @Override
  public void insert(String id, byte[] json) {
    write(
        "insert",
        transaction -> {
          transaction.insert(name, id, json);
          return true;
        });
  }

  @Override
  public boolean delete(String id) {
    return write("delete", transaction -> transaction.delete(name, id));
  }

  @Override
  public void set(String id, Path path, byte[] json) {
    write(
        "set",
        transaction -> {
          transaction.set(name, id, path, json);
          return true;
        });
  }

  @Override
  public boolean remove(String id, Path path) {
    return write("remove", transaction -> transaction.remove(name, id, path));
  }

  @Override
  public int insertElement(String id, Path array, int position, byte[] json) {
    return write(
        "insert element",
        transaction -> transaction.insertElement(name, id, array, position, json));
  }

  @Override
  public void copy(Map<String, ValueReader> documents) {
    Map<String, byte[]> portable = new LinkedHashMap<>();
    documents.forEach((id, document) -> portable.put(id, document.portable()));
    write("copy", transaction -> transaction.putAll(name, portable));
  }

  @Override
  public @Nullable ValueReader read(String id) {
    byte[] document = fetch(id, null);
    return document == null ? null : Portable.reader(document);
  }

  @Override
  public byte @Nullable [] get(String id, Path path) {
    return fetch(id, path.toString());
  }

  private byte @Nullable [] fetch(String id, @Nullable String path) {
    catalog.requireWhole();
    Router router = catalog.router();
    int slot = catalog.slot(id);
    return router.retry(
        () -> {
          Route route = router.route(slot);
          CollectionInfo listing = catalog.find(name);
          return listing == null
              ? null
              : router
                  .ask(
                      route.shard(),
                      new Request.Get(route, listing.number(), id, path),
                      Reply.Done.class)
                  .value();
        });
  }

  @Override
  public void drop() {
    catalog.drop(name);
  }

  @Override
  public void rename(String other) {
    catalog.rename(name, other);
    name = other;
  }

  @Override
  public void createIndex(
      String index, List<Path> paths, IndexOptions options, IndexRule rule, LongConsumer progress) {
    IndexDefinition.refuseId(paths);
    try (ShardedView view = new ShardedView(catalog.router(), catalog, false)) {
      IndexDefinition.refusePositions(paths, view.source(name)::mayHaveArrays);
    }
    IndexDefinition wanted = new IndexDefinition(0, index, paths, options.sparse());
    rule.check(wanted);
    catalog.createIndex(name, Index.of(wanted, rule), this::requireDistinct);
    progress.accept(count());
  }

  /// Checks the existing documents for duplicates. Writes enforce a unique index only from the time
  /// when all shards have built it.
  private void requireDistinct(Index index) {
    if (!index.unique()) {
      return;
    }
    IndexDefinition definition = index.definition();
    byte[] before = {};
    try (ShardedView view = new ShardedView(catalog.router(), catalog, true);
        RecordCursor entries =
            view.source(name).entries(definition, new byte[0], new byte[] {(byte) 0xFF}, false)) {
      while (entries.next()) {
        byte[] values = IndexEntry.values(entries.key(), definition.fields());
        if (Arrays.equals(values, before)) {
          throw UniqueValues.duplicate(
              index.name(),
              definition.sources().stream().map(Path::toString).toList(),
              Keys.id(IndexEntry.documentKey(entries.key(), definition.fields()), 0));
        }
        before = values;
      }
    }
  }

  @Override
  public boolean dropIndex(String index) {
    return catalog.dropIndex(name, index);
  }

  @Override
  public List<IndexDefinition> indexes() {
    CollectionInfo listing = catalog.find(name);
    return listing == null ? List.of() : listing.ready();
  }

  @Override
  public IndexRule rule(IndexDefinition index) {
    CollectionInfo listing = catalog.find(name);
    Index known = listing == null ? null : listing.index(index.name());
    return known == null ? IndexRule.NONE : known.rule();
  }

  @Override
  protected Importer.Destination destination() {
    ValueLimits limits = EngineOptions.DEFAULT.values();
    JsonEncoder encoder = new JsonEncoder(limits);
    Schema names = new Schema(name, EngineOptions.DEFAULT.schemaNodesMax(), limits.nameBytesMax());
    return new Importer.Destination() {
      @Override
      public int documentBytesMax() {
        return limits.documentBytesMax();
      }

      @Override
      public NodeNames names() {
        return names;
      }

      @Override
      public byte[] encode(byte[] json, TypeCounts values) {
        return encoder.encode(json, 0, json.length, NodeNames.ROOT, names, values);
      }

      @Override
      public void verifyId(String id) {
        catalog.slot(id);
      }

      @Override
      public void write(List<Importer.Ready> documents) {
        Map<String, ValueReader> last = new LinkedHashMap<>();
        documents.forEach(each -> last.put(each.id(), new ValueReader(each.packed(), names)));
        copy(last);
      }

      // Every write is already durable.
      @Override
      public void sync() {}
    };
  }
}
