package dev.pinfold.documents.storage;

import dev.pinfold.base.ProblemException;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A journal entry: a group of commits or another atomic write. Every write to a database is part
/// of an entry, so applying all entries to a copy reproduces the database.
///
/// ```
/// write…      as in a batch, see WriteBuffer; the last ends with an envelope
/// ```
public final class JournalEntry {

  private final Envelope envelope;
  private final byte[] bytes;

  private JournalEntry(Envelope envelope, byte[] bytes) {
    this.envelope = envelope;
    this.bytes = bytes;
  }

  /// Reads an entry that was kept elsewhere.
  ///
  /// @throws ProblemException `journal_newer`, `journal_damaged`
  public static JournalEntry of(byte[] bytes) {
    return new JournalEntry(Envelope.read(bytes, 0, bytes.length), bytes.clone());
  }

  /// The entry that a batch in the log is; null if it is none, as those of earlier formats.
  ///
  /// @param other an entry of the same database
  static @Nullable JournalEntry logged(byte[] record, int length, Envelope other) {
    return other.isOfSameDatabase(record, WriteBuffer.HEADER, length)
        ? new JournalEntry(
            Envelope.read(record, WriteBuffer.HEADER, length),
            Arrays.copyOfRange(record, WriteBuffer.HEADER, length))
        : null;
  }

  public Envelope envelope() {
    return envelope;
  }

  /// All of it, for [#of].
  public byte[] bytes() {
    return bytes.clone();
  }

  /// Its size in bytes.
  public int size() {
    return bytes.length;
  }

  /// Its writes, as they were made.
  ///
  /// @throws ProblemException `journal_damaged` if there is a write or a table that is not known
  WriteBuffer writes() {
    try {
      return new WriteBuffer(bytes);
    } catch (IllegalArgumentException e) {
      throw Envelope.damaged("contains an invalid write: " + e.getMessage());
    }
  }

  /// Visits the keys that it writes in a table, in their order: each with its value, or null if it
  /// is deleted. Ranges are left out.
  public void forEach(Table table, BiConsumer<byte[], byte @Nullable []> write) {
    Bytes in = new Bytes(bytes, bytes.length);
    while (!in.isEmpty()) {
      int tag = (int) in.fixed(1);
      long family = LoggedBatch.table(tag, in);
      boolean deletes = LoggedBatch.deletesKey(tag);
      if (family == table.ordinal() && tag < 0x0E) {
        write.accept(in.string(), deletes ? null : in.string());
      } else {
        in.skipString();
        if (!deletes) {
          in.skipString();
        }
      }
    }
  }
}
