package dev.pinfold.documents.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.documents.Database;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyVerificationTest {

  private static final StoreOptions OPTIONS = new StoreOptions(8 << 20, 8 << 20);

  /// RocksDB starts a compaction at four overlapping files.
  private static final int OVERLAPPING_FILES = 8;

  @TempDir Path directory;

  private List<Path> tables() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".sst")).sorted().toList();
    }
  }

  @Test
  void verificationDoesNotCompactTheCopy() throws IOException {
    try (Database database = Database.open(directory)) {
      database.collection("pins").put("a", "{}".getBytes(UTF_8));
    }
    try (Store store = new Store(directory, OPTIONS, 0, /* compacts= */ false)) {
      for (int i = 0; i < OVERLAPPING_FILES; i++) {
        store.write(new WriteBuffer().put(Table.INDEXES, new byte[8], new byte[i]), true);
        store.flush();
      }
    }
    List<Path> before = tables();

    Runnable throttle = () -> LockSupport.parkNanos(Duration.ofMillis(30).toNanos());
    Replay.verify(directory, OPTIONS, Assertions::fail, throttle);

    assertEquals(before, tables());
  }
}
