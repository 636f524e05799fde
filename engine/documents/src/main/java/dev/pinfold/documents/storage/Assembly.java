package dev.pinfold.documents.storage;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.value.MemberOrder;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.OrderedKey;
import dev.pinfold.documents.value.Packed;
import dev.pinfold.documents.value.PackedBuffer;
import dev.pinfold.documents.value.Step;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/// Reassembles a value that is spread over several records, which it reads in one scan. Not
/// thread-safe.
final class Assembly {

  /// The estimated heap size of a record without its value.
  private static final int RECORD_BYTES = 200;

  /// The records, the buffer and the finished value exist at the same time.
  private static final int COPIES = 3;

  private static final int RECORD_COST = 4 * Operation.STEP;

  private final byte[] prefix;
  private final TreeMap<byte[], byte[]> parts = new TreeMap<>(Arrays::compareUnsigned);
  private final TreeSet<byte[]> used = new TreeSet<>(Arrays::compareUnsigned);
  private long bytes;

  /// @param prefix of the records of the value
  Assembly(Records records, byte[] prefix) {
    this.prefix = prefix;
    if (Operation.isActive()) {
      reserve(records, prefix);
    }
    try (RecordCursor cursor = records.scan(prefix, Keys.afterDocument(prefix))) {
      while (cursor.next()) {
        Operation.progress(RECORD_COST);
        byte[] value = cursor.value();
        parts.put(cursor.key(), value);
        bytes += value.length;
      }
    }
  }

  /// Reserves the memory for the value before any of it is copied to the heap.
  private static void reserve(Records records, byte[] prefix) {
    long size = 0;
    try (RecordCursor cursor = records.scan(prefix, Keys.afterDocument(prefix))) {
      while (cursor.next()) {
        Operation.progress(RECORD_COST);
        size += RECORD_BYTES + (long) COPIES * cursor.valueLength();
      }
    }
    Operation.progress(size);
    Operation.current().reserveDocument(size);
  }

  /// The whole value.
  ///
  /// @param top its replacement in the record of its container
  byte[] value(byte[] top) {
    PackedBuffer out = new PackedBuffer(Math.toIntExact(bytes + bytes / 64 + (1 << 10)));
    put(top, 0, prefix, out);
    return out.toBytes();
  }

  /// The keys of records that the value did not need: nothing leads to them.
  List<byte[]> orphans() {
    List<byte[]> orphans = new ArrayList<>();
    parts.forEach(
        (key, value) -> {
          // A run that has lost its last member stays, empty.
          if (value.length > 0 && !Arrays.equals(key, prefix) && !used.contains(key)) {
            orphans.add(key);
          }
        });
    return orphans;
  }

  private void put(byte[] b, int pos, byte[] at, PackedBuffer out) {
    Operation.progress(Operation.STEP);
    switch (b[pos]) {
      case Packed.ELSEWHERE -> {
        byte[] own = parts.get(Keys.own(at));
        if (own == null) {
          throw Located.missing(at);
        }
        used.add(Keys.own(at));
        put(own, 0, at, out);
      }
      case Packed.SPREAD_OBJECT -> {
        int node = Packed.spreadNode(b, pos);
        byte[] order = parts.get(Keys.order(at));
        if (order == null) {
          object(node, at, out);
        } else {
          used.add(Keys.order(at));
          PackedBuffer natural = new PackedBuffer(8 << 10);
          object(node, at, natural);
          out.putBytes(MemberOrder.with(natural.toBytes(), node, order));
        }
      }
      case Packed.SPREAD_ARRAY -> array(b, pos, at, out);
      default -> out.putBytes(b, pos, Packed.skip(b, pos));
    }
  }

  private void object(int node, byte[] at, PackedBuffer out) {
    int mark = out.beginObject();
    int last = node;
    byte[] runs = Keys.runs(at);
    for (var run : parts.subMap(runs, true, Keys.after(runs), false).entrySet()) {
      used.add(run.getKey());
      byte[] members = run.getValue();
      Packed.Members cursor =
          new Packed.Members(
              members, 0, members.length, Keys.beforeRun(Keys.firstOfRun(run.getKey())));
      while (cursor.next()) {
        out.putVarint(cursor.node() - last);
        last = cursor.node();
        put(members, cursor.value(), Keys.below(at, new Step.Field(cursor.node())), out);
      }
    }
    byte[] entries = Keys.entries(at);
    for (var entry : parts.subMap(entries, true, Keys.after(entries), false).entrySet()) {
      byte[] key = entry.getKey();
      int end = OrderedKey.textEnd(key, entries.length);
      if (end != key.length - 1 || key[end] != Keys.OWN) {
        continue; // belongs to a part further below
      }
      used.add(key);
      byte[] name = Keys.unescape(key, entries.length, end - 1);
      out.putByte(0).putVarint(name.length).putBytes(name);
      put(entry.getValue(), 0, Arrays.copyOf(key, end), out);
    }
    out.end(mark);
  }

  private void array(byte[] b, int pos, byte[] at, PackedBuffer out) {
    SpreadOrder order = SpreadOrder.read(b, pos);
    boolean sequence = order.isSequence();
    int mark = sequence ? out.beginSequence() : out.beginArray(order.nextId());
    order.forEach(
        id -> {
          Step step = new Step.Element(NodeNames.NONE, id);
          Holder holder = Holder.run(at, step);
          byte[] run = parts.get(holder.key());
          int value = run == null ? -1 : holder.find(run, step);
          if (run == null || value < 0) {
            throw Located.missing(at);
          }
          if (!sequence) {
            out.putVarint(id);
          }
          used.add(holder.key());
          put(run, value, Keys.below(at, step), out);
        });
    out.end(mark);
  }
}
