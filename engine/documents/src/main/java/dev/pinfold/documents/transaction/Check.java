package dev.pinfold.documents.transaction;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.schema.SchemaNode;
import dev.pinfold.documents.storage.DocumentLayout;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.TypeCounts;
import dev.pinfold.documents.value.ValueType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/// The consistency check of a database. It runs on a snapshot, concurrently with writers, and
/// verifies that:
///
/// 1. every record belongs to a document of a known collection and is referenced from it;
/// 2. every document is in the slot that the hash of its id determines;
/// 3. every value has a schema node, and the schema's counts are those of the documents;
/// 4. every complete index has exactly the entries of its documents, and a unique index has no
///    duplicates;
/// 5. the sequence numbers of commits have no gaps, except before a new timeline;
/// 6. the records of counters are readable, and none is 0;
/// 7. on request, every file is intact on disk: all table blocks, the manifest and the log.
public final class Check {

  /// Maximum number of findings reported.
  private static final int FINDINGS_MAX = 1_000;

  /// The result of a check.
  ///
  /// @param findings the violations; empty for a consistent database
  public record Report(
      long sequence,
      long collections,
      long documents,
      long records,
      long indexEntries,
      List<String> findings) {

    public boolean isClean() {
      return findings.isEmpty();
    }
  }

  private final Engine engine;
  private final LongConsumer progress;
  private final List<String> findings = new ArrayList<>();
  private final Map<Integer, CollectionState> collections = new HashMap<>();
  private long documents;
  private long records;
  private long indexEntries;

  /// @param progress receives the number of documents checked
  public Check(Engine engine, LongConsumer progress) {
    this.engine = engine;
    this.progress = progress;
  }

  private void found(String what) {
    if (findings.size() < FINDINGS_MAX) {
      findings.add(what);
    }
  }

  /// Runs the check.
  ///
  /// @param files whether to read every file from the disk too
  public Report run(boolean files) {
    long sequence = 0;
    try (Store.View view = engine.store().view()) {
      Catalog catalog = new Catalog(view);
      EngineOptions options = engine.options();
      for (CollectionState collection :
          catalog.collections(options.schemaNodesMax(), options.values().nameBytesMax())) {
        collections.put(collection.id(), collection);
      }
      Engine.applyCounts(view, catalog.countsSequence(), collections);
      sequence = sequences(view, catalog.branches());
      catalog.checkCounters(this::found);
      strangers(view);
      for (CollectionState collection : collections.values()) {
        collection(view, catalog, collection);
      }
    } catch (ProblemException e) {
      found(String.valueOf(e.getMessage()));
    }
    if (files) {
      try {
        engine.store().checkFiles(this::found);
      } catch (ProblemException e) {
        found(String.valueOf(e.getMessage()));
      }
    }
    return new Report(
        sequence, collections.size(), documents, records, indexEntries, List.copyOf(findings));
  }

  private long sequences(Store.View view, Branches branches) {
    long last = 0;
    try (RecordCursor changes =
        view.scan(Table.CHANGES, ChangeRecord.key(0), ChangeRecord.key(Long.MAX_VALUE))) {
      while (changes.next()) {
        long sequence = ChangeRecord.sequence(changes.key());
        if (last != 0 && sequence != branches.next(last)) {
          found(
              "commits "
                  + (last + 1)
                  + " to "
                  + (sequence - 1)
                  + " are missing from the change feed");
        }
        last = sequence;
      }
    }
    return last;
  }

  /// Reports records of collections that are not in the catalog.
  private void strangers(Store.View view) {
    byte[] from = new byte[0];
    byte[] end = {(byte) 0xFF, (byte) 0xFF, (byte) 0xFF, (byte) 0xFF};
    try (RecordCursor cursor = view.scan(from, end)) {
      while (cursor.next()) {
        int id = Keys.collection(cursor.key());
        if (!collections.containsKey(id)) {
          found("records exist for collection number " + id + ", which is not in the catalog");
        }
        cursor.seek(Keys.after(Keys.collectionStart(id)));
      }
    }
  }

