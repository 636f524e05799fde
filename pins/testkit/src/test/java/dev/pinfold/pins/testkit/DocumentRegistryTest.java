package dev.pinfold.pins.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.WriteBatch;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.records.RecordKind;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DocumentRegistryTest extends RegistryContract {

  @TempDir Path directory;
  private Database database;

  @Override
  protected Registry open() {
    database = Database.open(directory);
    database.upgradeFormat();
    return new DocumentRegistry(database);
  }

  @Override
  protected Registry reopen() {
    database.close();
    return open();
  }

  /// Counts how often a read checks for cancellation, which it does after every 64 cursor steps.
  private static int checks(Runnable read) {
    AtomicInteger checks = new AtomicInteger();
    new Operation() {
      @Override
      public @Nullable RuntimeException cancellation() {
        checks.incrementAndGet();
        return null;
      }
    }.execute(read);
    return checks.get();
  }

  @Test
  void listOfAnyKindInAnExistingStoreReadsOnlyItsPage() {
    database.close();
    database = Database.open(directory.resolve("existing"));
    Registry registry = new DocumentRegistry(database);
    WriteBatch batch = new WriteBatch();
    for (RecordKind kind : RecordKind.values()) {
      for (int i = 100; i < 300; i++) {
        batch.put(kind.storedName(), "r" + i, "{}".getBytes(UTF_8));
      }
    }
    database.write(batch);
    // An earlier release may still write to a store in an earlier format.
    assertEquals(3, checks(() -> registry.list("owners", "", 2)));
    assertEquals(List.of(), database.collection("owners").indexes());

    database.upgradeFormat();
    for (RecordKind kind : RecordKind.values()) {
      String name = kind.storedName();
      assertEquals(Set.of("r151", "r152"), registry.list(name, "r150", 2).keySet());
      assertEquals(0, checks(() -> registry.list(name, "r150", 20)), name);
      assertEquals(
          0, checks(() -> assertEquals(10, registry.list(name, "r12", "", 200).size())), name);
    }
    registry.remove("owners", "r100");
    registry.put("owners", "r300", "{}".getBytes(UTF_8));
    assertEquals(List.of(), database.check(false, _ -> {}).findings());
  }

  @AfterEach
  void close() {
    database.close();
  }
}
