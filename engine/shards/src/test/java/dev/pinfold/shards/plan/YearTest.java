package dev.pinfold.shards.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.wire.Json;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A year of a cluster in six regions: shards grow by two fifths, 4 % of the nodes fail, each
/// quarter brings 8 % more, a zone is away for an hour, and a seventh region is added. It prints
/// what that has cost.
class YearTest {
  /// In hundredths of all shards.
  static final Map<String, Integer> SHARES =
      Map.of(
          "north-america",
          30,
          "asia-pacific",
          35,
          "europe",
          20,
          "latin-america",
          8,
          "middle-east",
          4,
          "africa",
          3);

  @Test
  @Tag("shards")
  void ofThreeThousandShards() {
    year(300);
  }

  @Test
  @Tag("long")
  void ofAHundredThousand() {
    year(10_000);
  }

  private static List<String> regions(int nodes) {
    return new TreeMap<>(SHARES)
        .entrySet().stream()
            .flatMap(
                share ->
                    Stream.generate(share::getKey)
                        .limit(3L * Math.round(nodes * share.getValue() / 300f)))
            .toList();
  }

  private static void year(int nodes) {
    Policy usual = Policy.DEFAULT;
    Policy policy =
        new Policy(
            3,
            usual.splitBytes(),
            usual.hotRate(),
            usual.movesPerNode(),
            2 * nodes,
            usual.leastGain(),
            usual.pause(),
            usual.mergePause());
    Simulation simulation =
        new Simulation(
            4,
            policy,
            regions(nodes).stream()
                .collect(Collectors.toMap(region -> region, _ -> 1, Integer::sum)),
            10 * nodes);
    SplittableRandom random = simulation.random;
    simulation
        .map
        .owners()
        .forEach(shard -> simulation.measure(shard.id(), random.nextLong(16L << 30, 32L << 30)));
    simulation.run(2 * Simulation.DAY);
    simulation.steps.clear();
    simulation.bytes.clear();
    simulation.planNanos.clear();
    simulation.run(7 * Simulation.DAY);
    simulation.inVain = 0;
    long start = simulation.now;
    for (int week = 1; week <= 52; week++) {
      simulation.at(
          start + 7L * week * Simulation.DAY - Simulation.DAY,
          () -> {
            simulation
                .map
                .owners()
                .forEach(
                    shard ->
                        simulation.measure(
                            shard.id(),
                            (long) (simulation.size(shard.id()) * (1 + random.nextDouble(0.013)))));
            simulation.replan();
          });
    }
    for (int failure = 0; failure < nodes / 25; failure++) {
      simulation.at(
          start + random.nextLong(363 * Simulation.DAY),
          () -> {
            List<Node> all = simulation.map.nodes();
            simulation.fail(all.get(random.nextInt(all.size())).name());
          });
    }
    for (int quarter = 0; quarter < 4; quarter++) {
      simulation.at(
          start + (30 + 91 * quarter) * Simulation.DAY,
          () -> simulation.grow(regions(nodes * 8 / 100)));
    }
    simulation.at(
        start + 100 * Simulation.DAY,
        () ->
            simulation.map.nodes().stream()
                .filter(
                    node ->
                        node.isUsable()
                            && node.region().equals("africa")
                            && node.zone().equals("z0"))
                .forEach(node -> simulation.outage(node.name(), 60 * Simulation.MINUTE)));
    simulation.at(
        start + 180 * Simulation.DAY,
        () -> simulation.grow(Collections.nCopies(nodes * 3 / 100, "oceania")));
    simulation.run(367 * Simulation.DAY);
    double all = simulation.bytes.values().stream().mapToDouble(bytes -> bytes).sum();
    double moved = all - simulation.bytes.get(Plan.Reason.SIZE);
    long steps = simulation.steps.values().stream().mapToLong(count -> count).sum();
    List<Long> nanos = simulation.planNanos.stream().sorted().toList();
    System.out.printf(
        Locale.ROOT,
        "%d shards on %d nodes; steps %s, %d in vain%nmoves %.2f of the least, with splits %.2f; TiB %s; %d shard-seconds below two copies%nfill %.2f to %.2f, mean %.2f; directory %d bytes; %d plans, median %d ms, longest %d ms%n",
        simulation.map.owners().size(),
        simulation.map.nodes().size(),
        simulation.steps,
        simulation.inVain,
        moved / simulation.leastBytes,
        all / simulation.leastBytes,
        simulation.bytes.entrySet().stream()
            .map(each -> each.getKey() + "=" + Math.round(each.getValue() / (1L << 40)))
            .toList(),
        simulation.millisBelowTwo / 1_000,
        simulation.fills().getMin(),
        simulation.fills().getMax(),
        simulation.fills().getAverage(),
        Json.encode(simulation.map.whole()).length,
        nanos.size(),
        nanos.get(nanos.size() / 2) / 1_000_000,
        nanos.getLast() / 1_000_000);
    simulation.assertSound();
    assertEquals(0, simulation.endangered());
    assertTrue(simulation.fills().getMax() < 1.15 * simulation.fills().getAverage());
    assertTrue(moved < 2 * simulation.leastBytes);
    assertTrue(simulation.inVain < steps / 5);
  }
}
