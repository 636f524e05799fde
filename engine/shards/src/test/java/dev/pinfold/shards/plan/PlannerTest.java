package dev.pinfold.shards.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.MapUpdate;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.wire.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What the planner does, and what it leaves alone.
class PlannerTest {
  private static final long GIB = 1L << 30;

  private static Simulation settled(int nodes, int shards, long size) {
    Simulation simulation = new Simulation(1, Policy.DEFAULT, Map.of("r", nodes), shards);
    simulation.map.owners().forEach(shard -> simulation.measure(shard.id(), size));
    simulation.run(Simulation.DAY);
    simulation.steps.clear();
    simulation.bytes.clear();
    return simulation;
  }

  private static Plan plan(Simulation simulation) {
    return simulation.planner().plan(EnumSet.allOf(Plan.Reason.class));
  }

  @Test
  void newNodesTakeTheirShareAndNoMore() {
    Simulation simulation = settled(6, 60, 20 * GIB);
    assertEquals(List.of(), plan(simulation).steps());
    simulation.grow(List.of("r", "r", "r"));
    assertEquals(3 * Policy.DEFAULT.movesPerNode(), plan(simulation).steps().size());
    simulation.run(Simulation.DAY);
    simulation.assertSound();
    assertEquals(
        simulation.leastBytes,
        simulation.bytes.get(Plan.Reason.BALANCE),
        0.1 * simulation.leastBytes);
    assertEquals(0, simulation.inVain);
  }

  @Test
  void aShortOutageMovesNothingAndALostNodeItsCopies() {
    Simulation simulation = settled(9, 30, 20 * GIB);
    simulation.outage("n4", 5 * Simulation.MINUTE);
    simulation.run(Simulation.DAY);
    assertEquals(Map.of(), simulation.steps);
    simulation.fail("n4");
    simulation.run(2 * Simulation.DAY);
    simulation.assertSound();
    assertEquals(simulation.leastBytes, simulation.bytes.get(Plan.Reason.REPAIR));
    assertNull(simulation.map.node("n4"));
  }

  @Test
  void leadershipTransfersEndWithEvenCounts() {
    ShardMap map = settled(3, 30, GIB).map;
    Map<Integer, String> leaders = new HashMap<>();
    map.owners().forEach(shard -> leaders.put(shard.id(), "n0"));
    int transfers = 0;
    for (List<LeaderBalance.Move> moves = LeaderBalance.plan(map, leaders);
        !moves.isEmpty() && transfers < 100;
        moves = LeaderBalance.plan(map, leaders)) {
      moves.forEach(move -> assertEquals(move.from(), leaders.put(move.shard(), move.to())));
      transfers += moves.size();
    }
    int third = map.owners().size() / 3;
    assertEquals(2 * third, transfers);
    for (String node : List.of("n0", "n1", "n2")) {
      assertEquals(third, Collections.frequency(leaders.values(), node), node);
    }
  }

  @Test
  void theFirstShardsHaveADayToFill() {
    Simulation simulation = new Simulation(1, Policy.DEFAULT, Map.of("r", 3), 16);
    simulation.run(Simulation.DAY / 2);
    assertEquals(16, simulation.map.owners().size());
    simulation.run(Simulation.DAY);
    assertEquals(Plan.Reason.MERGE, plan(simulation).steps().getFirst().reason());
  }

  @Test
  void whatIsSplitIsMergedOnlyFarBelowAndLater() {
    Simulation simulation = settled(3, 8, 20 * GIB);
    simulation.measure(1, 33 * GIB);
    simulation.replan();
    simulation.run(60 * Simulation.MINUTE);
    assertEquals(9, simulation.map.owners().size());
    List.of(1, 9).forEach(shard -> simulation.measure(shard, GIB));
    assertEquals(List.of(), plan(simulation).steps());
    simulation.run(Simulation.DAY);
    simulation.replan();
    simulation.run(Simulation.DAY);
    simulation.assertSound();
    assertEquals(Map.of(Plan.Reason.SIZE, 1L, Plan.Reason.MERGE, 1L), simulation.steps);
  }

  @Test
  void aHotShardIsSplitWhereItsRequestsAreUnlessAllAreInOnePlace() {
    Simulation simulation = settled(3, 6, GIB);
    Load cold = simulation.loads.get(1);
    List<Double> rates = new ArrayList<>(cold.rates());
    rates.set(2, 6_000.0);
    simulation.loads.put(1, new Load(1, cold.slots(), 0, cold.bytes(), rates, 0));
    assertEquals(List.of(), plan(simulation).steps());
    rates.set(3, 6_000.0);
    assertEquals(
        cold.slots().partStart(3, Load.PARTS),
        ((Event.Split) plan(simulation).steps().getFirst().event()).at());
  }

  @Test
  void aDrainWithoutAnotherNodeSaysSo() {
    Simulation simulation = settled(3, 2, GIB);
    simulation.tell(new Event.SetDraining("n1", true));
    assertEquals(List.of(), plan(simulation).steps());
    assertEquals(
        "no node has capacity for a replica of shard 0 from n1: add a node",
        plan(simulation).stuck().getFirst());
  }

  @Test
  void aTransferFlipsOnlyBehindItsFenceAndNeverAfterItIsUndone() {
    Simulation simulation = settled(3, 2, GIB);
    ShardMap map = simulation.map;
    List<Shard> before = map.owners();
    simulation.tell(new Event.Merge(1, 2));
    long id = map.transfers().getFirst().id();
    List.of(new Event.Copied(id), new Event.Cleaned(id), new Event.CaughtUp(id))
        .forEach(simulation::tell);
    assertTrue(map.assignment(1).isFenced());
    List.of(new Event.Undo(id), new Event.Copied(id), new Event.Cleaned(id))
        .forEach(simulation::tell);
    assertEquals(List.of(), map.transfers());
    assertEquals(
        before.stream().map(Shard::slots).toList(),
        map.owners().stream().map(Shard::slots).toList());
  }

  @Test
  void amendmentsBringAnOldMapUpToDate() {
    Simulation simulation = settled(4, 8, 20 * GIB);
    ShardMap copy = new ShardMap();
    copy.apply(simulation.map.whole());
    simulation.measure(3, 40 * GIB);
    simulation.fail("n0");
    simulation.run(2 * Simulation.DAY);
    simulation
        .map
        .since(copy.epoch())
        .forEach(update -> copy.apply(Json.decode(Json.encode(update), MapUpdate.class)));
    assertEquals(simulation.map.whole(), copy.whole());
    assertEquals(simulation.map.routes(null), copy.routes(null));
  }
}
