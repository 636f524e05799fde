package dev.pinfold.documents.query;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SortedRowsTest {

  /// In memory; on disk; with hundreds of runs.
  @ParameterizedTest
  @CsvSource({"1000000, false", "20000, true", "900, true"})
  void rowsComeInOrder(int bytesMax, boolean onDisk) {
    for (int keep : new int[] {0, 7, 500}) {
      Random random = new Random(keep + bytesMax);
      TreeMap<Integer, byte[]> expected = new TreeMap<>();
      try (SortedRows rows = new SortedRows(keep, bytesMax)) {
        for (int i = 0; i < 1_000; i++) {
          int number = random.nextInt(Integer.MAX_VALUE);
          byte[] packed = new byte[random.nextInt(60)];
          random.nextBytes(packed);
          if (expected.putIfAbsent(number, packed) == null) {
            byte[] place = ByteBuffer.allocate(4).putInt(number).array();
            rows.add(place, new Row(place, "é" + number, packed));
          }
        }
        for (int i = keep == 0 ? expected.size() : keep; i > 0; i--) {
          var first = expected.pollFirstEntry();
          assertEquals(true, rows.next());
          assertEquals(first.getKey(), ByteBuffer.wrap(rows.place()).getInt());
          assertEquals("é" + first.getKey(), rows.row().id());
          assertArrayEquals(first.getValue(), rows.row().packed());
        }
        assertEquals((onDisk && keep != 7) || bytesMax == 900, rows.isOnDisk());
      }
    }
  }
}
