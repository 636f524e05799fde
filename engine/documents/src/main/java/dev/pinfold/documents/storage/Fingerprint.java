package dev.pinfold.documents.storage;

import dev.pinfold.base.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/// A digest of all records in a snapshot of a database. Two replicas with equal digests have the
/// same records in every table, even if their files differ.
///
/// @param last the last journal entry in the snapshot; null if the journal was empty
public record Fingerprint(@Nullable Envelope last, long records, String sha256) {

  /// Behind the keys of all tables.
  private static final byte[] END = {(byte) 0xFF, (byte) 0xFF, (byte) 0xFF, (byte) 0xFF};

  /// Reads all records, while others write.
  ///
  /// @throws CancellationException if the thread is interrupted
  public static Fingerprint of(Store store) {
    return of(store.view());
  }

  /// Reads all records of a view, and closes it.
  ///
  /// @throws CancellationException if the thread is interrupted
  public static Fingerprint of(Store.View view) {
    MessageDigest digest = Sha256.newDigest();
    ByteBuffer head = ByteBuffer.allocate(3 * Integer.BYTES);
    long records = 0;
    try (view) {
      for (Table table : Table.values()) {
        try (RecordCursor cursor = view.scan(table, new byte[0], END)) {
          while (cursor.next()) {
            if (Thread.currentThread().isInterrupted()) {
              throw new CancellationException();
            }
            byte[] key = cursor.key();
            byte[] value = cursor.value();
            digest.update(
                head.clear()
                    .putInt(table.ordinal())
                    .putInt(key.length)
                    .putInt(value.length)
                    .array());
            digest.update(key);
            digest.update(value);
            records++;
          }
        }
      }
      return new Fingerprint(
          Store.lastEntry(view), records, HexFormat.of().formatHex(digest.digest()));
    }
  }
}
