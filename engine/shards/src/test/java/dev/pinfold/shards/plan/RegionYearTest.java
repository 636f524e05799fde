package dev.pinfold.shards.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.shards.map.Home;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.Shard;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Simulates a year of six regions, each with a home and a share. Shards grow by two fifths, 4% of
/// the nodes fail, and each region is down once. The regions' capacities are not in proportion to
/// their shares. [Simulation] fails as soon as a replica is created outside its home.
class RegionYearTest {
  private static final Map<String, Integer> SHARES = new TreeMap<>(YearTest.SHARES);

  @Test
  @Tag("shards")
  void year_threeThousandShards_keepsHomesAndShares() {
    year(3_000);
  }

  @Test
  @Tag("long")
  void year_hundredThousandShards_keepsHomesAndShares() {
    year(100_000);
  }

  private static void year(int shards) {
    Policy usual = Policy.DEFAULT;
    Policy policy =
        new Policy(
            3,
            usual.splitBytes(),
            usual.hotRate(),
            usual.movesPerNode(),
            shards / 5,
            usual.leastGain(),
            usual.pause(),
            usual.mergePause());
    Map<String, Integer> nodes =
        SHARES.keySet().stream()
            .collect(
                Collectors.toMap(
                    region -> region, region -> 3 * (shards * (SHARES.get(region) + 6) / 3_000)));
    Simulation simulation = new Simulation(7, policy, nodes, shards);
    SplittableRandom random = simulation.random;
    for (Shard shard : simulation.map.owners()) {
      simulation.measure(shard.id(), random.nextLong(16L << 30, 32L << 30));
    }
    simulation.change(rules -> rules.share(SHARES));
    SHARES.keySet().forEach(region -> simulation.change(rules -> rules.add(region, region)));
    long start = simulation.now;
    for (int week = 1; week <= 52; week++) {
      simulation.at(start + 7L * week * Simulation.DAY, () -> grow(simulation));
    }
    for (int failure = 0; failure < simulation.map.nodes().size() / 25; failure++) {
      simulation.at(
          start + random.nextLong(363 * Simulation.DAY),
          () -> {
            List<Node> all = simulation.map.nodes();
            simulation.fail(all.get(random.nextInt(all.size())).name());
          });
    }
    for (String region : SHARES.keySet()) {
      simulation.at(
          start + random.nextLong(363 * Simulation.DAY), () -> outage(simulation, region));
    }

    simulation.run(367 * Simulation.DAY);

    simulation.assertSound();
    assertEquals(0, simulation.endangered());
    for (Home home : simulation.map.regions().homes()) {
      assertTrue(home.ready());
      for (Shard shard : simulation.map.owners(home.slots())) {
        assertEquals(home.region(), shard.region());
      }
    }
    assertShares(simulation);
  }

  /// Homes grow four times as fast as the other shards.
  private static void grow(Simulation simulation) {
    for (Shard shard : simulation.map.owners()) {
      double most = simulation.map.homeOf(shard) == null ? 0.013 : 0.052;
      simulation.measure(
          shard.id(),
          (long) (simulation.size(shard.id()) * (1 + simulation.random.nextDouble(most))));
    }
    simulation.replan();
  }

  /// The nodes return at different times, from two to three hours later.
  private static void outage(Simulation simulation, String region) {
    for (Node node : simulation.map.nodes()) {
      if (node.region().equals(region) && !simulation.isDown(node.name())) {
        simulation.outage(node.name(), simulation.random.nextLong(120, 180) * Simulation.MINUTE);
      }
    }
  }

  private static void assertShares(Simulation simulation) {
    List<Shard> others =
        simulation.map.owners().stream()
            .filter(shard -> simulation.map.homeOf(shard) == null)
            .toList();
    double allBytes = others.stream().mapToDouble(shard -> simulation.size(shard.id())).sum();
    SHARES.forEach(
        (region, share) -> {
          List<Shard> own = others.stream().filter(s -> s.region().equals(region)).toList();
          double byCount = 100.0 * own.size() / others.size();
          double byBytes =
              100 * own.stream().mapToDouble(shard -> simulation.size(shard.id())).sum() / allBytes;
          System.out.printf(
              Locale.ROOT,
              "%s: share %d%%, %.2f%% of %d shards, %.2f%% of the bytes%n",
              region,
              share,
              byCount,
              others.size(),
              byBytes);
          assertEquals(share, byCount, 2, region);
          assertEquals(share, byBytes, 2, region);
        });
  }
}
