package dev.pinfold.documents.transaction;

import dev.pinfold.documents.storage.DocumentLayout.RecordEdit;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.storage.Records;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Records as a transaction sees them: committed records overlaid with its own writes.
///
/// Others may commit edits of other parts of a record that this transaction has edited. So each
/// operation reads such a record again and reapplies the edits. Within one operation a record is
/// read once. Records of exclusively locked documents are stable, and are read once in the whole
/// transaction. Not safe for use by several threads.
final class TransactionRecords implements Records {

  private static final int REMEMBERED_MAX = 8;

  /// Maximum number of stable records cached, and the maximum size of one.
  private static final int SETTLED_MAX = 1_024;

  private static final int SETTLED_BYTES_MAX = 8 << 10;

  /// As many as RocksDB looks up together.
  private static final int READ_AT_ONCE = 32;

  /// Cached for a missing record.
  private static final byte[] NONE = {};

  /// A record that the transaction writes whole.
  ///
  /// @param value null for a deletion
  private record Written(byte @Nullable [] value) {}

  /// A record that was read in the current operation.
  private record Read(byte[] key, byte @Nullable [] value) {}

  private final Records committed;

  /// Records written or deleted whole.
  private final KeyMap<Written> own = new KeyMap<>();

  /// Edits of records that are not written whole, in order.
  private final KeyMap<List<RecordEdit>> edits = new KeyMap<>();

  /// Committed first records of exclusively locked documents.
  private final KeyMap<byte[]> settled = new KeyMap<>();

  private final List<Read> remembered = new ArrayList<>(REMEMBERED_MAX);

  TransactionRecords(Records committed) {
    this.committed = committed;
  }

  /// Begins an operation: drops records read before, as others may have committed changes to parts
  /// that are not locked.
  void beginOperation() {
    remembered.clear();
  }

  void write(byte[] key, byte @Nullable [] value) {
    own.put(key, new Written(value));
    edits.remove(key);
  }

  boolean isWritten(byte[] key) {
    return own.get(key) != null;
  }

  /// Adds an edit of a record that is not written whole.
  ///
  /// @param outcome the edited record as of this operation
  void edit(RecordEdit edit, byte[] outcome) {
    List<RecordEdit> before = edits.get(edit.key());
    if (before == null) {
      before = new ArrayList<>(2);
      edits.put(edit.key(), before);
    }
    before.add(edit);
    remembered.removeIf(read -> Arrays.equals(read.key(), edit.key()));
    remembered.add(new Read(edit.key(), outcome));
  }

  /// Receives whole writes and deletions, in the order of keys.
  interface WriteReader {
    void write(byte[] key, byte @Nullable [] value);
  }

  void writes(WriteReader reader) {
    own.forEach((key, written) -> reader.write(key, written.value()));
  }

  /// Reads the first record of an exclusively locked document.
  byte @Nullable [] getSettled(byte[] key) {
    Written written = own.get(key);
    if (written != null) {
      return written.value();
    }
    byte[] before = settled.get(key);
    if (before == null) {
      before = settle(key, committed.get(key));
    }
    return edited(key, before.length == 0 ? null : before);
  }

  /// Reads the first records of exclusively locked documents before they are asked for.
  void readAhead(List<byte[]> keys, Function<List<byte[]>, List<byte @Nullable []>> read) {
    for (int from = 0; from < Math.min(keys.size(), SETTLED_MAX); from += READ_AT_ONCE) {
      List<byte[]> some = keys.subList(from, Math.min(keys.size(), from + READ_AT_ONCE));
      List<byte @Nullable []> values = read.apply(some);
      for (int i = 0; i < some.size(); i++) {
        settle(some.get(i), values.get(i));
      }
    }
  }

  private byte[] settle(byte[] key, byte @Nullable [] value) {
    byte[] record = value == null ? NONE : value;
    if (record.length <= SETTLED_BYTES_MAX && settled.size() < SETTLED_MAX) {
      settled.put(key, record);
    }
    return record;
  }

  private byte @Nullable [] edited(byte[] key, byte @Nullable [] before) {
    List<RecordEdit> own = edits.get(key);
    byte[] value = before;
    if (own != null) {
      for (RecordEdit edit : own) {
        value = edit.apply(value);
      }
    }
    return value;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    Written written = own.get(key);
    if (written != null) {
      return written.value();
    }
    for (Read read : remembered) {
      if (Arrays.equals(read.key(), key)) {
        return read.value();
      }
    }
    byte[] value = edited(key, committed.get(key));
    if (remembered.size() < REMEMBERED_MAX) {
      remembered.add(new Read(key, value));
    }
    return value;
  }

  @Override
  public RecordCursor scan(byte[] from, byte[] to) {
    RecordCursor below = committed.scan(from, to);
    if (own.isEmpty() && edits.isEmpty()) {
      return below;
    }
    TreeMap<byte[], byte @Nullable []> above = new TreeMap<>(Arrays::compareUnsigned);
    own.between(from, to).forEach((key, written) -> above.put(key, written.value()));
    for (byte[] key : edits.between(from, to).keySet()) {
      above.put(key, get(key));
    }
    return new Merged(below, above, false);
  }

  /// Merges two cursors of the same order. The upper one wins for equal keys; a null in it is a
  /// tombstone.
  static final class Merged implements RecordCursor {
    private final RecordCursor below;
    private final NavigableMap<byte[], byte @Nullable []> above;
    private final Comparator<byte[]> order;
    private Iterator<Map.Entry<byte[], byte @Nullable []>> rest;
    private byte @Nullable [] belowKey;
    private byte @Nullable [] aboveKey;
    private byte @Nullable [] aboveValue;
    private byte[] key = {};
    private byte[] value = {};

    /// @param above the entries within the bounds of the lower cursor
    /// @param down whether the order is descending
    Merged(RecordCursor below, TreeMap<byte[], byte @Nullable []> above, boolean down) {
      this.below = below;
      this.above = down ? above.descendingMap() : above;
      this.order = down ? (a, b) -> Arrays.compareUnsigned(b, a) : Arrays::compareUnsigned;
      this.rest = this.above.entrySet().iterator();
      advanceBelow();
      advanceAbove();
    }

    private void advanceBelow() {
      belowKey = below.next() ? below.key() : null;
    }

    private void advanceAbove() {
      if (rest.hasNext()) {
        Map.Entry<byte[], byte @Nullable []> entry = rest.next();
        aboveKey = entry.getKey();
        aboveValue = entry.getValue();
      } else {
        aboveKey = null;
        aboveValue = null;
      }
    }

    @Override
    public boolean next() {
      while (true) {
        byte[] lower = belowKey;
        byte[] upper = aboveKey;
        if (upper == null) {
          if (lower == null) {
            return false;
          }
          key = lower;
          value = below.value();
          advanceBelow();
          return true;
        }
        int which = lower == null ? 1 : order.compare(lower, upper);
        if (lower != null && which < 0) {
          key = lower;
          value = below.value();
          advanceBelow();
          return true;
        }
        byte[] written = aboveValue;
        if (which == 0) {
          advanceBelow();
        }
        advanceAbove();
        if (written != null) {
          key = upper;
          value = written;
          return true;
        }
      }
    }

    @Override
    public byte[] key() {
      return key;
    }

    @Override
    public byte[] value() {
      return value;
    }

    @Override
    public void seek(byte[] wanted) {
      below.seek(wanted);
      advanceBelow();
      rest = above.tailMap(wanted, true).entrySet().iterator();
      advanceAbove();
    }

    @Override
    public void close() {
      below.close();
    }
  }
}
