package dev.pinfold.documents.transaction;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.lock.rules.LockRequest;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.storage.DocumentLayout;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.value.OrderedKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Compares the computed indexes with their documents after an earlier release has
/// written to the database, and corrects their entries. Other transactions may run meanwhile.
///
/// A release without such indexes reads the definition as a path that no document has. It adds one
/// entry with a missing value for each new document, and neither updates nor deletes the real ones.
///
/// No document is changed. Documents that violate a unique index all get their entries.
public final class IndexRepair {
  /// The counter of corrected entries in unique indexes. While it is not 0, there may be
  /// duplicates.
  public static final String COUNTER = "$repaired-entries";

  private static final System.Logger LOG = System.getLogger(IndexRepair.class.getName());
  private static final int BATCH = 128;
  private static final int BUCKETS_MAX = 1 << 20;

  private final Engine engine;
  private final CollectionState collection;
  private final IndexDefinition index;
  private final String counter;
  private final Runnable progress;

  /// The stored entries that no document accounts for, by the hash of the document's id. This
  /// spares most entries a lookup of their document.
  private final int[] surplus;

  private final List<byte[]> suspects = new ArrayList<>();
  private final Seldom seldom = new Seldom();
  private long corrected;

  private IndexRepair(
      Engine engine,
      CollectionState collection,
      IndexDefinition index,
      String counter,
      Runnable progress) {
    this.engine = engine;
    this.collection = collection;
    this.index = index;
    this.counter = counter;
    this.progress = progress;
    this.surplus = new int[Math.clamp(collection.count(), 1, BUCKETS_MAX)];
  }

  /// Returns whether this engine writes, and an earlier release may have written since the last
  /// repair.
  public static boolean isDue(Engine engine) {
    return !engine.follows() && !engine.committer().isVerified();
  }

  /// Repairs all computed indexes if that is due. After an interruption, it stays due.
  ///
  /// @param counter the name under which this database stores [#COUNTER]
  /// @param progress runs frequently, and may throw to cancel
  public static void run(Engine engine, String counter, Runnable progress) {
    if (!isDue(engine)) {
      return;
    }
    boolean scanned = false;
    for (CollectionState collection : engine.collections()) {
      for (IndexDefinition index : computed(collection)) {
        new IndexRepair(engine, collection, index, counter, progress).repair();
        scanned = true;
      }
    }
    engine.committer().markVerified(scanned);
  }

  static List<IndexDefinition> computed(CollectionState collection) {
    return collection.maintainedIndexes().stream().filter(IndexDefinition::isComputed).toList();
  }

  private void repair() {
    // Without its function, every document would seem to have no entries.
    index.requireKeyFunction();
    LOG.log(System.Logger.Level.INFO, "verifying " + name() + " after an upgrade");
    try (Store.View view = engine.store().view()) {
      findMissing(view);
      forEachEntry(view, entry -> surplus[bucket(documentOf(entry))]++);
      if (Arrays.stream(surplus).anyMatch(count -> count > 0)) {
        forEachEntry(
            view,
            entry -> {
              if (surplus[bucket(documentOf(entry))] > 0) {
                suspect(entry);
              }
            });
      }
    }
    correctSuspects();
    if (corrected > 0) {
      LOG.log(
          System.Logger.Level.WARNING,
          "corrected "
              + corrected
              + " entries of "
              + name()
              + ", which an earlier release did not maintain");
    }
  }

  private void findMissing(Store.View view) {
    byte[] start = Keys.collectionStart(collection.id());
    try (RecordCursor cursor = view.scan(start, Keys.after(start))) {
      while (cursor.next()) {
        progress.run();
        byte[] key = cursor.key();
        byte[] first = cursor.value();
        String id = Keys.id(key);
        for (byte[] entry : entriesOf(id, DocumentLayout.whole(view, key, first))) {
          if (view.get(Table.INDEXES, entry) == null) {
            suspect(entry);
          } else {
            surplus[bucket(id)]--;
          }
        }
        if (DocumentLayout.isSpread(first)) {
          cursor.seek(Keys.afterDocument(key));
        }
      }
    }
  }

  private void forEachEntry(Store.View view, Consumer<byte[]> action) {
    try (RecordCursor cursor =
        view.scan(Table.INDEXES, IndexEntry.start(index.id()), IndexEntry.end(index.id()))) {
      while (cursor.next()) {
        progress.run();
        action.accept(cursor.key());
      }
    }
  }

  private void suspect(byte[] entry) {
    suspects.add(entry);
    if (suspects.size() == BATCH) {
      correctSuspects();
    }
  }

  /// Decides again under each document's lock, because it may have changed since the snapshot.
  private void correctSuspects() {
    Map<String, List<byte[]>> byDocument =
        suspects.stream().collect(Collectors.groupingBy(this::documentOf));
    suspects.clear();
    corrected +=
        engine.transact(
            "repair index " + index.name(),
            Durability.BUFFERED,
            byDocument.keySet().stream()
                .map(id -> new LockRequest.ReadPath(collection.id(), engine.idBytes(id), List.of()))
                .toList(),
            transaction -> {
              int count = 0;
              if (!collection.isDropped() && collection.maintainedIndexes().contains(index)) {
                for (Map.Entry<String, List<byte[]>> each : byDocument.entrySet()) {
                  count += correct(transaction, each.getKey(), each.getValue());
                }
              }
              if (count > 0 && collection.rule(index).unique()) {
                transaction.add(counter, count);
              }
              return count;
            });
  }

  private int correct(Transaction transaction, String id, List<byte[]> entries) {
    // A read through the transaction would keep all documents of the batch in memory.
    try (Store.View view = engine.store().view()) {
      List<byte[]> required =
          entriesOf(id, DocumentLayout.read(view, engine.documentKey(collection, id)));
      int count = 0;
      for (byte[] entry : entries) {
        boolean wanted = required.stream().anyMatch(other -> Arrays.equals(other, entry));
        if (wanted != (view.get(Table.INDEXES, entry) != null)) {
          transaction.indexWrites().set(entry, wanted);
          count++;
        }
      }
      return count;
    }
  }

  private List<byte[]> entriesOf(String id, byte @Nullable [] packed) {
    if (packed == null) {
      return List.of();
    }
    byte[] key = engine.documentKey(collection, id);
    try {
      return collection.rule(index).entriesOf(index, key, packed, collection.schema()).stream()
          .map(values -> IndexEntry.key(index.id(), values, key))
          .toList();
    } catch (ProblemException e) {
      if (e.problem().kind() != Problem.Kind.INVALID
          && !e.problem().code().equals(ErrorCodes.INDEX_TOO_MANY_ENTRIES)) {
        throw e;
      }
      seldom.say(
          "",
          more ->
              LOG.log(
                  System.Logger.Level.ERROR,
                  name()
                      + " omits document "
                      + id
                      + "; drop the index, correct the document and create the index again: "
                      + e.problem().message()
                      + more));
      return List.of();
    }
  }

  private String documentOf(byte[] entry) {
    return IndexEntry.documentId(
        entry, IndexEntry.value(entry, 0) == OrderedKey.Special.MISSING ? 1 : index.fields());
  }

  private int bucket(String id) {
    return Math.floorMod(id.hashCode(), surplus.length);
  }

  private String name() {
    return "index " + index.name() + " of " + collection.name();
  }
}
