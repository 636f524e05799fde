package dev.pinfold.pins.documents;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.IndexCursor;
import dev.pinfold.documents.IndexOptions;
import dev.pinfold.documents.ReadView;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A registry in the document engine, with one collection per kind.
public final class DocumentRegistry implements Registry {

  /// Kinds of which there can be many. Their records have their ids in a member, which is indexed.
  private static final Set<String> ORDERED =
      Set.of(
          RecordKind.AUDIT.storedName(),
          RecordKind.CONTENT_PACKS.storedName(),
          RecordKind.TIER_DUE.storedName());

  private static final String BY_ID = "by-id";

  private final Database database;

  public DocumentRegistry(Database database) {
    this.database = database;
    ensureIndex(RecordKind.AUDIT.storedName());
  }

  private void ensureIndex(String kind) {
    PinIndexes.ensure(database.collection(kind), BY_ID, IndexOptions.DEFAULT, "id");
  }

  @Override
  public byte @Nullable [] get(String kind, String id) {
    return database.collection(kind).get(id);
  }

  @Override
  public void put(String kind, String id, byte[] json) {
    database.collection(kind).put(id, json);
  }

  @Override
  public byte @Nullable [] update(String kind, String id, UnaryOperator<byte @Nullable []> change) {
    return database.transact(
        database.access().writes(kind, id),
        transaction -> {
          byte[] changed = change.apply(transaction.get(kind, id));
          if (changed == null) {
            transaction.delete(kind, id);
          } else {
            transaction.put(kind, id, changed);
          }
          return changed;
        });
  }

  @Override
  public boolean remove(String kind, String id) {
    return database.collection(kind).delete(id);
  }

  @Override
  public SortedMap<String, byte[]> list(String kind, String after, int max) {
    if (ORDERED.contains(kind)) {
      return ordered(kind, after, max);
    }
    // Sorted by id in memory: other kinds are small.
    TreeMap<String, byte[]> records = new TreeMap<>();
    try (ReadView view = database.readView();
        DocumentCursor cursor = view.scan(kind, null)) {
      while (cursor.next()) {
        if (cursor.id().compareTo(after) > 0) {
          records.put(cursor.id(), cursor.json());
          if (records.size() > max) {
            records.pollLastEntry();
          }
        }
      }
    }
    return records;
  }

  /// Scans a kind without an index once, instead of once per page. The access counts of pins are
  /// too many to sort, and are visited in storage order.
  @Override
  public void forEach(String kind, BiConsumer<String, byte[]> each) {
    if (ORDERED.contains(kind)) {
      Registry.super.forEach(kind, each);
      return;
    }
    List<String> ids = new ArrayList<>();
    try (ReadView view = database.readView();
        DocumentCursor cursor = view.scan(kind, null)) {
      while (cursor.next()) {
        if (kind.equals(RecordKind.PIN_ACCESS.storedName())) {
          each.accept(cursor.id(), cursor.json());
        } else {
          ids.add(cursor.id());
        }
      }
    }
    Collections.sort(ids);
    for (String id : ids) {
      byte[] record = get(kind, id);
      if (record != null) {
        each.accept(id, record);
      }
    }
  }

  private SortedMap<String, byte[]> ordered(String kind, String after, int max) {
    // The collection of an optional part is created by its first use.
    ensureIndex(kind);
    TreeMap<String, byte[]> records = new TreeMap<>();
    List<String> ids = new ArrayList<>();
    try (ReadView view = database.readView();
        IndexCursor cursor = view.entries(kind, BY_ID).moreThan(after).open()) {
      while (ids.size() < max && cursor.next()) {
        ids.add(cursor.id());
      }
      List<byte @Nullable []> documents = view.get(kind, ids);
      for (int i = 0; i < ids.size(); i++) {
        records.put(ids.get(i), Objects.requireNonNull(documents.get(i)));
      }
    }
    return records;
  }
}
