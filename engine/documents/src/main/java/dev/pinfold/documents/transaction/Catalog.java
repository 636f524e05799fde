package dev.pinfold.documents.transaction;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.storage.SlotHash;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.storage.Tables;
import dev.pinfold.documents.storage.WriteBuffer;
import dev.pinfold.documents.transaction.Branches.Branch;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Path;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The records of the catalog table.
///
/// | key | value |
/// |---|---|
/// | `01` | format version: 4 bytes |
/// | `02` | hash key of the slots: 16 random bytes, drawn when the database is created; on a shard,
/// then `01` |
/// | `10` collection:4 | its name |
/// | `11` collection:4 | nothing: it was dropped, and changes may still name it |
/// | `20` collection:4 node:4 | a schema node |
/// | `30` collection:4 index:4 | an index: flags, its name, its paths, its lifetime if it has one |
/// | `31` | the next index id: 4 bytes |
/// | `40` collection:4 | the counts of its schema |
/// | `41` | the sequence number of the commit that the counts are of: 8 bytes |
/// | `50` name | a counter that is not 0: 8 bytes |
/// | `51` name | a counter array that is not all 0, see [CounterArrays] |
/// | `60` | the envelope of the journal's last entry without commits |
/// | `61` first:8 | a branch: its id, the last commit before it, the time, each of 8 bytes |
///
/// These numbers are stored on disk and must never be reused.
///
/// Format 2 added counters and sparse indexes, format 3 objects with an explicit field order,
/// unique indexes and TTL indexes, format 4 the journal, and format 5 counter arrays. Format 6
/// only keeps release 1.0.0 out. Everything in an earlier format means the same in a later one.
final class Catalog {

  /// The format of a new database. An older one is upgraded to it by its first write.
  static final int FORMAT = 4;

  /// The first format with counter arrays.
  static final int FORMAT_ARRAYS = 5;

  /// The newest supported format, to which a database is upgraded only on request.
  static final int FORMAT_MAX = 6;

  private static final int KEY_FORMAT = 0x01;
  private static final int KEY_HASH = 0x02;
  static final int KEY_COLLECTION = 0x10;
  static final int KEY_DROPPED = 0x11;
  static final int KEY_NODE = 0x20;
  static final int KEY_INDEX = 0x30;
  private static final int KEY_NEXT_INDEX = 0x31;
  private static final int KEY_COUNTS = 0x40;
  private static final int KEY_COUNTS_SEQUENCE = 0x41;
  private static final int KEY_COUNTER = 0x50;
  private static final int KEY_COUNTER_ARRAY = 0x51;
  private static final int KEY_BRANCH = 0x61;

  private static final int FLAG_COMPLETE = 0x01;
  private static final int FLAG_SPARSE = 0x02;
  private static final int FLAG_UNIQUE = 0x04;
  private static final int FLAG_LIFETIME = 0x08;

  private final Tables tables;

  Catalog(Tables tables) {
    this.tables = tables;
  }

  private static byte[] key(int kind, int... numbers) {
    ByteBuffer key = ByteBuffer.allocate(1 + numbers.length * 4).put((byte) kind);
    for (int number : numbers) {
      key.putInt(number);
    }
    return key.array();
  }

  private static byte[] number(int value) {
    return ByteBuffer.allocate(4).putInt(value).array();
  }

  /// The format of the database; 0 if it is new.
  int format() {
    byte[] format = tables.get(Table.CATALOG, key(KEY_FORMAT));
    return format == null ? 0 : ByteBuffer.wrap(format).getInt();
  }

