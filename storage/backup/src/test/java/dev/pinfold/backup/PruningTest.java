package dev.pinfold.backup;

import static dev.pinfold.backup.Ledger.assertProblem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.documents.Database;
import dev.pinfold.volumes.spec.Grid;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Pruning takes nothing that a promised moment needs.
class PruningTest extends WithLedger {

  private static final Pruning.Policy LEAST =
      new Pruning.Policy(Duration.ofMillis(1), Grid.parse("1x3650d"));

  private Pruning pruning() {
    return new Pruning(ledger.archive, LEAST, InstantSource.system());
  }

  private Instant base() throws Exception {
    Instant moment = pieces(2);
    ledger.pass(Ledger.DAY);
    assertTrue(ledger.archive());
    return moment;
  }

  @Test
  void oldBasesStayByTheGridWithoutTheJournalBetweenThem() throws Exception {
    ledger.begin();
    base();
    Instant needed = base();
    Instant last = pieces(2);
    Files.writeString(root.resolve("chunks/README"), "not ours");
    int chunks = target.list(Chunk.FOLDER).size();
    assertEquals(
        0,
        new Pruning(ledger.archive, new Pruning.Policy(Ledger.DAY, LEAST.bases()), ledger.clock)
            .objects());

    Pruning pruning = pruning();
    assertEquals(
        List.of(true, false, true), pruning.bases().stream().map(Pruning.Fate::kept).toList());
    assertEquals(3, timeline().bases().size());
    target.before = FailingTarget.failing(call -> call.startsWith("put"));
    pruning.run();
    target.mend();
    assertEquals(2, timeline().pieces().size());
    assertTrue(target.list(Chunk.FOLDER).size() < chunks);
    assertTrue(Files.exists(root.resolve("chunks/README")));
    assertEquals(0, pruning().objects());
    ledger.assertRestores(needed, last);
    assertTrue(Database.isIn(ledger.restore(Moment.at(timeline().stretches().getFirst().to()))));
  }

  @Test
  void aBaseOfALeftHistoryIsNotWhatIsNeeded() throws Exception {
    ledger.begin();
    Instant fork = pieces(2);
    base();
    ledger.goOnFrom(Moment.at(fork));
    ledger.archive();
    pieces(2);
    pruning().run();
    ledger.assertNewest();
  }

  @Test
  void nothingGoesUnderARestoreUntilItsHoldHasEnded() throws Exception {
    ledger.begin();
    Instant old = base();
    base();
    pieces(2);
    new Restoration(
            ledger.archive,
            InstantSource.system(),
            (_, _) -> assertProblem("backup_held", pruning()::run))
        .run(
            Moment.at(old),
            ledger.free(),
            (back, _) -> assertEquals(ledger.history.get(old), Ledger.documents(back)));
    assertFalse(pruning().isHeld());

    // A stopped clock prevents renewals, as a crash does.
    try (Hold _ = new Hold(ledger.archive, InstantSource.fixed(ledger.clock.instant()))) {
      assertTrue(new Pruning(ledger.archive, LEAST, ledger.clock).isHeld());
      ledger.pass(Duration.ofMinutes(15));
      new Pruning(ledger.archive, LEAST, ledger.clock).run();
      assertEquals(Map.of(), target.list("holds"));
    }
  }
}
