package dev.pinfold.shards.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Header;
import dev.pinfold.shards.map.Home;
import dev.pinfold.shards.map.MapUpdate;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.wire.Json;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// The simulation also checks at every map update that no replica is created outside its home.
class HomesTest {
  private static final long GIB = 1L << 30;

  private final Simulation simulation =
      new Simulation(1, Policy.DEFAULT, Map.of("a", 3, "b", 3, "c", 6, "small", 2), 24);
  private final ShardMap map = simulation.map;

  private void addHome(String name, String region) {
    simulation.change(rules -> rules.add(name, region));
    simulation.run(Simulation.DAY);
    assertTrue(map.regions().home(name).ready());
  }

  private List<Shard> shardsOf(String home) {
    return map.owners(map.regions().home(home).slots());
  }

  private Set<String> regionsOf(List<Shard> shards) {
    return shards.stream()
        .flatMap(shard -> shard.copies().stream())
        .map(copy -> map.node(copy.node()).region())
        .collect(Collectors.toSet());
  }

  private List<String> nodesIn(String region) {
    return map.nodes().stream().filter(n -> n.region().equals(region)).map(Node::name).toList();
  }

  private void resize(List<Shard> shards, long bytes, int days) {
    shards.forEach(shard -> simulation.measure(shard.id(), bytes));
    simulation.replan();
    simulation.run(days * Simulation.DAY);
  }

  private List<String> stuck() {
    return simulation.planner().plan(EnumSet.allOf(Plan.Reason.class)).stuck();
  }

  private void assertRejected(String code, Executable change) {
    long epoch = map.epoch();
    assertEquals(code, assertThrows(ProblemException.class, change).problem().code());
    assertEquals(epoch, map.epoch());
  }

  @Test
  void add_manyHomes_givesEachItsOwnShardsInItsRegion() {
    List<String> regions = List.of("a", "b", "c");
    IntStream.range(0, 30)
        .forEach(i -> simulation.change(rules -> rules.add("h" + i, regions.get(i % 3))));
    simulation.run(2 * Simulation.DAY);

    for (Home home : map.regions().homes()) {
      assertTrue(home.ready(), home::toString);
      assertEquals(
          Home.SLOTS, shardsOf(home.name()).stream().mapToInt(s -> s.slots().size()).sum());
      assertEquals(Set.of(home.region()), regionsOf(shardsOf(home.name())));
    }
    simulation.assertSound();
  }

  @Test
  void change_invalid_isRejectedWithoutUpdate() {
    addHome("eu", "a");

    assertRejected("region_not_found", () -> simulation.change(r -> r.add("x", "nowhere")));
    assertRejected("region_too_small", () -> simulation.change(r -> r.add("x", "small")));
    assertRejected("region_too_small", () -> simulation.change(r -> r.move("eu", "small")));
    assertRejected("home_exists", () -> simulation.change(r -> r.add("eu", "b")));
    assertRejected("home_not_found", () -> simulation.change(r -> r.move("us", "b")));
    assertRejected("invalid_home", () -> simulation.change(r -> r.add("a}b", "a")));
    assertRejected("invalid_share", () -> simulation.change(r -> r.share(Map.of("a", 0))));
    assertTrue(
        assertThrows(
                ProblemException.class,
                () -> simulation.change(r -> r.adopt(List.of(new Home("x", "nowhere", 0, true)))))
            .getMessage()
            .contains("cluster restore --home x=REGION"));
    assertEquals(
        "no node is in region nowhere; the regions are a, b, c, small",
        assertThrows(ProblemException.class, () -> simulation.change(r -> r.add("x", "nowhere")))
            .problem()
            .message());
    assertRejected("region_not_found", () -> simulation.change(r -> r.share(Map.of("z", 1))));
    int taken = map.regions().home("eu").firstSlot();
    Home valid = new Home("x", "a", taken ^ Home.SLOTS, true);
    assertRejected(
        "homes_differ",
        () -> simulation.change(r -> r.adopt(List.of(valid, new Home("us", "b", taken, true)))));
  }

