package dev.pinfold.backup;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.systems.Scale;
import dev.pinfold.volumes.spec.Grid;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Calls of the target fail before or behind their effect, between restarts, lost disks, restores
/// to earlier moments, bases and pruning. Every moment that was archived comes back.
class RandomFailuresTest extends WithLedger {

  private static final Pruning.Policy ALL = new Pruning.Policy(Ledger.DAY, Grid.parse("1x1d"));

  @Test
  void archivedMomentsComeBack() throws Exception {
    run(0, 40, 2);
  }

  @Tag("backups")
  @Tag("soak")
  @ParameterizedTest
  @MethodSource("seeds")
  void archivedMomentsComeBackAtLength(int seed) throws Exception {
    run(seed, 200, 10);
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Scale.of(2, 10));
  }

  private void run(long seed, int steps, int restores) throws Exception {
    Random random = new Random(seed);
    Path at = directory.resolve("db");
    ledger.begin();
    List<Instant> archived = new ArrayList<>(List.of(pieces(1)));
    List<Instant> waiting = new ArrayList<>();
    int failures = 0;
    for (int step = 0; step < steps; step++) {
      waiting.add(ledger.write(1));
      ledger.pass(Duration.ofSeconds(random.nextInt(5)));
      target.before = FailingTarget.failing(_ -> random.nextInt(25) == 0);
      target.after = target.before;
      try {
        ledger.archiver.step();
        archived.addAll(waiting);
        waiting.clear();
        ledger.archiver.base();
        if (step % 10 == 0) {
          new Pruning(ledger.archive, ALL, ledger.clock).run();
        }
      } catch (ProblemException e) {
        assertTrue(
            Set.of("backup_unreachable", "backup_held").contains(e.problem().code()), e::toString);
        failures++;
      }
      target.mend();
      switch (random.nextInt(80)) {
        case 0, 1, 2 -> ledger.database.compact();
        case 3, 4 -> ledger.archiver.distrust();
        case 5 -> {
          ledger.database.close();
          ledger.open(at);
        }
        case 6 -> {
          at =
              ledger.goOnFrom(
                  random.nextBoolean()
                      ? Moment.NEWEST
                      : Moment.at(archived.get(random.nextInt(archived.size()))));
          waiting.clear();
          ledger.archive();
        }
        default -> {}
      }
    }
    assertTrue(failures > 0);
    pieces(1);
    ledger.assertNewest();
    assertSome(archived, restores, random);

    List<Instant> kept = archived.subList(archived.size() * 3 / 4, archived.size());
    Duration window = Duration.between(kept.getFirst(), ledger.history.lastKey());
    ledger.pass(Duration.ofHours(1));
    new Pruning(ledger.archive, new Pruning.Policy(window, ALL.bases()), ledger.clock).run();
    ledger.assertRestores(kept.getFirst());
    assertSome(kept, restores, random);
  }

  private void assertSome(List<Instant> archived, int restores, Random random) throws IOException {
    for (int i = 0; i < restores; i++) {
      ledger.assertRestores(archived.get(random.nextInt(archived.size())));
    }
  }
}