  private void collection(Store.View view, Catalog catalog, CollectionState collection) {
    List<IndexDefinition> indexes = new ArrayList<>();
    for (Catalog.StoredIndex stored : catalog.indexes(collection.id())) {
      if (stored.complete()) {
        indexes.add(stored.definition());
        collection.rule(stored.definition(), stored.rule());
      }
    }
    long[] expected = new long[indexes.size()];
    Map<Integer, long[]> counts = new TreeMap<>();
    byte[] start = Keys.collectionStart(collection.id());
    try (RecordCursor cursor = view.scan(start, Keys.after(start))) {
      boolean more = cursor.next();
      while (more) {
        byte[] key = Arrays.copyOf(cursor.key(), Keys.documentEnd(cursor.key()));
        byte[] first = cursor.key().length == key.length ? cursor.value() : null;
        records++;
        int extra = 0;
        while ((more = cursor.next())
            && Arrays.equals(
                cursor.key(), 0, Math.min(cursor.key().length, key.length), key, 0, key.length)
            && Keys.documentEnd(cursor.key()) == key.length) {
          extra++;
          records++;
        }
        if (first == null) {
          found("document " + name(collection, key) + " has no first record");
        } else {
          document(view, collection, key, first, extra, indexes, expected, counts);
        }
        if (++documents % 1_000 == 0) {
          progress.accept(documents);
        }
      }
    }
    compareCounts(collection, counts);
    for (int i = 0; i < indexes.size(); i++) {
      index(view, collection, indexes.get(i), expected[i]);
    }
  }

  private static String name(CollectionState collection, byte[] key) {
    return collection.name() + ":" + Keys.id(key);
  }

  private void document(
      Store.View view,
      CollectionState collection,
      byte[] key,
      byte[] first,
      int extra,
      List<IndexDefinition> indexes,
      long[] expected,
      Map<Integer, long[]> counts) {
    try {
      byte[] packed = first;
      if (DocumentLayout.isSpread(first)) {
        DocumentLayout.Inspection inspection = DocumentLayout.inspect(view, key, first);
        packed = inspection.packed();
        for (byte[] orphan : inspection.orphans()) {
          found(
              "document "
                  + name(collection, key)
                  + " has an unreferenced record with a key of "
                  + orphan.length
                  + " bytes");
        }
      } else if (extra > 0) {
        found("document " + name(collection, key) + " has " + extra + " surplus records");
      }
      if (Keys.slot(key) != Keys.slot(engine.documentKey(collection, Keys.id(key)))) {
        found("document " + name(collection, key) + " is stored in the wrong slot");
      }
      TypeCounts values = new TypeCounts();
      values.addAll(packed, 0, NodeNames.ROOT, collection.schema());
      for (int i = 0; i < values.size(); i++) {
        if (!collection.schema().has(values.node(i))) {
          found(
              "document "
                  + name(collection, key)
                  + " has a value at schema node "
                  + values.node(i)
                  + ", which does not exist");
          return;
        }
        counts
                .computeIfAbsent(values.node(i), _ -> new long[ValueType.values().length])[
                values.type(i).code()] +=
            values.count(i);
      }
      for (int i = 0; i < indexes.size(); i++) {
        IndexDefinition index = indexes.get(i);
        for (byte[] entry :
            collection.rule(index).entriesOf(index, key, packed, collection.schema())) {
          expected[i]++;
          if (view.get(Table.INDEXES, IndexEntry.key(indexes.get(i).id(), entry, key)) == null) {
            found(
                "index "
                    + indexes.get(i).name()
                    + " is missing an entry for document "
                    + name(collection, key));
          }
        }
      }
    } catch (ProblemException | IllegalArgumentException | IndexOutOfBoundsException e) {
      found("document " + name(collection, key) + " cannot be read: " + e.getMessage());
    }
  }

  private void compareCounts(CollectionState collection, Map<Integer, long[]> counts) {
    for (int id = NodeNames.ROOT; id <= collection.schema().size(); id++) {
      SchemaNode node = collection.schema().node(id);
      long[] actual = counts.getOrDefault(id, new long[ValueType.values().length]);
      for (ValueType type : ValueType.values()) {
        if (node.count(type) != actual[type.code()]) {
          found(
              "the schema of "
                  + collection.name()
                  + " counts "
                  + node.count(type)
                  + " values of type "
                  + type.label()
                  + " at \""
                  + node.path()
                  + "\", but the documents have "
                  + actual[type.code()]);
        }
      }
    }
  }

  private void index(
      Store.View view, CollectionState collection, IndexDefinition index, long expected) {
    long entries = 0;
    byte[] before = new byte[0];
    try (RecordCursor cursor =
        view.scan(Table.INDEXES, IndexEntry.start(index.id()), IndexEntry.end(index.id()))) {
      while (cursor.next()) {
        entries++;
        // A shard may have copies of another one's documents for a while.
        if (collection.rule(index).unique() && !engine.isShard()) {
          byte[] values = IndexEntry.values(IndexEntry.position(cursor.key()), index.fields());
          if (Arrays.equals(values, before)) {
            found("two documents have the same values in the unique index " + index.name());
          }
          before = values;
        }
      }
    }
    indexEntries += entries;
    if (entries != expected) {
      found(
          "index "
              + index.name()
              + " of "
              + collection.name()
              + " has "
              + entries
              + " entries, but its documents require "
              + expected);
    }
  }
}
