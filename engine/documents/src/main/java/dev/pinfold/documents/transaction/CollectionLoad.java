package dev.pinfold.documents.transaction;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.sort.ExternalSorter;
import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.storage.DocumentLayout;
import dev.pinfold.documents.storage.DocumentLayout.Put;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.storage.TableWriter;
import dev.pinfold.documents.value.DocumentBody;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.TypeCounts;
import dev.pinfold.documents.value.ValueReader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Bulk-loads an empty collection without transactions. Documents and index entries are sorted and
/// written to SST files, which RocksDB ingests.
///
/// ```
/// put ─▶ a sorter for each part of the slots ─writePart─▶ files of documents
///                                                └─▶ a sorter for each index ─writeIndex─▶ files
/// ```
///
/// Index entries and counts are computed after deduplication, so a replaced document leaves no
/// trace. Each step may use many threads, but the steps must run in order.
public final class CollectionLoad implements AutoCloseable {

  /// So many threads can write documents at once.
  public static final int PARTS = 8;

  private static final long DOCUMENTS_RUN_BYTES = 2 << 20;
  private static final long ENTRIES_RUN_BYTES = 4 << 20;

  /// Behind a document's key in a sorter: `00`, so that it sorts before longer ids, and its rank.
  private static final int SUFFIX = 1 + Long.BYTES;

  /// Of documents whose entries go to the sorters together.
  private static final int BATCH_BYTES = 64 << 10;

  private static final byte[] NOTHING = {};

  private final Engine engine;
  private final CollectionState collection;
  private final Path scratch;
  private final List<IndexDefinition> indexes;
  private final List<ExternalSorter> parts = new ArrayList<>();
  private final List<ExternalSorter> entries = new ArrayList<>();

  /// Values of each part, by [TypeCounts#code].
  private final List<long[]> counts = new ArrayList<>();

  private final List<Path> documentFiles = new ArrayList<>();
  private final List<Path> entryFiles = new ArrayList<>();

