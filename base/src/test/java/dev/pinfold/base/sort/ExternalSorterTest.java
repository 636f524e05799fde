package dev.pinfold.base.sort;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExternalSorterTest {

  private static final byte[] BYTES = {0, 0, 0, 1, 0x7F, (byte) 0x80, (byte) 0xFF};

  @TempDir Path directory;

  /// Keys that share long prefixes, are prefixes of each other, differ by zeros at the end, and
  /// repeat.
  private static byte[][] keys(Random random, int count) {
    byte[][] keys = new byte[count][];
    for (int i = 0; i < count; i++) {
      byte[] near = i == 0 ? new byte[random.nextInt(60)] : keys[random.nextInt(i)];
      int kept = Math.max(0, near.length - random.nextInt(12));
      keys[i] = Arrays.copyOf(near, kept + random.nextInt(14));
      for (int at = kept; at < keys[i].length; at++) {
        keys[i][at] = BYTES[random.nextInt(BYTES.length)];
      }
    }
    return keys;
  }

  private static List<String> hex(Stream<byte[]> keys) {
    return keys.map(HexFormat.of()::formatHex).toList();
  }

  private static List<String> sorted(byte[][] keys) {
    return hex(Arrays.stream(keys).sorted(Arrays::compareUnsigned));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 12, 13, 100, 5_000})
  void keysAreOrderedAsByComparisons(int count) {
    byte[][] keys = keys(new Random(count), count);
    assertEquals(sorted(keys), hex(Arrays.stream(RadixSort.order(keys)).mapToObj(i -> keys[i])));
  }

  @Test
  void keysThatPartOneByOneOrNeverAreOrderedToo() {
    byte[][] keys = new byte[400][];
    Arrays.setAll(keys, i -> new byte[i % 2 == 0 ? 2_000 - 5 * i : 7]);
    assertEquals(sorted(keys), hex(Arrays.stream(RadixSort.order(keys)).mapToObj(i -> keys[i])));
  }

  private static void add(ExternalSorter sorter, byte[][] keys) {
    Arrays.stream(keys)
        .parallel()
        .forEach(key -> sorter.add(List.of(SortRecord.of(key, value(key)))));
  }

  /// Some are longer than a block.
  private static byte[] value(byte[] key) {
    return Arrays.copyOf(key, Arrays.hashCode(key) % 500 == 0 ? 40_000 : key.length / 2);
  }

  private static List<String> merged(ExternalSorter sorter) {
    List<byte[]> keys = new ArrayList<>();
    for (ExternalSorter.Cursor cursor = sorter.sorted(); cursor.next(); ) {
      assertArrayEquals(value(cursor.key()), cursor.value());
      keys.add(cursor.key());
    }
    return hex(keys.stream());
  }

  @Test
  void whatWasSyncedIsMergedWithWhatComesLaterAndNothingElse() {
    byte[][] keys = keys(new Random(1), 20_000);
    Path file = directory.resolve("runs");
    long kept;
    try (ExternalSorter sorter = new ExternalSorter(file, 0, 4_000)) {
      add(sorter, Arrays.copyOf(keys, 8_000));
      kept = sorter.sync();
      add(sorter, keys(new Random(2), 8_000));
    }
    try (ExternalSorter sorter = new ExternalSorter(file, kept, 4_000)) {
      add(sorter, Arrays.copyOfRange(keys, 8_000, keys.length));
      assertEquals(sorted(keys), merged(sorter));
    }
  }

  @Test
  void aChangedOrShortFileIsRefused() throws IOException {
    Path file = directory.resolve("runs");
    long kept;
    try (ExternalSorter sorter = new ExternalSorter(file, 0, 200)) {
      add(sorter, keys(new Random(3), 12));
      kept = sorter.sync();
    }
    byte[] whole = Files.readAllBytes(file);
    for (int at = 0; at < whole.length; at++) {
      byte[] changed = whole.clone();
      changed[at] ^= 0x10;
      for (byte[] damaged : List.of(changed, Arrays.copyOf(whole, at))) {
        Files.write(file, damaged);
        ProblemException refusal =
            assertThrows(
                ProblemException.class,
                () -> {
                  try (ExternalSorter sorter = new ExternalSorter(file, kept, 200)) {
                    merged(sorter);
                  }
                },
                "byte " + at);
        assertEquals("storage_corrupt", refusal.problem().code());
      }
    }
  }

  @Test
  void afterALossNothingCountsAsSynced() {
    ExternalSorter sorter = new ExternalSorter(directory.resolve("runs"), 0, 1_000);
    sorter.add(List.of(SortRecord.of(new byte[] {1}, new byte[0])));
    sorter.close();
    assertThrows(
        ProblemException.class,
        () -> sorter.add(List.of(SortRecord.of(new byte[1_000], new byte[0]))));
    for (Executable step : List.<Executable>of(sorter::sync, () -> merged(sorter))) {
      String message = assertThrows(ProblemException.class, step).problem().message();
      assertTrue(message.startsWith("an earlier write"), message);
    }
  }
}
