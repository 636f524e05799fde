package dev.pinfold.documents;

import dev.pinfold.documents.lock.rules.LockRequest;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.storage.DocumentLayout;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.transaction.CollectionState;
import dev.pinfold.documents.transaction.Collections;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.transaction.Indexes;
import dev.pinfold.documents.transaction.Part;
import dev.pinfold.documents.transaction.PartReader;
import dev.pinfold.documents.transaction.Transaction;
import dev.pinfold.documents.value.JsonWriter;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.TypeCounts;
import dev.pinfold.documents.value.ValueReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A collection of an embedded (in-process) database.
final class LocalCollection extends Collection {
  private final Engine engine;
  private volatile CollectionState state;
  private final Durability durability;

  LocalCollection(Engine engine, CollectionState state, Durability durability) {
    this.engine = engine;
    this.state = state;
    this.durability = durability;
  }

  /// Returns the collection's current state, recreating the collection if it was dropped.
  private CollectionState state() {
    CollectionState now = state;
    if (now.isDropped()) {
      now = engine.collection(now.name());
      state = now;
    }
    return now;
  }

  @Override
  public Collection with(Durability other) {
    return new LocalCollection(engine, state(), other);
  }

  @Override
  public String name() {
    return state().name();
  }

  @Override
  public long count() {
    return state().count();
  }

  @Override
  public Schema schema() {
    return state().schema();
  }

  @Override
  public int schemaVersion() {
    return engine.schemaVersion(state());
  }

  private <T> T transact(String label, Function<Transaction, T> body) {
    return engine.transact(label, durability, List.of(), body);
  }

  @Override
  public boolean put(String id, byte[] json) {
    return transact("put", transaction -> transaction.put(state(), id, json));
  }

  @Override
  public void insert(String id, byte[] json) {
    transact(
        "insert",
        transaction -> {
          transaction.insert(state(), id, json);
          return Boolean.TRUE;
        });
  }

  @Override
  public boolean delete(String id) {
    return transact("delete", transaction -> transaction.delete(state(), id));
  }

  @Override
  public void set(String id, Path path, byte[] json) {
    transact(
        "set",
        transaction -> {
          transaction.set(state(), id, path, json);
          return Boolean.TRUE;
        });
  }

  @Override
  public boolean remove(String id, Path path) {
    return transact("remove", transaction -> transaction.remove(state(), id, path));
  }

  @Override
  public int insertElement(String id, Path array, int position, byte[] json) {
    return transact(
        "insert element",
        transaction -> transaction.insertElement(state(), id, array, position, json));
  }

  @Override
  public @Nullable ValueReader read(String id) {
    byte[] key = engine.documentKey(state(), id);
    byte[] packed = engine.store().documents().get(key);
    if (packed == null) {
      return null;
    }
    if (DocumentLayout.isSpread(packed)) {
      // Several records are read from a snapshot.
      try (Store.View view = engine.store().view()) {
        packed = DocumentLayout.read(view, key);
        if (packed == null) {
          return null;
        }
      }
    }
    return new ValueReader(packed, state().schema());
  }

  @Override
  public byte @Nullable [] get(String id, Path path) {
    Part part = PartReader.read(engine, state(), id, path);
    return part == null ? null : JsonWriter.toJson(part.packed(), 0, part.node(), state().schema());
  }

  @Override
  public void drop() {
    new Collections(engine).drop(state());
  }

  @Override
  public void rename(String name) {
    new Collections(engine).rename(state(), name);
  }

  @Override
  public void createIndex(
      String name, List<Path> paths, IndexOptions options, IndexRule rule, LongConsumer progress) {
    IndexDefinition.refuseId(paths);
    try (ReadView view = new LocalView(engine)) {
      IndexDefinition.refusePositions(paths, view.source(state().name())::mayHaveArrays);
    }
    IndexDefinition wanted = new IndexDefinition(0, name, paths, options.sparse());
    new Indexes(engine).create(state(), wanted, rule, progress);
  }

  @Override
  public boolean dropIndex(String name) {
    return new Indexes(engine).drop(state(), name);
  }

  @Override
  public List<IndexDefinition> indexes() {
    return state().readableIndexes();
  }

  @Override
  public IndexRule rule(IndexDefinition index) {
    return state().rule(index);
  }

  @Override
  public void copy(Map<String, ValueReader> documents) {
    CollectionState to = state();
    engine.transact(
        "copy",
        durability,
        documents.keySet().stream()
            .map(id -> new LockRequest.WriteDocument(to.id(), id.getBytes(StandardCharsets.UTF_8)))
            .toList(),
        transaction -> {
          documents.forEach((id, document) -> transaction.copy(to, id, document));
          return Boolean.TRUE;
        });
  }

  @Override
  protected ReadView view() {
    return new LocalView(engine);
  }

  @Override
  protected <T> T inTransaction(String label, Function<DatabaseTransaction, T> body) {
    return transact(label, transaction -> body.apply(new LocalTransaction(engine, transaction)));
  }

  @Override
  protected void emptied() {
    new Collections(engine).renewIfEmpty(state());
  }

  @Override
  protected Importer.Destination destination() {
    return new Imported(engine, state());
  }

  private record Imported(Engine engine, CollectionState state) implements Importer.Destination {
    @Override
    public int documentBytesMax() {
      return engine.options().values().documentBytesMax();
    }

    @Override
    public NodeNames names() {
      return state.schema();
    }

    @Override
    public byte[] encode(byte[] json, TypeCounts values) {
      return engine.encode(state, json, values);
    }

    @Override
    public void verifyId(String id) {
      engine.documentKey(state, id);
    }

    @Override
    public void write(List<Importer.Ready> documents) {
      List<LockRequest> requests = new ArrayList<>(documents.size());
      for (Importer.Ready document : documents) {
        requests.add(
            new LockRequest.WriteDocument(
                state.id(), document.id().getBytes(StandardCharsets.UTF_8)));
      }
      engine.transact(
          "import",
          Durability.BUFFERED,
          requests,
          transaction -> {
            for (Importer.Ready document : documents) {
              transaction.put(state, document.id(), document.packed(), document.values());
            }
            return Boolean.TRUE;
          });
    }

    @Override
    public void sync() {
      engine.sync();
    }
  }
}
