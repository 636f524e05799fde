package dev.pinfold.documents;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.storage.StoreOptions;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.storage.WriteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests counter arrays and the format that they need.
class CounterArraysTest {
  @TempDir Path directory;

  private static void add(Database database, long... deltas) {
    database.transact(
        transaction -> {
          transaction.addToArray("a", deltas);
          return true;
        });
  }

  @Test
  void add_beforeTheUpgradeOrTooLong_isRejected() {
    try (Database database = Database.open(directory)) {
      assertEquals(
          "invalid_counter",
          assertThrows(ProblemException.class, () -> add(database, 1)).problem().code());
      assertEquals(4, database.format());
      database.upgradeFormat();
      assertThrows(ProblemException.class, () -> add(database, new long[65]));
    }
  }

  @Test
  void add_acrossARestart_sumsEachElement() {
    try (Database database = Database.open(directory)) {
      database.upgradeFormat();
      add(database, Long.MIN_VALUE, 0, Long.MAX_VALUE);
      add(database, 0, 0, 0, -1, 7);
    }
    try (Database database = Database.open(directory)) {
      add(database, 0, 0, 0, -1, -7);
      try (ReadView view = database.readView()) {
        add(database, 1);
        assertArrayEquals(
            new long[] {Long.MIN_VALUE, 0, Long.MAX_VALUE, -2}, view.counterArray("a"));
      }
    }
  }

  @Test
  void check_truncatedRecord_reportsIt() {
    Database.open(directory).close();
    try (Store store = new Store(directory, StoreOptions.DEFAULT)) {
      store.write(
          new WriteBuffer().put(Table.CATALOG, new byte[] {0x51, 'a'}, new byte[] {0, -1}), true);
    }
    try (Database database = Database.open(directory)) {
      assertEquals(
          List.of("the record of a counter array is invalid"),
          database.check(false, _ -> {}).findings());
    }
  }
}