  /// @param kept of a sorter's file by its name, as [#sync] has told
  /// @throws ProblemException `not_loadable`
  public CollectionLoad(
      Engine engine,
      CollectionState collection,
      Path runs,
      Path scratch,
      Function<String, Long> kept) {
    this.engine = engine;
    this.collection = collection;
    this.scratch = scratch;
    this.indexes = collection.maintainedIndexes();
    if (collection.count() > 0
        || indexes.stream().anyMatch(index -> collection.rule(index).unique())) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.NOT_LOADABLE,
                  "a bulk load requires an empty collection without unique indexes")
              .with("collection", collection.name()));
    }
    boolean opened = false;
    try {
      for (int part = 0; part < PARTS; part++) {
        String name = partName(part);
        parts.add(new ExternalSorter(runs.resolve(name), kept.apply(name), DOCUMENTS_RUN_BYTES));
      }
      for (IndexDefinition index : indexes) {
        entries.add(new ExternalSorter(indexStem(index), 0, ENTRIES_RUN_BYTES));
      }
      opened = true;
    } finally {
      if (!opened) {
        close();
      }
    }
  }

  private String partName(int part) {
    return "documents-" + collection.id() + "-" + part;
  }

  private Path indexStem(IndexDefinition index) {
    return scratch.resolve("index-" + index.id());
  }

  /// Adds a document. Of those with one id, that of the greatest rank stays.
  public void put(String id, long rank, DocumentBody body) {
    byte[] key = engine.documentKey(collection, id);
    byte[] packed = engine.encode(collection, body, engine.options().values(), new TypeCounts());
    byte[] ranked = Arrays.copyOf(key, key.length + SUFFIX);
    ByteBuffer.wrap(ranked).putLong(key.length + 1, rank ^ Long.MAX_VALUE);
    parts
        .get(Keys.slot(key) / (Keys.SLOTS / PARTS))
        .add(List.of(new Put(ranked, IdMember.strip(packed, id, collection.schema()))));
  }

  /// Makes durable what was put, with the schema that it needs.
  ///
  /// @param kept receives the bytes of each sorter's file
  public void sync(Map<String, String> kept) {
    for (int part = 0; part < PARTS; part++) {
      kept.put(partName(part), Long.toString(parts.get(part).sync()));
    }
    engine.transact(
        "load",
        Durability.SYNCED,
        List.of(),
        transaction -> {
          transaction.touch(collection);
          engine.catalog().putCollection(transaction.writes(), collection);
          return true;
        });
  }

  /// Writes the documents of a part.
  ///
  /// @param visitor receives those that stay
  public void writePart(int part, BiConsumer<String, ValueReader> visitor) {
    try (TableWriter out =
        engine.store().writer(Table.DOCUMENTS, scratch.resolve(partName(part)))) {
      PartWriter writer = new PartWriter(out, visitor);
      for (var sorted = parts.get(part).sorted(); sorted.next(); ) {
        writer.take(sorted.key(), sorted.value());
      }
      writer.passOn();
      List<Path> written = out.finish();
      synchronized (this) {
        documentFiles.addAll(written);
        counts.add(writer.values);
      }
    }
  }

  /// What becomes of the sorted documents of one part.
  private final class PartWriter {

    private final TableWriter out;
    private final BiConsumer<String, ValueReader> visitor;
    private long[] values = {};
    private final List<Put> batch = new ArrayList<>();
    private int bytes;
    private byte[] key = {};

    PartWriter(TableWriter out, BiConsumer<String, ValueReader> visitor) {
      this.out = out;
      this.visitor = visitor;
    }

    void take(byte[] ranked, byte[] packed) {
      int length = ranked.length - SUFFIX;
      if (Arrays.equals(ranked, 0, length, key, 0, key.length)) {
        return;
      }
      key = Arrays.copyOf(ranked, length);
      List<Put> records = DocumentLayout.lay(key, packed, collection.schema());
      if (records.size() > 1) {
        records =
            records.stream()
                .sorted(Comparator.comparing(Put::key, Arrays::compareUnsigned))
                .toList();
      }
      records.forEach(record -> out.put(record.key(), record.value()));
      count(packed);
      visitor.accept(Keys.id(key), new ValueReader(packed, collection.schema()));
      batch.add(new Put(key, packed));
      bytes += packed.length;
      if (bytes >= BATCH_BYTES) {
        passOn();
      }
    }

    private void count(byte[] packed) {
      TypeCounts found = new TypeCounts();
      found.addAll(packed, 0, NodeNames.ROOT, collection.schema());
      for (int i = 0; i < found.size(); i++) {
        if (found.code(i) >= values.length) {
          values = Arrays.copyOf(values, 2 * found.code(i) + 1);
        }
        values[found.code(i)] += found.count(i);
      }
    }

    void passOn() {
      for (int i = 0; i < indexes.size(); i++) {
        IndexDefinition index = indexes.get(i);
        IndexRule rule = collection.rule(index);
        List<Put> made = new ArrayList<>(batch.size());
        for (Put document : batch) {
          for (byte[] entry :
              rule.entriesOf(index, document.key(), document.value(), collection.schema())) {
            made.add(new Put(IndexEntry.key(index.id(), entry, document.key()), NOTHING));
          }
        }
        entries.get(i).add(made);
      }
      batch.clear();
      bytes = 0;
    }
  }

  /// The number of its indexes.
  public int indexes() {
    return indexes.size();
  }

  /// Writes the entries of an index, once all parts are written.
  ///
  /// @param each is run for each entry
  public void writeIndex(int i, Runnable each) {
    try (TableWriter out = engine.store().writer(Table.INDEXES, indexStem(indexes.get(i)))) {
      for (var sorted = entries.get(i).sorted(); sorted.next(); ) {
        out.put(sorted.key(), sorted.value());
        each.run();
      }
      entries.get(i).delete();
      List<Path> written = out.finish();
      synchronized (this) {
        entryFiles.addAll(written);
      }
    }
  }

  /// Lets the tables take all files. That may be repeated until it is [#count]ed.
  public synchronized void ingest() {
    engine.store().ingest(Table.DOCUMENTS, documentFiles);
    engine.store().ingest(Table.INDEXES, entryFiles);
  }

  /// Has a transaction write the counts of the schema. No change record has any of them.
  public synchronized void count(Transaction transaction) {
    for (long[] values : counts) {
      for (int code = 0; code < values.length; code++) {
        if (values[code] > 0) {
          collection.schema().apply(code, values[code]);
        }
      }
    }
    transaction.touch(collection);
    engine.catalog().putCounts(transaction.writes(), collection);
  }

  @Override
  public void close() {
    parts.forEach(ExternalSorter::close);
    entries.forEach(ExternalSorter::close);
  }
}
