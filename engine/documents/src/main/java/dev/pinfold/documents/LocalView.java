package dev.pinfold.documents;

import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.storage.DocumentLayout;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.transaction.CollectionState;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.value.ValueReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A snapshot of an embedded (in-process) database.
class LocalView extends ReadView {
  private static final int GET_MAX = 256;

  private final Engine engine;
  private final Map<Integer, List<IndexDefinition>> indexes = new HashMap<>();
  private final Store.View view;

  LocalView(Engine engine) {
    this.engine = engine;
    // An index that is complete before the snapshot is taken is complete in it.
    for (CollectionState collection : engine.unsortedCollections()) {
      indexes.put(collection.id(), collection.readableIndexes());
    }
    this.view = engine.store().view();
  }

  @Override
  public @Nullable ValueReader read(String collection, String id) {
    CollectionState state = engine.find(collection);
    if (state == null) {
      return null;
    }
    byte[] packed = DocumentLayout.read(view, engine.documentKey(state, id));
    return packed == null ? null : new ValueReader(packed, state.schema());
  }

  @Override
  public List<@Nullable ValueReader> read(String collection, List<String> ids) {
    CollectionState state = engine.find(collection);
    List<@Nullable ValueReader> documents = new ArrayList<>(ids.size());
    for (int first = 0; first < ids.size(); first += GET_MAX) {
      List<byte[]> keys = new ArrayList<>();
      for (String id : ids.subList(first, Math.min(ids.size(), first + GET_MAX))) {
        if (state == null) {
          documents.add(null);
        } else {
          keys.add(engine.documentKey(state, id));
        }
      }
      if (state != null) {
        get(state, keys, documents);
      }
    }
    return documents;
  }

  private void get(
      CollectionState state, List<byte[]> keys, List<@Nullable ValueReader> documents) {
    List<byte @Nullable []> records = view.get(keys);
    for (int i = 0; i < keys.size(); i++) {
      byte[] record = records.get(i);
      documents.add(
          record == null
              ? null
              : new ValueReader(DocumentLayout.whole(view, keys.get(i), record), state.schema()));
    }
  }

  @Override
  public long counter(String name) {
    return engine.counter(view, name);
  }

  @Override
  public void counters(String prefix, BiConsumer<String, Long> action) {
    engine.counters(view, prefix, action);
  }

  @Override
  public long[] counterArray(String name) {
    return engine.counterArray(view, name);
  }

  @Override
  public void counterArrays(String prefix, BiConsumer<String, long[]> action) {
    engine.counterArrays(view, prefix, action);
  }

  @Override
  public void close() {
    view.close();
  }

  @Override
  protected CollectionSource source(String collection) {
    CollectionState state = engine.collection(collection);
    return new CollectionSource(
        engine, state, view, this::entries, indexes.getOrDefault(state.id(), List.of()), false);
  }

  @Override
  public Schema schema(String collection, Filter filter) {
    return engine.collection(collection).schema();
  }

  @Override
  protected @Nullable IndexDefinition index(String collection, String name) {
    CollectionState state = engine.find(collection);
    if (state != null) {
      for (IndexDefinition each : indexes.getOrDefault(state.id(), List.of())) {
        if (each.name().equals(name)) {
          return each;
        }
      }
    }
    return null;
  }

  @Override
  protected RecordCursor entries(
      String collection, IndexDefinition index, byte[] from, byte[] to, boolean down) {
    return entries(from, to, down);
  }

  private RecordCursor entries(byte[] from, byte[] to, boolean down) {
    return down ? view.scanDown(Table.INDEXES, from, to) : view.scan(Table.INDEXES, from, to);
  }
}
