package dev.pinfold.documents.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class IndexCompactionTest {

  private static final int QUEUE = 1;
  private static final int LARGE = 2;
  private static final int QUEUE_ENTRIES = 40_000;

  /// These exceed the first level, as the indexes of a large store do.
  private static final int LARGE_ENTRIES = 40_000;

  private static final StoreOptions OPTIONS = new StoreOptions(8 << 20, 4 << 20);

  @TempDir Path directory;

  private static byte[] key(int index, int number) {
    byte[] incompressible = new byte[index == LARGE ? 300 : 0];
    new SplittableRandom(number).nextBytes(incompressible);
    return ByteBuffer.allocate(8 + incompressible.length)
        .putInt(index)
        .putInt(number)
        .put(incompressible)
        .array();
  }

  private static List<String> files(RocksDB db, int index) {
    return db.getLiveFilesMetaData().stream()
        .filter(file -> ByteBuffer.wrap(file.smallestKey()).getInt() <= index)
        .filter(file -> ByteBuffer.wrap(file.largestKey()).getInt() >= index)
        .map(LiveFileMetaData::fileName)
        .toList();
  }

  @Test
  @Timeout(120)
  void aDrainedQueueIsCompactedWithoutRewritingALargeIndex()
      throws RocksDBException, InterruptedException {
    RocksDB.loadLibrary();
    List<ColumnFamilyHandle> tables = new ArrayList<>();
    try (RocksOptions options = new RocksOptions(OPTIONS);
        RocksDB db =
            RocksDB.open(options.database(), directory.toString(), options.families(), tables);
        FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
      ColumnFamilyHandle indexes = tables.get(Table.INDEXES.ordinal());
      for (int i = 0; i < QUEUE_ENTRIES; i++) {
        db.put(indexes, key(QUEUE, i), new byte[0]);
      }
      db.compactRange(indexes);
      for (int i = 0; i < LARGE_ENTRIES; i++) {
        db.put(indexes, key(LARGE, i), new byte[0]);
      }
      db.compactRange(indexes);
      List<String> rewritten = new ArrayList<>(files(db, LARGE));
      assertFalse(rewritten.isEmpty());

      for (int i = 0; i < QUEUE_ENTRIES; i++) {
        db.delete(indexes, key(QUEUE, i));
      }
      for (int i = 0; i < LARGE_ENTRIES; i += 100) {
        db.delete(indexes, key(LARGE, i));
      }
      db.flush(waiting, indexes);
      while (!files(db, QUEUE).isEmpty()
          || db.getLongProperty(indexes, "rocksdb.compaction-pending") > 0
          || db.getLongProperty("rocksdb.num-running-compactions") > 0) {
        Thread.sleep(10);
      }

      rewritten.removeAll(files(db, LARGE));
      assertEquals(List.of(), rewritten);
    }
  }
}
