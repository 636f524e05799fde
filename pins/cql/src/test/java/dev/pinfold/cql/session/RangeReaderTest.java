package dev.pinfold.cql.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Splits ranges of random keys. `AgedKeyspaceTest` does the same on a real node.
class RangeReaderTest {

  private static final byte[] DIGITS = {0, 1, 127, -128, -2, -1};
  private static final byte[] END = {-1, -1, -1, -1, -1, -1};

  /// Keys that map to whether they are live. A read is aborted after `limit` dead ones.
  private static final class Keys implements RangeReader.Source<byte[]> {
    final TreeMap<byte[], Boolean> all = new TreeMap<>(Arrays::compareUnsigned);
    final boolean descending;
    final int limit;
    int aborted;

    Keys(int seed, int limit) {
      this.descending = seed % 2 == 0;
      this.limit = limit;
      Random random = new Random(seed);
      for (int i = 0; i < 200; i++) {
        byte[] key = new byte[random.nextInt(END.length)];
        for (int at = 0; at < key.length; at++) {
          key[at] = DIGITS[random.nextInt(DIGITS.length)];
        }
        all.put(key, random.nextInt(4) == 0);
      }
    }

    @Override
    public Object name() {
      return "keys";
    }

    @Override
    public byte[] key(byte[] item) {
      return item;
    }

    @Override
    public boolean isDescending() {
      return descending;
    }

    @Override
    public Iterator<byte[]> read(byte[] from, byte[] to) {
      List<byte[]> range = List.copyOf(all.subMap(from, to).keySet());
      AtomicInteger dead = new AtomicInteger();
      return (descending ? range.reversed() : range)
          .stream()
              .filter(
                  key -> {
                    if (!all.get(key) && dead.incrementAndGet() > limit) {
                      aborted++;
                      throw new ProblemException(
                          Problem.of(
                              Problem.Kind.UNAVAILABLE,
                              "store_read_aborted",
                              "too many tombstones"));
                    }
                    return all.get(key);
                  })
              .iterator();
    }
  }

  private static List<byte[]> read(RangeReader reader, Keys keys) {
    return reader.open(keys, new byte[0], END).take(Integer.MAX_VALUE);
  }

  @Test
  void read_manyTombstones_returnsEachLiveKeyOnceInOrder() {
    for (int seed = 0; seed < 40; seed++) {
      Keys keys = new Keys(seed, 1 + seed / 4);
      List<byte[]> live = keys.all.keySet().stream().filter(keys.all::get).toList();
      assertEquals(
          keys.descending ? live.reversed() : live, read(new RangeReader(), keys), "seed " + seed);
    }
  }

  @Test
  void read_repeated_isNoLongerAborted() {
    RangeReader reader = new RangeReader();
    Keys keys = new Keys(1, 10);
    List<byte[]> first = read(reader, keys);
    assertTrue(keys.aborted > 0);
    for (int i = 0; i < 3; i++) {
      keys.aborted = 0;
      assertEquals(first, read(reader, keys));
    }
    assertEquals(0, keys.aborted);
  }

  @Test
  void read_unreadableKey_failsInsteadOfSkippingIt() {
    ProblemException e =
        assertThrows(ProblemException.class, () -> read(new RangeReader(), new Keys(1, 0)));
    assertTrue(RangeReader.isAborted(e));
  }
}
