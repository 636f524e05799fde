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
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that the embedded store recounts the pins that an older version has written.
class UsageRecountTest {

  @TempDir Path directory;

  private final SettableClock clock = new SettableClock(ContractSection.START);

  private DocumentPinStore open(Database database) {
    return new DocumentPinStore(
        OldFormat.keep(database), new PinRules(ContractSection.RETRIES), clock);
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

  /// Runs commands and then undoes their effect on the usage counters.
  private static void asOlderVersion(Database database, Runnable commands) {
    Map<String, Long> undo = new HashMap<>();
    try (ReadView view = database.readView()) {
      view.counters("usage", undo::put);
    }
    commands.run();
    try (ReadView view = database.readView()) {
      view.counters("usage", (name, value) -> undo.merge(name, -value, Long::sum));
    }
    database.transact(
        transaction -> {
          undo.forEach(transaction::add);
          return undo.size();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUpgradeAndAReturnFromARollbackAreCountedWhileCommandsRun(boolean switchesFormat) {
    try (Database database =
        Database.open(directory, DatabaseOptions.DEFAULT.with(Durability.BUFFERED))) {
      for (int round = 1; round <= 2; round++) {
        int base = 100 * round;
        asOlderVersion(
            database,
            () -> IntStream.range(0, 5).forEach(i -> pin(open(database), base + i, 1, 10)));
        if (switchesFormat && round == 2) {
          database.upgradeFormat();
        }
        PinStore upgraded = open(database);
        assertFalse(upgraded.usage().isComplete());
        upgraded.usage().settle(() -> true);
        assertFalse(upgraded.usage().isComplete());

        AtomicInteger during = new AtomicInteger(base + 10);
        upgraded
            .usage()
            .settle(
                () -> {
                  pin(upgraded, during.incrementAndGet(), 2, 7);
                  return false;
                });
        assertTrue(upgraded.usage().isComplete());
        assertEquals(new Usage(5L * round, 50L * round), upgraded.usage().of(1));
        Invariants.checkUsage(upgraded);
      }
    }
  }
}
