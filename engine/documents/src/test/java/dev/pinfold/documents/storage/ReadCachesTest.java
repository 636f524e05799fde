package dev.pinfold.documents.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadCachesTest {
  private static final byte[] EMPTY = {};
  private static final int KEYS = 1_500;

  /// Separate from the store's caches, so that tests can read in the middle of a write.
  private final ReadCaches caches = new ReadCaches(1 << 20, Duration.ZERO);

  private final Random random = new Random(77);
  private final List<Integer> scannedWidths = new ArrayList<>();
  private Store store;

  @BeforeEach
  void open(@TempDir Path directory) {
    store = new Store(directory, new StoreOptions(1 << 20, 8 << 20));
  }

  @AfterEach
  void close() {
    store.close();
    caches.close();
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(4).putInt(number).array();
  }

  private static int number(byte[] key) {
    return ByteBuffer.wrap(key).getInt();
  }

  @Test
  void get_randomWritesAndOldViews_matchesTheModel() {
    TreeMap<Integer, byte[]> model = new TreeMap<>();
    for (int round = 0; round < 100; round++) {
      TreeMap<Integer, byte[]> old = new TreeMap<>(model);
      try (Store.View view = store.view()) {
        WriteBuffer batch = new WriteBuffer();
        for (int i = 0; i < 50; i++) {
          changeRecord(batch, model);
        }
        store.write(batch, false);
        for (int i = 0; i < 300; i++) {
          int k = random.nextInt(300);
          assertArrayEquals(old.get(k), view.get(key(k)));
          assertArrayEquals(model.get(k), store.documents(List.of(key(i), key(k))).get(1));
          assertArrayEquals(old.get(i), view.get(List.of(key(i))).getFirst());
          assertArrayEquals(model.get(i), store.get(Table.DOCUMENTS, key(i)));
        }
        assertNull(store.get(Table.CATALOG, key(model.firstKey())));
      }
    }
  }

  private void changeRecord(WriteBuffer batch, TreeMap<Integer, byte[]> model) {
    int k = random.nextInt(300);
    int choice = random.nextInt(300);
    if (choice == 0) {
      batch.deleteRange(Table.DOCUMENTS, key(k), key(k + 50));
      model.subMap(k, k + 50).clear();
    } else if (choice < 60) {
      batch.delete(Table.DOCUMENTS, key(k));
      model.remove(k);
    } else {
      byte[] value = new byte[random.nextInt(choice < 180 ? 5_000 : 4)];
      random.nextBytes(value);
      batch.put(Table.DOCUMENTS, key(k), value);
      model.put(k, value);
    }
  }

  @Test
  void get_concurrentWriter_agreesWithAScanOfTheView() {
    store.write(new WriteBuffer().put(Table.DOCUMENTS, key(0), key(0)), false);
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 1; i <= 10_000; i++) {
                store.write(new WriteBuffer().put(Table.DOCUMENTS, key(0), key(i)), false);
                assertArrayEquals(key(i), store.get(Table.DOCUMENTS, key(0)));
              }
            });
    try {
      while (!writer.isDone()) {
        try (Store.View view = store.view();
            RecordCursor scan = view.scan(key(0), key(1))) {
          assertTrue(scan.next());
          assertArrayEquals(scan.value(), view.get(key(0)));
          byte[] latest = Objects.requireNonNull(store.get(Table.DOCUMENTS, key(0)));
          assertTrue(number(latest) >= number(scan.value()));
        }
      }
    } finally {
      writer.join();
    }
  }

  @Test
  void get_announcedWrite_hitsOnlyAfterItHasFinished() {
    caches.announce(new WriteBuffer().put(Table.DOCUMENTS, key(1), key(2)));
    assertNull(caches.records.get(Table.DOCUMENTS, key(1), caches.version()));
    caches.finish();
    assertArrayEquals(key(2), caches.records.get(Table.DOCUMENTS, key(1), caches.version()));
  }

  /// Stores each entry as a document too, because scans of documents use no cache.
  private static WriteBuffer entries(int from, int to, boolean present) {
    WriteBuffer batch = new WriteBuffer();
    for (Table table : List.of(Table.INDEXES, Table.DOCUMENTS)) {
      for (int k = from; k < to; k++) {
        batch = present ? batch.put(table, key(k), EMPTY) : batch.delete(table, key(k));
      }
    }
    return batch;
  }

  private void write(WriteBuffer batch) {
    caches.announce(batch);
    store.write(batch, false);
    caches.finish();
  }

  private final class Reader implements AutoCloseable {
    private final long version = caches.version();
    private final Store.View view = store.view();

    private RecordCursor uncached(byte[] from, byte[] to, boolean descending) {
      scannedWidths.add(number(to) - number(from));
      return descending ? view.scanDown(Table.DOCUMENTS, from, to) : view.scan(from, to);
    }

    RecordCursor scan(int from, int to, boolean descending) {
      return new CachingCursor(caches, version, this::uncached, key(from), key(to), descending);
    }

    int count(int from, int to, int max) {
      try (RecordCursor cursor = scan(from, to, false)) {
        return cursor.next() ? 1 + cursor.countRemaining(max - 1) : 0;
      }
    }

    void assertMatches(NavigableSet<Integer> model) {
      int from = random.nextInt(KEYS / 100) * 100;
      int to = from + random.nextInt(KEYS);
      int max = 1 + random.nextInt(KEYS);
      boolean descending = random.nextBoolean();
      List<Integer> expected = List.copyOf(model.subSet(from, to));
      assertEquals(descending ? expected.reversed() : expected, keys(scan(from, to, descending)));
      assertEquals(Math.min(max, expected.size()), count(from, to, max));
    }

    @Override
    public void close() {
      view.close();
    }
  }

  private static List<Integer> keys(RecordCursor cursor) {
    try (cursor) {
      List<Integer> keys = new ArrayList<>();
      while (cursor.next()) {
        keys.add(number(cursor.key()));
      }
      return keys;
    }
  }

  @Test
  void scanAndCount_readersBeforeDuringAndAfterWrites_matchTheModel() {
    NavigableSet<Integer> model = new TreeSet<>();
    for (int round = 0; round < 300; round++) {
      NavigableSet<Integer> old = new TreeSet<>(model);
      int from = random.nextInt(KEYS);
      int to = from + 1 + random.nextInt(random.nextBoolean() ? 2 : 150);
      boolean present = random.nextBoolean();
      model.subSet(from, to).clear();
      for (int k = from; present && k < to; k++) {
        model.add(k);
      }
      WriteBuffer batch = entries(from, to, present);
      try (Reader before = new Reader()) {
        caches.announce(batch);
        store.write(batch, false);
        try (Reader during = new Reader()) {
          during.assertMatches(model);
        }
        caches.finish();
        try (Reader after = new Reader()) {
          after.assertMatches(model);
          before.assertMatches(old);
        }
      }
    }
  }

  @Test
  void scan_drainedQueue_skipsTombstonesButFindsALateEntry() {
    write(entries(0, 1_000, true));
    write(entries(0, 999, false));
    try (Reader reader = new Reader()) {
      assertEquals(List.of(999), keys(reader.scan(0, 1_000, true)));
      assertEquals(List.of(999), keys(reader.scan(0, 1_000, false)));
    }
    write(entries(900, 901, true));
    try (Reader reader = new Reader()) {
      assertEquals(List.of(900, 999), keys(reader.scan(0, 1_000, false)));
    }
    assertEquals(List.of(1_000, 1, 100), scannedWidths);
  }

  @Test
  void count_oneEntryDeleted_scansOneBucket() {
    int length = 1 + 10 * CachingCursor.BUCKET;
    write(entries(0, length, true));
    try (Reader reader = new Reader()) {
      assertEquals(length, reader.count(0, length, KEYS));
    }
    write(entries(500, 501, false));
    try (Reader reader = new Reader();
        RecordCursor cursor = reader.scan(0, length, false)) {
      assertTrue(cursor.next());
      scannedWidths.clear();
      assertEquals(length - 2, cursor.countRemaining(KEYS));
    }
    assertEquals(List.of(CachingCursor.BUCKET, 1), scannedWidths);
  }
}
