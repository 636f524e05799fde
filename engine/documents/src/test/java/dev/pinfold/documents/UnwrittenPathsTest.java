package dev.pinfold.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Paths that only a transaction had which was given up.
class UnwrittenPathsTest {

  @Test
  void doNotKeepTheDatabaseFromOpening(@TempDir java.nio.file.Path directory) {
    try (Database database = Database.open(directory)) {
      database.collection("c").put("a", "{\"known\":1}".getBytes(UTF_8));
      assertThrows(
          ArithmeticException.class,
          () ->
              database.transact(
                  transaction -> {
                    transaction.put("c", "b", "{\"new\":1}".getBytes(UTF_8));
                    throw new ArithmeticException();
                  }));
    }
    try (Database database = Database.open(directory)) {
      assertEquals(1, database.collection("c").count());
      assertEquals(List.of(), database.check(false, _ -> {}).findings());
    }
  }
}
