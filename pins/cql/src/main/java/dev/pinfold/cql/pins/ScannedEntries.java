package dev.pinfold.cql.pins;

import dev.pinfold.base.Disk;
import dev.pinfold.base.SipHash;
import dev.pinfold.base.sort.ExternalSorter;
import dev.pinfold.cql.pins.lists.Entry;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.session.Tokens;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Hashes of list entries, sorted on disk in the order in which a scan reads their pins. The
/// [Check] joins them with that scan, and needs point reads only for entries that are not here.
///
/// Not thread-safe.
final class ScannedEntries implements AutoCloseable {

  private static final long RUN_BYTES = 16 << 20;
  private static final byte[] NO_VALUE = {};

  private final Slots slots;
  private final ExternalSorter sorter;
  private final long k0 = new SecureRandom().nextLong();
  private final long k1 = new SecureRandom().nextLong();

  private ExternalSorter.@Nullable Cursor cursor;
  private boolean hasRecord;

  /// The CID that was looked up last, its group, and the hashes in that group.
  private @Nullable Cid cid;

  private long group = -1;
  private Set<Long> hashes = Set.of();

  ScannedEntries(Slots slots, Path directory) {
    this.slots = slots;
    try {
      Path file = Files.createTempFile(directory, "pinfold-check", ".runs");
      this.sorter = new ExternalSorter(file, 0, RUN_BYTES);
    } catch (IOException e) {
      throw Disk.failure(e, "create a temporary file in " + directory);
    }
  }

  void add(Entry entry) {
    ByteBuffer key = ByteBuffer.allocate(Integer.BYTES + Long.BYTES);
    sorter.add(key.putInt((int) group(entry.cid())).putLong(hash(entry)).array(), NO_VALUE);
  }

  /// Returns whether an entry was added. Calls must follow the token order of the pins, after all
  /// additions.
  boolean contains(Entry entry) {
    if (!Objects.equals(entry.cid(), cid)) {
      cid = entry.cid();
      moveTo(group(entry.cid()));
    }
    return hashes.contains(hash(entry));
  }

  private void moveTo(long wanted) {
    ExternalSorter.Cursor sorted = cursor;
    if (sorted == null) {
      sorted = sorter.sorted();
      cursor = sorted;
      hasRecord = sorted.next();
    }
    if (wanted == group) {
      return;
    }
    group = wanted;
    hashes = new HashSet<>();
    for (; hasRecord; hasRecord = sorted.next()) {
      ByteBuffer key = ByteBuffer.wrap(sorted.key());
      long found = Integer.toUnsignedLong(key.getInt());
      if (found > wanted) {
        return;
      }
      if (found == wanted) {
        hashes.add(key.getLong());
      }
    }
  }

  /// Returns the upper half of the pin's token, as an unsigned number in the same order.
  private long group(Cid of) {
    return (Tokens.ofSlot(slots.of(of)) ^ Long.MIN_VALUE) >>> Integer.SIZE;
  }

  private long hash(Entry entry) {
    byte[] key = entry.key();
    byte[] target = entry.cid().bytes();
    return SipHash.hash(SipHash.hash(k0, k1, key, 0, key.length), k1, target, 0, target.length);
  }

  @Override
  public void close() {
    sorter.delete();
  }
}
