package dev.pinfold.pins.testkit.world;

import dev.pinfold.documents.Database;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.testkit.MemoryPinStore;
import dev.pinfold.pins.testkit.world.World.Opening;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the replication guarantees while peers join, leave, fail and fill up. A failure prints
/// its seed and last steps; `-Dworld.first=SEED -Dworld.count=1` reproduces it.
@Tag("lengths")
class WorldTest {

  private static final boolean AT_LENGTH = Boolean.getBoolean("tests.atLength");

  private static final int STEPS = 30;

  /// Each seed of a range in turn.
  private static void run(long first, long count, Opening opening) {
    for (long seed = first; seed < first + count; seed++) {
      try {
        new World(seed, opening, false).run(STEPS);
      } catch (AssertionError | RuntimeException e) {
        // The same again, to tell how it came to that.
        new World(seed, opening, true).run(STEPS);
        throw new AssertionError("seed " + seed + " failed only once", e);
      }
    }
  }

  @Test
  void copiesAreKept() {
    run(
        Long.getLong("world.first", 0),
        Long.getLong("world.count", AT_LENGTH ? 1_000 : 150),
        MemoryPinStore::new);
  }

  /// A lost peer behind one that returns; an unpin that is taken back before it is done; a new peer
  /// that was to unpin a failed pin, and is given it; a full peer with an older agent that has the
  /// content; a suspended repair; an imported peer that is still awaited; a full substitute.
  @ParameterizedTest
  @ValueSource(longs = {2_464, 53_581, 38_468, 62_453, 862, 4_740, 11_358, 22_811})
  void copiesAreKeptInRareWorlds(long seed) {
    run(seed, 1, MemoryPinStore::new);
  }

  @Test
  @Tag("long")
  void copiesAreKeptAtLength() {
    run(
        Long.getLong("world.first", 1_000),
        Long.getLong("world.count", 100_000),
        MemoryPinStore::new);
  }

  /// The store in memory is as good as the real one.
  @Test
  void copiesAreKeptInDocuments(@TempDir Path directory) {
    for (long seed = 0; seed < 5; seed++) {
      Path own = directory.resolve("seed" + seed);
      World world =
          new World(
              seed, (rules, clock) -> new DocumentPinStore(Database.open(own), rules, clock), true);
      try {
        world.run(STEPS);
      } finally {
        world.store.close();
      }
    }
  }
}