  /// The hash of the slots.
  ///
  /// @param directory for messages
  /// @throws ProblemException `format_newer`
  SlotHash hash(java.nio.file.Path directory, SlotHash ifNew) {
    int found = format();
    if (found == 0) {
      return ifNew;
    }
    if (found > FORMAT_MAX) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.FORMAT_NEWER,
                  "the database in "
                      + directory
                      + " has format "
                      + found
                      + ", but this version supports formats up to "
                      + FORMAT_MAX
                      + "; upgrade Pinfold")
              .with("found", found)
              .with("known", FORMAT_MAX));
    }
    byte[] hashKey = tables.get(Table.CATALOG, key(KEY_HASH));
    if (hashKey == null || !SlotHash.isKey(hashKey)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CORRUPT,
              ErrorCodes.CATALOG_CORRUPT,
              "the catalog has no slot hash key"));
    }
    return SlotHash.of(hashKey);
  }

  void putFormat(WriteBuffer batch, int format, byte[] hashKey) {
    batch.put(Table.CATALOG, key(KEY_FORMAT), number(format));
    batch.put(Table.CATALOG, key(KEY_HASH), hashKey);
  }

  // ---- the journal

  Branches branches() {
    List<Branch> branches = new ArrayList<>();
    try (RecordCursor cursor = tables.scan(Table.CATALOG, key(KEY_BRANCH), key(KEY_BRANCH + 1))) {
      while (cursor.next()) {
        ByteBuffer value = ByteBuffer.wrap(cursor.value());
        branches.add(
            new Branch(
                value.getLong(),
                ByteBuffer.wrap(cursor.key(), 1, Long.BYTES).getLong(),
                value.getLong(),
                value.getLong()));
      }
    }
    return new Branches(branches);
  }

  void putBranch(WriteBuffer batch, Branch branch, long time) {
    batch.put(
        Table.CATALOG,
        ByteBuffer.allocate(1 + Long.BYTES).put((byte) KEY_BRANCH).putLong(branch.first()).array(),
        ByteBuffer.allocate(3 * Long.BYTES)
            .putLong(branch.id())
            .putLong(branch.before())
            .putLong(time)
            .array());
  }

  // ---- collections

  List<CollectionState> collections(int nodesMax, int nameBytesMax) {
    List<CollectionState> collections = new ArrayList<>();
    try (RecordCursor cursor =
        tables.scan(Table.CATALOG, key(KEY_COLLECTION), key(KEY_COLLECTION + 1))) {
      while (cursor.next()) {
        int id = ByteBuffer.wrap(cursor.key(), 1, 4).getInt();
        String name = new String(cursor.value(), StandardCharsets.UTF_8);
        Schema schema = new Schema(name, nodesMax, nameBytesMax);
        restore(id, schema);
        collections.add(new CollectionState(id, name, schema, true));
      }
    }
    return collections;
  }

  private void restore(int collection, Schema schema) {
    try (RecordCursor nodes =
        tables.scan(Table.CATALOG, key(KEY_NODE, collection), key(KEY_NODE, collection + 1))) {
      while (nodes.next()) {
        schema.restore(ByteBuffer.wrap(nodes.key(), 5, 4).getInt(), nodes.value());
      }
    }
    byte[] counts = tables.get(Table.CATALOG, key(KEY_COUNTS, collection));
    if (counts != null) {
      schema.restoreCounts(counts);
    }
  }

  void putCollection(WriteBuffer batch, CollectionState collection) {
    batch.put(
        Table.CATALOG,
        key(KEY_COLLECTION, collection.id()),
        collection.name().getBytes(StandardCharsets.UTF_8));
  }

  /// Deletes all that the catalog has of a collection; its number is never given again.
  void dropCollection(WriteBuffer batch, int collection) {
    batch.delete(Table.CATALOG, key(KEY_COLLECTION, collection));
    batch.delete(Table.CATALOG, key(KEY_COUNTS, collection));
    for (int kind : new int[] {KEY_NODE, KEY_INDEX}) {
      batch.deleteRange(Table.CATALOG, key(kind, collection), key(kind, collection + 1));
    }
    batch.put(Table.CATALOG, key(KEY_DROPPED, collection), new byte[0]);
  }

  boolean isDropped(int collection) {
    return tables.get(Table.CATALOG, key(KEY_DROPPED, collection)) != null;
  }

  /// The greatest number of a collection that was dropped; 0 if none was.
  int lastDropped() {
    int last = 0;
    try (RecordCursor cursor = tables.scan(Table.CATALOG, key(KEY_DROPPED), key(KEY_DROPPED + 1))) {
      while (cursor.next()) {
        last = ByteBuffer.wrap(cursor.key(), 1, 4).getInt();
      }
    }
    return last;
  }

  void putNode(WriteBuffer batch, int collection, Schema.Written node) {
    batch.put(Table.CATALOG, key(KEY_NODE, collection, node.id()), node.record());
  }

  /// The number of the last schema node of a collection that is written.
  static int lastNode(Store store, int collection) {
    try (RecordCursor nodes =
        store.scanDown(Table.CATALOG, key(KEY_NODE, collection), key(KEY_NODE, collection + 1))) {
      return nodes.next() ? ByteBuffer.wrap(nodes.key()).getInt(5) : NodeNames.ROOT;
    }
  }

  void putCounts(WriteBuffer batch, CollectionState collection) {
    batch.put(Table.CATALOG, key(KEY_COUNTS, collection.id()), collection.schema().counts());
  }

  void putCountsSequence(WriteBuffer batch, long sequence) {
    batch.put(Table.CATALOG, key(KEY_COUNTS_SEQUENCE), ChangeRecord.key(sequence));
  }

  long countsSequence() {
    byte[] sequence = tables.get(Table.CATALOG, key(KEY_COUNTS_SEQUENCE));
    return sequence == null ? 0 : ChangeRecord.sequence(sequence);
  }

  // ---- counters

  private static byte[] counterKey(byte[] name) {
    return ByteBuffer.allocate(1 + name.length).put((byte) KEY_COUNTER).put(name).array();
  }

  private static String counterName(byte[] key) {
    return new String(key, 1, key.length - 1, StandardCharsets.UTF_8);
  }

  private static long counterValue(byte[] key, byte[] value) {
    if (value.length != Long.BYTES) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CORRUPT,
              ErrorCodes.CATALOG_CORRUPT,
              "counter " + counterName(key) + " has " + value.length + " bytes, not 8"));
    }
    return ByteBuffer.wrap(value).getLong();
  }

  /// Returns the value of a counter; 0 if it does not exist.
  long counter(byte[] name) {
    byte[] key = counterKey(name);
    byte[] value = tables.get(Table.CATALOG, key);
    return value == null ? 0 : counterValue(key, value);
  }

  /// The counters whose names begin with `prefix`, in the order of the bytes of their names.
  void counters(byte[] prefix, BiConsumer<String, Long> action) {
    byte[] from = counterKey(prefix);
    try (RecordCursor cursor = tables.scan(Table.CATALOG, from, Keys.after(from))) {
      while (cursor.next()) {
        action.accept(counterName(cursor.key()), counterValue(cursor.key(), cursor.value()));
      }
    }
  }

  void putCounter(WriteBuffer batch, byte[] name, long value) {
    if (value == 0) {
      batch.delete(Table.CATALOG, counterKey(name));
    } else {
      batch.put(
          Table.CATALOG, counterKey(name), ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    }
  }

  private static byte[] arrayKey(byte[] name) {
    return ByteBuffer.allocate(1 + name.length).put((byte) KEY_COUNTER_ARRAY).put(name).array();
  }

  long[] counterArray(byte[] name) {
    byte[] value = tables.get(Table.CATALOG, arrayKey(name));
    return value == null ? new long[0] : CounterArrays.decode(value);
  }

  void counterArrays(byte[] prefix, BiConsumer<String, long[]> action) {
    byte[] from = arrayKey(prefix);
    try (RecordCursor cursor = tables.scan(Table.CATALOG, from, Keys.after(from))) {
      while (cursor.next()) {
        action.accept(counterName(cursor.key()), CounterArrays.decode(cursor.value()));
      }
    }
  }

  void putCounterArray(WriteBuffer batch, byte[] name, long[] values) {
    byte[] record = CounterArrays.encode(values);
    if (record.length == 0) {
      batch.delete(Table.CATALOG, arrayKey(name));
    } else {
      batch.put(Table.CATALOG, arrayKey(name), record);
    }
  }

  /// Reports invalid records of counters.
  void checkCounters(Consumer<String> found) {
    try {
      counterArrays(new byte[0], (_, _) -> {});
    } catch (ProblemException e) {
      found.accept(e.problem().message());
    }
    byte[] from = key(KEY_COUNTER);
    try (RecordCursor cursor = tables.scan(Table.CATALOG, from, Keys.after(from))) {
      while (cursor.next()) {
        byte[] key = cursor.key();
        String name = counterName(key);
        try {
          if (!Arrays.equals(key, counterKey(Counters.name(name)))) {
            found.accept("the name of counter " + name + " is not valid Unicode");
          }
          if (counterValue(key, cursor.value()) == 0) {
            found.accept("counter " + name + " is 0 but has a record");
          }
        } catch (ProblemException e) {
          found.accept(e.problem().message());
        }
      }
    }
  }

  // ---- indexes

  /// A stored index definition, and whether all documents have their entries.
  record StoredIndex(boolean complete, IndexDefinition definition, IndexRule rule) {}

  List<StoredIndex> indexes(int collection) {
    List<StoredIndex> indexes = new ArrayList<>();
    try (RecordCursor cursor =
        tables.scan(Table.CATALOG, key(KEY_INDEX, collection), key(KEY_INDEX, collection + 1))) {
      while (cursor.next()) {
        int id = ByteBuffer.wrap(cursor.key(), 5, 4).getInt();
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(cursor.value()));
        int flags = in.readUnsignedByte();
        String name = in.readUTF();
        int count = in.readUnsignedByte();
        List<Path> paths = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
          paths.add(Path.parse(in.readUTF()));
        }
        indexes.add(
            new StoredIndex(
                (flags & FLAG_COMPLETE) != 0,
                new IndexDefinition(id, name, paths, (flags & FLAG_SPARSE) != 0),
                new IndexRule(
                    (flags & FLAG_UNIQUE) != 0,
                    (flags & FLAG_LIFETIME) != 0 ? Duration.ofMillis(in.readLong()) : null)));
      }
    } catch (IOException e) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CORRUPT, ErrorCodes.CATALOG_CORRUPT, "an index definition is truncated"),
          e);
    }
    return indexes;
  }

  void putIndex(WriteBuffer batch, int collection, StoredIndex stored) {
    IndexDefinition index = stored.definition();
    Duration lifetime = stored.rule().lifetime();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(
          (stored.complete() ? FLAG_COMPLETE : 0)
              | (index.sparse() ? FLAG_SPARSE : 0)
              | (stored.rule().unique() ? FLAG_UNIQUE : 0)
              | (lifetime != null ? FLAG_LIFETIME : 0));
      out.writeUTF(index.name());
      out.writeByte(index.paths().size());
      for (Path path : index.paths()) {
        out.writeUTF(path.toString());
      }
      if (lifetime != null) {
        out.writeLong(lifetime.toMillis());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("unexpected I/O error on a byte array", e);
    }
    batch.put(Table.CATALOG, key(KEY_INDEX, collection, index.id()), bytes.toByteArray());
  }

  void deleteIndex(WriteBuffer batch, int collection, int index) {
    batch.delete(Table.CATALOG, key(KEY_INDEX, collection, index));
  }

  int nextIndex() {
    byte[] next = tables.get(Table.CATALOG, key(KEY_NEXT_INDEX));
    return next == null ? 1 : ByteBuffer.wrap(next).getInt();
  }

  void putNextIndex(WriteBuffer batch, int next) {
    batch.put(Table.CATALOG, key(KEY_NEXT_INDEX), number(next));
  }
}
