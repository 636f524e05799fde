package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.model.Cid;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.usage.Usage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the embedded store recounts the pins that an older version has written.
class UsageRecountTest {

  @TempDir Path directory;

  private final SettableClock clock = new SettableClock(ContractSection.START);

  private DocumentPinStore open(Database database) {
    return new DocumentPinStore(database, new PinRules(ContractSection.RETRIES), clock);
  }

  private void pin(PinStore store, int number, int owner, long size) {
    Cid cid = Samples.v1(number);
    RequestId id = RequestId.of(clock.millis(), owner, number);
    Command want =
        new Command.Want(cid, id, true, Samples.some(1, 1), clock.instant(), Samples.on("a"), null);
    long epoch = ContractSection.pin(store.apply(want).orThrow()).version();
    store
        .apply(new Command.Acknowledge(cid, "a", epoch, Command.Observation.PINNED, "", size))
        .orThrow();
  }

  /// Removes the usage counters, which the first release did not have.
  private static void removeUsage(Database database) {
    Map<String, Long> undo = new HashMap<>();
    try (ReadView view = database.readView()) {
      view.counters("usage", (name, value) -> undo.put(name, -value));
    }
    database.transact(
        transaction -> {
          undo.forEach(transaction::add);
          return undo.size();
        });
  }

  @Test
  void settle_storeWithoutUsage_countsItWhileCommandsRun() throws IOException {
    OldFormat.unzip(directory);
    try (Database database =
        Database.open(directory, DatabaseOptions.DEFAULT.with(Durability.BUFFERED))) {
      Usage released =
          new Usage(database.counter("usage/2/pins"), database.counter("usage/2/bytes"));
      assertTrue(released.bytes() > 0);
      removeUsage(database);
      PinStore upgraded = open(database);
      assertFalse(upgraded.usage().isComplete());
      upgraded.usage().settle(() -> true);
      assertFalse(upgraded.usage().isComplete());

      AtomicInteger during = new AtomicInteger(100);
      upgraded
          .usage()
          .settle(
              () -> {
                pin(upgraded, during.incrementAndGet(), 1, 7);
                return false;
              });

      assertTrue(upgraded.usage().isComplete());
      assertEquals(released, upgraded.usage().of(2));
      Invariants.checkUsage(upgraded);
    }
  }
}
