package dev.pinfold.pins.documents;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.IndexCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.query.ComputedIndex;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.value.OrderedKey;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RoutineWrites;
import java.lang.System.Logger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A registry in the document engine, with one collection per kind.
///
/// A collection is sorted by a hash. The first list that finds more than [#SCANNED_MAX] records
/// therefore creates an index of the ids. Earlier releases have indexed the field `id` of three
/// kinds under the same name, and those indexes stay in use.
public final class DocumentRegistry implements Registry {

  private static final Logger LOG = System.getLogger(DocumentRegistry.class.getName());

  /// The most records that a list scans.
  private static final int SCANNED_MAX = 64;

  private static final String BY_ID = "by-id";

  private final Database database;
  private final Set<String> building = ConcurrentHashMap.newKeySet();
  private final Seldom seldom = new Seldom();

  public DocumentRegistry(Database database) {
    this.database = database;
  }

  @Override
  public byte @Nullable [] get(String kind, String id) {
    return database.collection(kind).get(id);
  }

  @Override
  public void put(String kind, String id, byte[] json) {
    if (RoutineWrites.isActive()) {
      update(kind, id, _ -> json);
    } else {
      database.collection(kind).put(id, json);
    }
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
            if (RoutineWrites.isActive()) {
              transaction.add(RoutineWrites.COUNTER, 1);
            }
          }
          return changed;
        });
  }

  @Override
  public boolean remove(String kind, String id) {
    return database.collection(kind).delete(id);
  }

  @Override
  public SortedMap<String, byte[]> list(String kind, String prefix, String after, int max) {
    if (!isBound(prefix) || !isBound(after) || !ensureIndex(kind)) {
      return scan(kind, prefix, after, max);
    }
    TreeMap<String, byte[]> records = new TreeMap<>();
    List<String> ids = new ArrayList<>();
    try (ReadView view = database.readView();
        IndexCursor cursor = view.entries(kind, BY_ID).prefix(prefix).moreThan(after).open()) {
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

  private static boolean isBound(String text) {
    return text.getBytes(UTF_8).length <= OrderedKey.TEXT_BYTES_MAX;
  }

  private boolean hasIndex(String kind) {
    return PinIndexes.has(database.collection(kind), BY_ID);
  }

  /// Creates the index of a large collection if possible, and returns whether it can be read. A
  /// member on release 1.0.0 cannot maintain it, so it waits for the upgrade of the format.
  private boolean ensureIndex(String kind) {
    if (!hasIndex(kind)
        && database.collection(kind).count() > SCANNED_MAX
        && database.format() == Engine.FORMAT_MAX
        && !database.isFollower()
        && building.add(kind)) {
      try {

        if (!hasIndex(kind)) {
          database.collection(kind).createIndex(BY_ID, ComputedIndex.DOCUMENT_IDS);
        }
      } catch (ProblemException e) {
        // Reads must not depend on writes, which fail on a full disk.
        seldom.say(
            kind,
            more -> LOG.log(Logger.Level.WARNING, "cannot index the records " + kind + more, e));
      } finally {
        building.remove(kind);
      }
    }
    return hasIndex(kind);
  }

  private SortedMap<String, byte[]> scan(String kind, String prefix, String after, int max) {
    TreeMap<String, byte[]> records = new TreeMap<>();
    try (ReadView view = database.readView();
        DocumentCursor cursor = view.scan(kind, null)) {
      while (cursor.next()) {
        String id = cursor.id();
        if (id.startsWith(prefix) && id.compareTo(after) > 0) {
          records.put(id, cursor.json());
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
    if (hasIndex(kind)) {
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
}
