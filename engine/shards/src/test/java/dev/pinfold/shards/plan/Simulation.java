package dev.pinfold.shards.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.documents.storage.SlotHash;
import dev.pinfold.shards.map.Copy;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Home;
import dev.pinfold.shards.map.MapUpdate;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.RegionRules;
import dev.pinfold.shards.map.Rules;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.map.Transfer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Nodes and shards over simulated time. The planner, the map and its rules are the real ones; a
/// step takes as long as its bytes need, and nodes report at once.
final class Simulation {
  static final long MINUTE = 60_000;
  static final long DAY = 1_440 * MINUTE;
  static final long CAPACITY = 1_280L << 30;

  private static final long LOST_AFTER = 10 * MINUTE;

  /// The planner looks so often while there is work.
  private static final long TICK = 5 * MINUTE;

  private static final double BYTES_PER_MILLI = (64 << 20) / 1e3;

  private record Due(long time, long serial, Runnable work) {}

  final ShardMap map = new ShardMap();
  final Map<Integer, Load> loads = new HashMap<>();
  final SplittableRandom random;
  private final Policy policy;
  private final PriorityQueue<Due> agenda =
      new PriorityQueue<>(Comparator.comparingLong(Due::time).thenComparingLong(Due::serial));
  private final Set<String> down = new HashSet<>();

  /// When copies that were moved have arrived.
  private final Map<Long, Long> arrived = new HashMap<>();

  /// Since when shards have fewer than two copies that run.
  private final Map<Integer, Long> endangered = new HashMap<>();

  long now = 30 * DAY;
  private long serial;
  private int named;
  private boolean planDue;

  // What it has cost.
  final Map<Plan.Reason, Long> steps = new TreeMap<>();
  final Map<Plan.Reason, Double> bytes = new TreeMap<>();
  final List<Long> planNanos = new ArrayList<>();
  long inVain;
  long millisBelowTwo;
  double leastBytes;

  /// @param nodes how many each region has, in three zones
  Simulation(long seed, Policy policy, Map<String, Integer> nodes, int shards) {
    this.random = new SplittableRandom(seed);
    this.policy = policy;
    new TreeMap<>(nodes)
        .forEach(
            (region, count) ->
                IntStream.range(0, count).forEach(_ -> join(region, "z" + named % 3)));
    tell(new Event.Founded(Shard.DIRECTORY));
    tell(planner().begin(shards, ""));
    map.owners()
        .forEach(
            shard -> {
              found(shard.id());
              measure(shard.id(), 0);
            });
    leastBytes = 0;
  }

  Planner planner() {
    return new Planner(map, loads, policy, now);
  }

  void tell(Event event) {
    MapUpdate update = Rules.amend(map, event, now);
    if (update != null) {
      List<@Nullable Shard> before = new ArrayList<>();
      update.shards().forEach(shard -> before.add(map.shard(shard.id())));
      map.apply(update);
      for (int i = 0; i < before.size(); i++) {
        assertStaysInHome(before.get(i), update.shards().get(i));
      }
    }
  }

  /// Fails if a node outside a ready home's region has received any of the home's slots.
  private void assertStaysInHome(@Nullable Shard before, Shard after) {
    for (Home home : map.regions().homes()) {
      for (Copy copy : after.copies()) {
        boolean had =
            before != null
                && slotsIn(home, before) >= slotsIn(home, after)
                && before.copies().stream().anyMatch(old -> old.number() == copy.number());
        if (home.ready() && slotsIn(home, after) > 0 && !had) {
          assertEquals(home.region(), map.node(copy.node()).region(), after::toString);
        }
      }
    }
  }

  private static int slotsIn(Home home, Shard shard) {
    return Math.min(home.slots().to(), shard.slots().to())
        - Math.max(home.slots().from(), shard.slots().from());
  }

  /// Changes the homes or shares.
  void change(Function<RegionRules, @Nullable MapUpdate> change) {
    MapUpdate update = change.apply(new RegionRules(map, policy.copies()));
    if (update != null) {
      map.apply(update);
      replan();
    }
  }

  private void found(int shard) {
    tell(new Event.Founded(shard));
    map.shard(shard).copies().forEach(copy -> tell(new Event.Joined(shard, copy.number())));
  }

  void measure(int shard, long size) {
    loads.put(
        shard,
        new Load(
            shard,
            map.shard(shard).slots(),
            0,
            Collections.nCopies(Load.PARTS, size / Load.PARTS),
            Collections.nCopies(Load.PARTS, 0.0),
            0));
  }

  long size(int shard) {
    return loads.containsKey(shard) ? loads.get(shard).allBytes() : 0;
  }

  double bytesOn(String node) {
    return map.shardsOn(node).stream().mapToDouble(shard -> size(shard.id())).sum();
  }

  void join(String region, String zone) {
    String name = "n" + named++;
    Node node = new Node(name, name, 9_200, region, zone, CAPACITY, 64, false, false);

    map.apply(
        map.epoch() == 0
            ? MapUpdate.first("simulated", new SlotHash(1, 2, true), node, "")
            : Rules.amend(map, new Event.Join(node), now));
    replan();
  }

  /// Adds nodes, which need their share of all bytes at least.
  void grow(List<String> regions) {
    double all = policy.copies() * loads.values().stream().mapToDouble(Load::allBytes).sum();
    regions.forEach(region -> join(region, "z" + named % 3));
    leastBytes += all * regions.size() / map.nodes().size();
  }

  void at(long time, Runnable work) {
    agenda.add(new Due(time, serial++, work));
  }

