package dev.pinfold.documents.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/// Maps each id to its slot, which is the first 24 bits of a keyed hash.
///
/// @param placed whether an id that starts with `{key}` uses the slot of that hash tag, as on
///     shards
public record SlotHash(long k0, long k1, boolean placed) {
  private static final int KEY_BYTES = 2 * Long.BYTES;

  public static SlotHash drawn(RandomGenerator random, boolean placed) {
    byte[] key = new byte[KEY_BYTES];
    random.nextBytes(key);
    return new SlotHash(
        ByteBuffer.wrap(key).getLong(), ByteBuffer.wrap(key).getLong(Long.BYTES), placed);
  }

  /// Whether bytes can be a [#key].
  public static boolean isKey(byte[] key) {
    return key.length == KEY_BYTES || (key.length == KEY_BYTES + 1 && key[KEY_BYTES] == 1);
  }

  /// The hash of a [#key].
  public static SlotHash of(byte[] key) {
    ByteBuffer in = ByteBuffer.wrap(key);
    return new SlotHash(in.getLong(), in.getLong(), in.hasRemaining());
  }

  /// As it is stored.
  public byte[] key() {
    ByteBuffer key = ByteBuffer.allocate(KEY_BYTES + (placed ? 1 : 0)).putLong(k0).putLong(k1);
    return (placed ? key.put((byte) 1) : key).array();
  }

  /// The slot of an id.
  ///
  /// @param id in UTF-8
  public int slot(byte[] id) {
    int end = keyEnd(id);
    return Keys.slot(k0, k1, end < 0 ? id : Arrays.copyOfRange(id, 1, end));
  }

  /// Whether all ids that begin so have one slot.
  public boolean fixesSlot(byte[] prefix) {
    return keyEnd(prefix) >= 0;
  }

  private int keyEnd(byte[] id) {
    if (placed && id.length > 0 && id[0] == '{') {
      for (int i = 1; i < id.length; i++) {
        if (id[i] == '}') {
          return i > 1 ? i : -1;
        }
      }
    }
    return -1;
  }

  /// Without the key, which would allow ids that collide.
  @Override
  public String toString() {
    return placed ? "a slot hash with hash tags" : "a slot hash";
  }
}