  @Test
  void event_leavesHome_isRejected() {
    addHome("eu", "a");
    Shard home = shardsOf("eu").getLast();
    int neighbor = map.owners().get(map.owners().indexOf(home) + 1).id();
    Event.Layout elsewhere = new Event.Layout("b", nodesIn("b"));

    assertRejected("invalid_merge", () -> simulation.tell(new Event.Merge(home.id(), neighbor)));
    assertRejected("invalid_merge", () -> simulation.tell(new Event.Merge(neighbor, home.id())));
    assertRejected(
        "outside_home",
        () -> simulation.tell(new Event.AddCopy(home.id(), nodesIn("b").getFirst(), 0)));
    assertRejected(
        "outside_home",
        () -> simulation.tell(new Event.Split(home.id(), home.slots().from() + 1, "", elsewhere)));
  }

  @Test
  void repair_regionTooSmall_waitsForNodeInRegion() {
    addHome("eu", "a");
    String failed = nodesIn("a").getFirst();
    String zone = map.node(failed).zone();

    simulation.fail(failed);
    simulation.run(2 * Simulation.DAY);

    assertEquals(Set.copyOf(shardsOf("eu")), Set.copyOf(map.shardsOn(failed)));
    assertTrue(stuck().getFirst().endsWith("add a node in region a for home eu"));

    simulation.join("a", zone);
    simulation.run(Simulation.DAY);

    assertEquals(List.of(), map.shardsOn(failed));
    assertEquals(Set.of("a"), regionsOf(shardsOf("eu")));
  }

  @Test
  void split_regionFull_staysInRegion() {
    addHome("eu", "a");

    resize(shardsOf("eu"), 1_000 * GIB, 2);

    assertEquals(Set.of("a"), regionsOf(shardsOf("eu")));
    assertTrue(stuck().getFirst().endsWith("add nodes in region a"));
  }

  @Test
  void merge_emptyShards_keepsHomeBoundaries() {
    addHome("eu", "a");
    resize(map.owners(), 100 * GIB / 3, 2);
    resize(shardsOf("eu"), 40 * GIB, 2);
    int before = shardsOf("eu").size();

    resize(map.owners(), 0, 1);
    for (int day = 0; day < 10; day++) {
      resize(List.of(), 0, 2);
    }

    assertEquals(28, map.owners().size());
    assertTrue(before > 2);
    assertTrue(shardsOf("eu").stream().allMatch(shard -> map.homeOf(shard) != null));
    assertEquals(Set.of("a"), regionsOf(shardsOf("eu")));
  }

  @Test
  void move_home_keepsSlotsAndMovesAllReplicas() {
    addHome("eu", "a");
    resize(shardsOf("eu"), 100 * GIB, 1);
    Home before = map.regions().home("eu");

    simulation.change(rules -> rules.move("eu", "c"));
    assertEquals("moving", RegionOverview.homes(map, Map.of(), _ -> false).getFirst().state());
    simulation.run(Simulation.DAY);

    assertEquals(new Home("eu", "c", before.firstSlot(), true), map.regions().home("eu"));
    assertEquals(Set.of("c"), regionsOf(shardsOf("eu")));
    simulation.assertSound();
  }

  @Test
  void share_omitsRegion_leavesOnlyItsHomesThere() {
    addHome("eu", "a");

    simulation.change(rules -> rules.share(Map.of("b", 3, "c", 1)));
    simulation.run(2 * Simulation.DAY);

    Map<String, Long> counts =
        map.owners().stream().collect(Collectors.groupingBy(Shard::region, Collectors.counting()));
    assertEquals(Map.of("a", (long) shardsOf("eu").size(), "b", 18L, "c", 6L), counts);
    assertEquals(List.of(), simulation.planner().plan(EnumSet.allOf(Plan.Reason.class)).steps());
    simulation.assertSound();
  }

  @Test
  void plan_severalRegions_spreadsDirectory() {
    simulation.run(Simulation.DAY);

    assertEquals(3, regionsOf(List.of(map.shard(Shard.DIRECTORY))).size());
  }

  @Test
  void stored_withHomes_hasNewerFormatThanSentMap() {
    assertEquals(Header.FORMAT, map.whole().stored().header().format());
    assertNull(map.header().regions());
    addHome("eu", "a");

    MapUpdate stored = Json.decode(Json.encode(map.whole().stored()), MapUpdate.class);
    ShardMap loaded = new ShardMap();
    loaded.apply(stored);

    assertFalse(stored.header().format() <= Header.FORMAT);
    assertEquals(Header.FORMAT, loaded.whole().header().format());
    assertEquals(map.whole(), loaded.whole());
  }
}