  /// A node stops for a while.
  void outage(String node, long millis) {
    setDown(node, true);
    at(
        now + LOST_AFTER,
        () -> {
          if (down.contains(node)) {
            tell(new Event.SetLost(node, true));
            replan();
          }
        });
    at(
        now + millis,
        () -> {
          setDown(node, false);
          tell(new Event.SetLost(node, false));
          replan();
        });
  }

  /// A node stops for good, and is forgotten when it has no copy.
  void fail(String node) {
    if (down.contains(node)) {
      return;
    }
    setDown(node, true);
    leastBytes += bytesOn(node);
    at(
        now + LOST_AFTER,
        () -> {
          tell(new Event.SetLost(node, true));
          replan();
        });
    at(now + DAY, () -> tell(new Event.Forget(node)));
  }

  boolean isDown(String node) {
    return down.contains(node);
  }

  private void setDown(String node, boolean isDown) {
    if (isDown) {
      down.add(node);
    } else {
      down.remove(node);
    }
    map.shardsOn(node).forEach(shard -> watch(shard.id()));
  }

  private void watch(int id) {
    Shard shard = map.shard(id);
    if (shard != null
        && shard.stage() == Shard.Stage.READY
        && shard.copies().stream()
                .filter(copy -> copy.role() != Copy.Role.JOINING && !down.contains(copy.node()))
                .count()
            < 2
        && id != Shard.DIRECTORY) {
      endangered.putIfAbsent(id, now);
    } else if (endangered.containsKey(id)) {
      millisBelowTwo += now - endangered.remove(id);
    }
  }

  int endangered() {
    return endangered.size();
  }

  void replan() {
    if (!planDue) {
      planDue = true;
      at(now - now % TICK + TICK, this::plan);
    }
  }

  private void plan() {
    planDue = false;
    change(RegionRules::markReady);
    long start = System.nanoTime();
    Plan plan = planner().plan(EnumSet.allOf(Plan.Reason.class));
    planNanos.add(System.nanoTime() - start);
    plan.steps().forEach(this::begin);
  }

  private void begin(Plan.Step step) {
    tell(step.event());
    steps.merge(step.reason(), 1L, Long::sum);
    long number = map.header().lastNumber();
    int id = step.shard();
    if (!(step.event() instanceof Event.Rehome)) {
      bytes.merge(step.reason(), (double) step.bytes(), Double::sum);
    }
    switch (step.event()) {
      case Event.AddCopy add -> {
        inVain +=
            now - arrived.getOrDefault(add.replaces(), 0L) < 7 * DAY
                    && step.reason() != Plan.Reason.REPAIR
                ? 1
                : 0;
        arrived.remove(add.replaces());
        finish(
            size(id),
            () ->
                map.shard(id) == null
                    || map.shard(id).copies().stream()
                        .noneMatch(
                            copy -> copy.number() == number && copy.role() == Copy.Role.JOINING)
                    || (!down.contains(add.node()) && joined(id, number)));
      }
      case Event.DropCopy drop -> {
        inVain++;
        tell(new Event.Left(id, drop.copy()));
        replan();
      }
      case Event.Split _, Event.Merge _ ->
          finish(
              step.bytes() / policy.copies(),
              () -> map.transfer(number) == null || transferred(map.transfer(number)));
      case Event.Undo _ -> {
        inVain++;
        replan();
      }
      default -> replan();
    }
  }

  /// @param done ends the step, and says whether it could
  private void finish(long size, BooleanSupplier done) {
    at(
        now + 1_000 + (long) (size / BYTES_PER_MILLI),
        () -> {
          if (done.getAsBoolean()) {
            replan();
          } else {
            finish(size, done);
          }
        });
  }

  private boolean joined(int shard, long copy) {
    tell(new Event.Joined(shard, copy));
    map.shard(shard).copies().forEach(each -> tell(new Event.Left(shard, each.number())));
    arrived.put(copy, now);
    watch(shard);
    return true;
  }

  private boolean transferred(Transfer transfer) {
    int source = transfer.source();
    int target = transfer.target();
    if (map.shard(target).copies().stream().anyMatch(copy -> down.contains(copy.node()))) {
      return false;
    }
    long moved = loads.get(source).bytesOf(transfer.slots());
    found(target);
    List.of(
            new Event.CaughtUp(transfer.id()),
            new Event.Copied(transfer.id()),
            new Event.Cleaned(transfer.id()))
        .forEach(this::tell);
    measure(target, size(target) + moved);
    if (map.shard(source) == null) {
      loads.remove(source);
    } else {
      measure(source, size(source) - moved);
    }
    return true;
  }

  void run(long millis) {
    long end = now + millis;
    while (!agenda.isEmpty() && agenda.peek().time() <= end) {
      Due next = agenda.remove();
      now = next.time();
      next.work().run();
    }
    now = end;
  }

  /// Fails unless all slots have one owner, and each shard its copies in different zones of its
  /// region.
  void assertSound() {
    int next = 0;
    for (Shard shard : map.owners()) {
      assertEquals(next, shard.slots().from());
      next = shard.slots().to();
      List<Node> nodes = shard.copies().stream().map(copy -> map.node(copy.node())).toList();
      assertTrue(
          nodes.stream().allMatch(node -> node.isUsable() && node.region().equals(shard.region())),
          shard::toString);
      assertEquals(
          policy.copies(), nodes.stream().map(Node::zone).distinct().count(), shard::toString);
    }
    assertEquals(Slots.ALL.to(), next);
  }

  /// Of the nodes that run.
  DoubleSummaryStatistics fills() {
    return map.nodes().stream()
        .filter(Node::isUsable)
        .mapToDouble(node -> bytesOn(node.name()) / CAPACITY)
        .summaryStatistics();
  }
}
