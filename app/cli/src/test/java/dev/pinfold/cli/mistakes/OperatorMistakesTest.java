package dev.pinfold.cli.mistakes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.base.Disk;
import dev.pinfold.systems.Scale;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs seeded sequences of documented commands at the wrong time and with stale configurations,
/// between lost disks and interruptions. Two invariants must hold:
///
/// 1. No two clusters accept writes while one counts a server of the other as its own.
/// 2. No command destroys a good copy without an explicit confirmation.
///
/// A seed determines the operator's choices. Timing is real, so a failure prints all steps.
@Tag("members")
@Tag("soak")
class OperatorMistakesTest {

  /// The seeds to repeat, separated by commas. If empty, the first [#SEQUENCES] seeds run.
  private static final String SEEDS = System.getProperty("pinfold.mistakes.seeds", "");

  private static final int SEQUENCES = Integer.getInteger("pinfold.mistakes", Scale.of(4, 8));

  /// A sequence spends most of its time waiting for elections and timers.
  private static final int CONCURRENT = Integer.getInteger("pinfold.mistakes.concurrent", 4);

  @TempDir Path directory;
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final Map<String, Integer> outcomes = new ConcurrentSkipListMap<>();

  @Test
  void noSequenceSplitsAClusterOrDestroysACopy() throws Exception {
    try (ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT)) {
      for (Future<?> done : seeds().mapToObj(seed -> threads.submit(() -> run(seed))).toList()) {
        done.get();
      }
    }
    System.out.println("outcomes: " + outcomes);
    assertEquals(List.of(), List.copyOf(failures));
  }

  private static IntStream seeds() {
    return SEEDS.isEmpty()
        ? IntStream.range(0, SEQUENCES)
        : Stream.of(SEEDS.split(",", -1)).mapToInt(Integer::parseInt);
  }

  private boolean run(int seed) throws IOException {
    Path own = Files.createDirectory(directory.resolve("seed-" + seed));
    // Consecutive seeds give correlated first values, so they are mixed first.
    Random random = new Random(seed * 0x9E3779B97F4A7C15L);
    try (Site site = new Site(own, random, outcomes)) {
      try {
        if (seed % 4 == 3) {
          new ShardOperator(site).run();
        } else {
          new MemberOperator(site).run();
        }
        System.out.println("seed " + seed + " passed");
      } catch (Exception | AssertionError e) {
        String failure = "seed " + seed + " failed: " + e + "\n" + site.steps();
        System.out.println(failure);
        e.printStackTrace(System.out);
        failures.add(failure);
      }
    }
    Disk.deleteTree(own);
    return true;
  }
}
