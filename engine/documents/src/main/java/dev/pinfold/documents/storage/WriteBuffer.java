package dev.pinfold.documents.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A write batch in RocksDB's own format (`db/write_batch.cc`), so that a commit of any size
/// crosses into native code once.
///
/// ```
/// sequence:8 count:4 (both little-endian, sequence left 0)
/// 05 family key value     put          04 family key        delete
/// 0E family begin end     delete range
/// ```
///
/// family is a varint, key and value are a varint length and bytes; family 0 has separate tags (01,
/// 00, 0F) and no number. What follows the count is an entry of the journal, if it ends with an
/// [Envelope]. Not safe for use by several threads.
public final class WriteBuffer {

  static final int HEADER = 12;

  private byte[] b = new byte[512];
  private int length = HEADER;
  private int count;
  private byte @Nullable [] change;

  public WriteBuffer() {}

  /// The writes of an entry of the journal.
  ///
  /// @throws IllegalArgumentException if it has a write or a table that is not known
  WriteBuffer(byte[] entry) {
    b = new byte[HEADER + entry.length];
    System.arraycopy(entry, 0, b, HEADER, entry.length);
    length = b.length;
    LoggedBatch read = LoggedBatch.read(b, length);
    if (read.lastTable() >= Table.values().length) {
      throw new IllegalArgumentException("unknown table " + read.lastTable());
    }
    count = read.writes();
    if (read.lastCommit() > 0) {
      change = ByteBuffer.allocate(Long.BYTES).putLong(read.lastCommit()).array();
    }
  }

  /// Ends an entry of the journal with a write, and an envelope behind its value.
  ///
  /// @return the envelope, with its checksum
  public Envelope end(Table table, byte[] key, byte[] value, Envelope envelope) {
    put(table, key, value, Envelope.BYTES);
    return envelope.seal(b, HEADER, length);
  }

  /// Ends an entry of the journal that has no commits.
  public Envelope end(Envelope envelope) {
    return end(Table.CATALOG, Envelope.key(), new byte[0], envelope);
  }

  private void begin(int tag, int defaultTag, Table table, int more) {
    ensure(more + 16);
    count++;
    int family = table.ordinal();
    if (family == 0) {
      b[length++] = (byte) defaultTag;
    } else {
      b[length++] = (byte) tag;
      b[length++] = (byte) family;
    }
  }

  private void ensure(int more) {
    if (b.length - length < more) {
      // Most commits are small, and the others far larger.
      b = Arrays.copyOf(b, Math.max(length + more, b.length * (b.length < 1 << 18 ? 4 : 2)));
    }
  }

  private void string(byte[] text) {
    string(text, 0);
  }

  /// Appends a length-prefixed string.
  ///
  /// @param room the number of extra bytes to reserve at its end, which count toward its length
  private void string(byte[] text, int room) {
    int rest = text.length + room;
    while ((rest & ~0x7F) != 0) {
      b[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    b[length++] = (byte) rest;
    System.arraycopy(text, 0, b, length, text.length);
    length += text.length + room;
  }

  public WriteBuffer put(Table table, byte[] key, byte[] value) {
    return put(table, key, value, 0);
  }

  private WriteBuffer put(Table table, byte[] key, byte[] value, int room) {
    begin(0x05, 0x01, table, key.length + value.length + room);
    string(key);
    string(value, room);
    if (table == Table.CHANGES) {
      change = key;
    }
    return this;
  }

  /// Returns the last commit whose change record is in this batch, or 0.
  long lastCommit() {
    return change == null ? 0 : new Bytes(change, change.length).bigEndian(Long.BYTES);
  }

  public WriteBuffer delete(Table table, byte[] key) {
    begin(0x04, 0x00, table, key.length);
    string(key);
    return this;
  }

  public WriteBuffer deleteRange(Table table, byte[] from, byte[] to) {
    begin(0x0E, 0x0F, table, from.length + to.length);
    string(from);
    string(to);
    return this;
  }

  public boolean isEmpty() {
    return count == 0;
  }

  /// Size in bytes.
  public int size() {
    return length;
  }

  /// Appends the writes of `other`, in their order.
  public WriteBuffer append(WriteBuffer other) {
    ensure(other.length - HEADER);
    System.arraycopy(other.b, HEADER, b, length, other.length - HEADER);
    length += other.length - HEADER;
    count += other.count;
    return this;
  }

  public void clear() {
    length = HEADER;
    count = 0;
    change = null;
    if (b.length > 4 << 20) {
      b = new byte[512];
    }
  }

  /// Its bytes as an entry of the journal, for [JournalEntry#of].
  public byte[] toEntry() {
    return Arrays.copyOfRange(b, HEADER, length);
  }

  /// Receives the writes of a batch in order.
  interface Visitor {
    /// Receives a put, or a deletion if the value is null.
    void write(Table table, byte[] key, byte @Nullable [] value);

    void deleteRange(Table table);
  }

  void forEach(Visitor visitor) {
    Table[] tables = Table.values();
    Bytes in = new Bytes(b, length);
    in.skip(HEADER);
    while (!in.isEmpty()) {
      int tag = (int) in.fixed(1);
      Table table = tables[(int) LoggedBatch.table(tag, in)];
      byte[] key = in.string();
      byte[] value = LoggedBatch.deletesKey(tag) ? null : in.string();
      if (tag == 0x0E || tag == 0x0F) {
        visitor.deleteRange(table);
      } else {
        visitor.write(table, key, value);
      }
    }
  }

  byte[] toBatch() {
    byte[] batch = Arrays.copyOf(b, length);
    batch[8] = (byte) count;
    batch[9] = (byte) (count >>> 8);
    batch[10] = (byte) (count >>> 16);
    batch[11] = (byte) (count >>> 24);
    return batch;
  }
}
