package dev.pinfold.backup;

import static dev.pinfold.backup.Ledger.assertProblem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/// Objects are bound to their names, and to their key.
class SealTest {

  private static final byte[] CONTENT = "the holidays of alice".getBytes(UTF_8);
  private static final Seal PLAIN = new Seal(null);
  private static final Seal KEYED = new Seal("k".repeat(32).getBytes(UTF_8));

  @Test
  void everyCutAndEveryOtherNameIsDamage() {
    for (Seal seal : List.of(PLAIN, KEYED)) {
      byte[] object = seal.close("a/b", CONTENT);
      assertArrayEquals(CONTENT, seal.open("a/b", object));
      assertProblem("backup_damaged", () -> seal.open("a/c", object));
      for (int length = 0; length < object.length; length++) {
        byte[] cut = Arrays.copyOf(object, length);
        assertProblem("backup_damaged", () -> seal.open("a/b", cut));
      }
    }
  }

  @Test
  void aKeyHidesTheContentAndIsNeverIgnored() {
    byte[] object = KEYED.close("a/b", CONTENT);
    assertFalse(new String(object, UTF_8).contains("alice"));
    assertFalse(Arrays.equals(object, KEYED.close("a/b", CONTENT)));
    assertProblem("backup_key", () -> PLAIN.open("a/b", object));
    assertProblem("backup_key", () -> new Seal(new byte[32]).open("a/b", object));
    assertProblem("backup_key", () -> KEYED.open("a/b", PLAIN.close("a/b", CONTENT)));
  }

  @Test
  void aReusedBufferDoesNotAffectTheNextObject() {
    for (Seal seal : List.of(PLAIN, KEYED)) {
      byte[] buffer = new byte[CONTENT.length + Seal.OVERHEAD_MAX];
      for (int length = CONTENT.length; length >= 0; length--) {
        int end = seal.close("a/b", ByteBuffer.wrap(CONTENT, 0, length), buffer);
        assertArrayEquals(
            Arrays.copyOf(CONTENT, length), seal.open("a/b", Arrays.copyOf(buffer, end)));
      }
    }
  }

  @Test
  void aLaterFormatIsRefused() {
    CRC32C sum = new CRC32C();
    sum.update(new byte[] {'a', 2, 0});
    byte[] later =
        ByteBuffer.allocate(6).put(new byte[] {2, 0}).putInt((int) sum.getValue()).array();
    assertProblem("backup_newer", () -> PLAIN.open("a", later));
  }
}
