package dev.pinfold.shards.plan;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.map.Copy;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.map.Transfer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Makes a plan from a map and what was measured: first what protects documents, then splits, then
/// balance, and merges last. Each shard gets one step at most.
///
/// For one thread, and one plan.
public final class Planner {
  /// So many shards for each node are not merged further.
  private static final int SHARDS_PER_NODE = 2;

  /// Before a shard that has changed is split: what was measured must be of the new one.
  private static final Duration SPLIT_PAUSE = Duration.ofMinutes(1);

  private static final int STUCK_MAX = 20;

  private final ShardMap map;
  private final Map<Integer, Load> loads;
  private final Policy policy;
  private final long now;
  private final Sites sites;
  private final List<Shard> shards;
  private final Map<Integer, Long> bytes = new HashMap<>();
  private final Set<Integer> planned = new HashSet<>();
  private final List<Plan.Step> steps = new ArrayList<>();
  private final List<String> stuck = new ArrayList<>();
  private int moves;

  /// @param map must not change meanwhile
  /// @param loads by shard
  /// @param now in milliseconds since 1970
  public Planner(ShardMap map, Map<Integer, Load> loads, Policy policy, long now) {
    this.map = map;
    this.loads = loads;
    this.policy = policy;
    this.now = now;
    this.sites = new Sites(map.nodes(), policy);
    this.shards = map.shards();
    shards.forEach(this::count);
  }

  /// Counts a shard as it will be when what is under way has ended.
  private void count(Shard shard) {
    Transfer transfer = map.transferOf(shard.id());
    long own = bytesOf(shard.id(), shard.slots());
    if (transfer != null) {
      long moving = bytesOf(transfer.source(), transfer.slots());
      if (transfer.isOpen()) {
        own += transfer.source() == shard.id() ? -moving : moving;
      } else if (transfer.target() == shard.id() && own == 0) {
        own = moving;
      }
    }
    bytes.put(shard.id(), own);
    long replaced = 0;
    for (Copy copy : shard.copies()) {
      replaced = Math.max(replaced, copy.replaces());
    }
    for (Copy copy : shard.copies()) {
      Sites.Site site = sites.of(copy.node());
      boolean arrives =
          copy.role() == Copy.Role.JOINING
              || (transfer != null && transfer.isOpen() && transfer.target() == shard.id());
      sites.add(
          site,
          copy.role() == Copy.Role.LEAVING || copy.number() == replaced
              ? 0
              : own + Policy.COPY_BYTES,
          arrives);
      site.shards.add(shard);
      moves += arrives ? 1 : 0;
    }
    sites.home(shard.region()).weight += policy.copies() * (own + Policy.COPY_BYTES);
  }

  private long bytesOf(int shard, Slots slots) {
    Load load = loads.get(shard);
    return load == null ? 0 : load.slots().equals(slots) ? load.allBytes() : load.bytesOf(slots);
  }

  private long bytes(Shard shard) {
    return bytes.getOrDefault(shard.id(), 0L);
  }

  private long weight(Shard shard) {
    return bytes(shard) + Policy.COPY_BYTES;
  }

  /// The first shards of a cluster.
  ///
  /// @throws ProblemException `no_room`
  public Event begin(int count, String tier) {
    List<Event.Layout> layouts = new ArrayList<>();
    Map<String, Integer> founded = new HashMap<>();
    for (int i = 0; i < count; i++) {
      long weight = policy.copies() * Policy.COPY_BYTES;
      Sites.Region home =
          Collections.min(
              sites.homes(), Comparator.comparingDouble(region -> region.fillWith(weight)));
      home.weight += weight;
      List<String> nodes = new ArrayList<>(require(layout(home, Policy.COPY_BYTES, false)).nodes());
      // Who founds a shard leads it.
      nodes.sort(Comparator.comparing(node -> founded.getOrDefault(node, 0)));
      founded.merge(nodes.getFirst(), 1, Integer::sum);
      layouts.add(new Event.Layout(home.name, nodes));
    }
    return new Event.Begin(tier, layouts);
  }

  /// The step that splits a shard, whatever its size.
  ///
  /// @param tier of the new one; null for the same
  /// @throws ProblemException `no_room`
  public Plan.Step split(Shard shard, @Nullable String tier) {
    Load load = loads.get(shard.id());
    int at =
        load == null || !load.slots().equals(shard.slots())
            ? shard.slots().partStart(1, 2)
            : load.middle(false);
    return require(split(Plan.Reason.ORDER, shard, at, tier == null ? shard.tier() : tier, false));
  }

  private static <T> T require(@Nullable T placed) {
    if (placed == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.LIMIT, "no_room", "too few nodes have room for another copy: add one"));
    }
    return placed;
  }

  /// The steps that can be begun now.
  ///
  /// @param wanted the reasons for which steps are taken
  public Plan plan(Set<Plan.Reason> wanted) {
    List<Shard> misplaced =
        shards.stream()
            .filter(this::isMisplaced)
            .sorted(Comparator.comparingInt(shard -> staying(shard, null).size()))
            .toList();
    if (wanted.contains(Plan.Reason.REPAIR)) {
      misplaced.forEach(this::giveUp);
    }
    misplaced.forEach(shard -> place(shard, wanted));
    if (wanted.contains(Plan.Reason.SIZE)) {
      shards.stream()
          .filter(shard -> splitReason(shard) != null)
          .sorted(Comparator.comparingLong(shard -> -bytes(shard)))
          .forEach(this::split);
    }
    if (wanted.contains(Plan.Reason.BALANCE)) {
      sites.homes().forEach(this::balance);
      balanceRegions();
    }
    if (wanted.contains(Plan.Reason.MERGE)) {
      merge();
    }
    return new Plan(steps, stuck);
  }

  private void take(Plan.Reason reason, Shard shard, String text, long sent, Event event) {
    planned.add(shard.id());
    steps.add(new Plan.Step(reason, shard.id(), text, sent, event));
  }

  private void cannot(String what) {
    if (stuck.size() < STUCK_MAX) {
      stuck.add(what);
    }
  }

  // ---- copies that are not where they should be

  private boolean isMisplaced(Shard shard) {
    List<Copy> copies = shard.copies();
    Sites.Region home = sites.home(shard.region());
    for (int i = 0; i < copies.size(); i++) {
      Sites.Site site = sites.of(copies.get(i).node());
      if (!site.node.isUsable() || !home.zones.contains(site.zone)) {
        return true;
      }
      for (int k = 0; k < i; k++) {
        if (site.zone.equals(sites.of(copies.get(k).node()).zone)) {
          return true;
        }
      }
    }
    return copies.size() != policy.copies();
  }

  /// The usable nodes of the copies that stay.
  private List<Sites.Site> staying(Shard shard, @Nullable Copy without) {
    List<Sites.Site> staying = new ArrayList<>();
    for (Copy copy : shard.copies()) {
      Sites.Site site = sites.of(copy.node());
      if (!copy.equals(without) && copy.role() != Copy.Role.LEAVING && site.node.isUsable()) {
        staying.add(site);
      }
    }
    return staying;
  }

  /// Undoes what waits for a node that is lost.
  private void giveUp(Shard shard) {
    Transfer transfer = map.transferOf(shard.id());
    for (Copy copy : shard.copies()) {
      if (!sites.of(copy.node()).node.lost() || planned.contains(shard.id())) {
        continue;
      }
      if (transfer != null && transfer.isOpen() && shard.stage() != Shard.Stage.READY) {
        take(
            Plan.Reason.REPAIR,
            shard,
            "undo the split of shard " + transfer.source(),
            0,
            new Event.Undo(transfer.id()));
      } else if (copy.role() == Copy.Role.JOINING) {
        take(
            Plan.Reason.REPAIR,
            shard,
            "give up the copy to " + copy.node(),
            0,
            new Event.DropCopy(shard.id(), copy.number()));
      }
    }
  }

  private void place(Shard shard, Set<Plan.Reason> wanted) {
    if (shard.isMoving() || shard.stage() != Shard.Stage.READY || planned.contains(shard.id())) {
      return;
    }
    List<Copy> lost =
        shard.copies().stream().filter(copy -> sites.of(copy.node()).node.lost()).toList();
    if (lost.size() * 2 >= shard.copies().size()) {
      cannot(
          "shard "
              + shard.id()
              + " has no majority: start one of "
              + lost.stream().map(Copy::node).collect(Collectors.joining(", ")));
      return;
    }
    Copy leaving =
        Stream.concat(
                lost.stream(),
                shard.copies().stream().filter(copy -> sites.of(copy.node()).node.draining()))
            .filter(
                copy ->
                    wanted.contains(
                        sites.of(copy.node()).node.draining()
                            ? Plan.Reason.DRAIN
                            : Plan.Reason.REPAIR))
            .findFirst()
            .orElse(null);
    if (leaving != null) {
      replace(
          sites.of(leaving.node()).node.draining() ? Plan.Reason.DRAIN : Plan.Reason.REPAIR,
          shard,
          leaving);
    } else if (shard.copies().size() < Math.min(policy.copies(), sites.usable())
        && wanted.contains(Plan.Reason.REPAIR)) {
      replace(Plan.Reason.REPAIR, shard, null);
    } else if (wanted.contains(Plan.Reason.SPREAD)) {
      spread(shard);
    }
  }

  private void replace(Plan.Reason reason, Shard shard, @Nullable Copy leaving) {
    List<Sites.Site> staying = staying(shard, leaving);
    if (leaving != null && staying.size() >= policy.copies()) {
      drop(reason, shard, leaving);
      return;
    }
    Sites.Choice choice =
        sites.choose(sites.home(shard.region()), staying, null, weight(shard), true);
    if (choice == null) {
      choice = sites.choose(sites.home(""), staying, null, weight(shard), true);
    }
    if (choice == null) {
      cannot(
          "no node can take a copy of shard "
              + shard.id()
              + (leaving == null ? "" : " from " + leaving.node())
              + ": add one");
    } else {
      move(reason, shard, leaving, choice.site());
    }
  }

  private void drop(Plan.Reason reason, Shard shard, Copy copy) {
    sites.relieve(sites.of(copy.node()), weight(shard));
    take(
        reason,
        shard,
        "drop the copy on " + copy.node(),
        0,
        new Event.DropCopy(shard.id(), copy.number()));
  }

  /// Moves the copy that is outside its region, or has most others in its zone.
  private void spread(Shard shard) {
    Sites.Region home = sites.home(shard.region());
    ToLongFunction<Copy> crowd =
        copy -> {
          Sites.Zone zone = sites.of(copy.node()).zone;
          return home.zones.contains(zone)
              ? staying(shard, copy).stream().filter(other -> other.zone.equals(zone)).count()
              : Integer.MAX_VALUE;
        };
    Copy worst =
        Collections.max(
            shard.copies(),
            Comparator.comparingLong(crowd)
                .thenComparingDouble(copy -> sites.of(copy.node()).fill()));
    if (shard.copies().size() > policy.copies()) {
      drop(Plan.Reason.SPREAD, shard, worst);
      return;
    }
    Sites.Choice choice =
        sites.choose(home, staying(shard, worst), sites.of(worst.node()), weight(shard), true);
    if (choice != null && choice.neighbours() < crowd.applyAsLong(worst)) {
      move(Plan.Reason.SPREAD, shard, worst, choice.site());
    }
  }

  /// @param to null if it has to wait
  private void move(
      Plan.Reason reason, Shard shard, @Nullable Copy leaving, Sites.@Nullable Site to) {
    if (to == null || moves >= policy.movesMax()) {
      return;
    }
    moves++;
    sites.add(to, weight(shard), true);
    if (leaving != null) {
      sites.relieve(sites.of(leaving.node()), weight(shard));
    }
    take(
        reason,
        shard,
        (leaving == null ? "add a copy on " : "move from " + leaving.node() + " to ")
            + to.node.name(),
        bytes(shard),
        new Event.AddCopy(shard.id(), to.node.name(), leaving == null ? 0 : leaving.number()));
  }

  private boolean isAtRest(Shard shard, Duration pause) {
    return !shard.isMoving()
        && shard.stage() == Shard.Stage.READY
        && now - shard.changed() >= pause.toMillis()
        && !planned.contains(shard.id())
        && map.transferOf(shard.id()) == null;
  }

  // ---- splits and merges

  /// What was measured with the slots that it has now; null if nothing was.
  private @Nullable Load load(Shard shard) {
    Load load = loads.get(shard.id());
    return load != null && load.slots().equals(shard.slots()) ? load : null;
  }

  private Plan.@Nullable Reason splitReason(Shard shard) {
    Load load = load(shard);
    if (load == null || shard.slots().size() < 2) {
      return null;
    }
    if (bytes(shard) >= policy.splitBytes()) {
      return Plan.Reason.SIZE;
    }
    // If nearly all requests are for one document, no split would ever divide them.
    return load.rate() >= policy.hotRate() && Collections.max(load.rates()) < 0.9 * load.rate()
        ? Plan.Reason.HEAT
        : null;
  }

  private void split(Shard shard) {
    Plan.Reason reason = Objects.requireNonNull(splitReason(shard));
    if (moves < policy.movesMax()
        && isAtRest(
            shard, SPLIT_PAUSE.compareTo(policy.pause()) < 0 ? SPLIT_PAUSE : policy.pause())) {
      Plan.Step step =
          split(
              reason,
              shard,
              Objects.requireNonNull(load(shard)).middle(reason == Plan.Reason.HEAT),
              shard.tier(),
              true);
      if (step != null) {
        planned.add(shard.id());
        steps.add(step);
      }
    }
  }

  private Plan.@Nullable Step split(
      Plan.Reason reason, Shard shard, int at, String tier, boolean waits) {
    Slots given = new Slots(at, shard.slots().to());
    long moving = bytesOf(shard.id(), given);
    Event.Layout layout = layout(sites.home(shard.region()), moving + Policy.COPY_BYTES, waits);
    if (layout == null) {
      return null;
    }
    shard.copies().forEach(copy -> sites.relieve(sites.of(copy.node()), moving));
    return new Plan.Step(
        reason,
        shard.id(),
        "split " + given + " off to " + String.join(", ", layout.nodes()),
        moving * layout.nodes().size(),
        new Event.Split(shard.id(), at, tier, layout));
  }

  /// The nodes of a new shard, which are counted; null if there are too few now.
  private Event.@Nullable Layout layout(Sites.Region home, long weight, boolean waits) {
    List<Sites.Site> chosen = new ArrayList<>();
    while (chosen.size() < Math.max(1, Math.min(policy.copies(), sites.usable()))) {
      Sites.Choice choice = sites.choose(home, chosen, null, weight, waits);
      if (choice == null && stuck.isEmpty()) {
        cannot("too few nodes have room for a new shard: add some");
      }
      if (choice == null || choice.site() == null) {
        return null;
      }
      chosen.add(choice.site());
    }
    chosen.forEach(site -> sites.add(site, weight, true));
    moves += chosen.size();
    return new Event.Layout(home.name, chosen.stream().map(site -> site.node.name()).toList());
  }

  private void merge() {
    List<Shard> owners = map.owners();
    int spare = owners.size() - SHARDS_PER_NODE * sites.usable();
    for (int i = 1; i < owners.size() && spare > 0 && moves < policy.movesMax(); i++) {
      Shard left = owners.get(i - 1);
      Shard right = owners.get(i);
      if (bytes(left) + bytes(right) < policy.splitBytes() / 4
          && isCold(left)
          && isCold(right)
          && left.tier().equals(right.tier())) {
        Shard source = bytes(left) < bytes(right) ? left : right;
        Shard target = source.equals(left) ? right : left;
        if (staying(target, null).stream()
            .allMatch(site -> site.fillWith(bytes(source)) <= Policy.FILL_MAX)) {
          planned.add(target.id());
          moves += target.copies().size();
          spare--;
          take(
              Plan.Reason.MERGE,
              source,
              "merge into shard " + target.id(),
              bytes(source) * target.copies().size(),
              new Event.Merge(source.id(), target.id()));
        }
      }
    }
  }

  private boolean isCold(Shard shard) {
    Load load = load(shard);
    // One of the first shards may move at once, but is not merged before it could fill.
    long since =
        (shard.changed() == 0 ? Objects.requireNonNull(map.shard(Shard.DIRECTORY)) : shard)
            .changed();
    return load != null
        && load.rate() < policy.hotRate() / 8
        && now - since >= policy.mergePause().toMillis()
        && isAtRest(shard, Duration.ZERO);
  }

  // ---- balance

  /// Moves copies from nodes above the mean of a region to those below it.
  private void balance(Sites.Region region) {
    double mean =
        region.sites.stream().mapToDouble(site -> site.fill() * site.node.capacity()).sum()
            / region.capacity;
    PriorityQueue<Map.Entry<Sites.Site, Double>> fullest =
        new PriorityQueue<>(Map.Entry.<Sites.Site, Double>comparingByValue().reversed());
    region.sites.stream()
        .filter(site -> site.fill() > mean)
        .forEach(site -> fullest.add(Map.entry(site, site.fill())));
    while (!fullest.isEmpty() && moves < policy.movesMax()) {
      Sites.Site site = fullest.remove().getKey();
      if (relieve(site, region, mean) && site.fill() > mean) {
        fullest.add(Map.entry(site, site.fill()));
      }
    }
  }

  /// Moves the largest copy of a node that gains enough by it.
  private boolean relieve(Sites.Site from, Sites.Region region, double mean) {
    double bound = from.fill() * (1 - policy.leastGain());
    Sites.Choice emptiest = sites.choose(region, List.of(), from, 0, true);
    if (emptiest == null
        || emptiest.site() == null
        || emptiest.site().fill() >= Math.min(mean, bound)) {
      return false;
    }
    for (Shard shard :
        from.shards.stream().sorted(Comparator.comparingLong(each -> -bytes(each))).toList()) {
      if (emptiest.site().fillWith(weight(shard)) >= bound
          || shard.id() == Shard.DIRECTORY
          || !isAtRest(shard, policy.pause())
          || !sites.home(shard.region()).equals(region)) {
        continue;
      }
      Copy copy =
          shard.copies().stream()
              .filter(each -> each.node().equals(from.node.name()))
              .findFirst()
              .orElseThrow();
      List<Sites.Site> staying = staying(shard, copy);
      Sites.Choice choice = sites.choose(region, staying, from, weight(shard), true);
      Sites.Site to = choice == null ? null : choice.site();
      if (choice != null
          && to != null
          && to.fill() < mean
          && to.fillWith(weight(shard)) < bound
          && choice.neighbours()
              <= staying.stream().filter(other -> other.zone.equals(from.zone)).count()) {
        move(Plan.Reason.BALANCE, shard, copy, to);
        return true;
      }
    }
    return false;
  }

  /// Gives shards of fuller regions to the emptiest. Their copies follow by later plans.
  private void balanceRegions() {
    List<Sites.Region> homes = sites.homes();
    double mean =
        homes.stream().mapToDouble(region -> region.weight).sum()
            / homes.stream().mapToDouble(region -> region.capacity).sum();
    for (Shard shard : shards) {
      if (homes.size() < 2 || moves >= policy.movesMax()) {
        return;
      }
      Sites.Region from = sites.home(shard.region());
      long weight = policy.copies() * weight(shard);
      if (shard.id() == Shard.DIRECTORY
          || from.fillWith(0) <= mean
          || !isAtRest(shard, policy.pause())) {
        continue;
      }
      Sites.Region to =
          Collections.min(homes, Comparator.comparingDouble(region -> region.fillWith(weight)));
      if (to.fillWith(weight) < Math.min(mean, from.fillWith(0) * (1 - policy.leastGain()))) {
        from.weight -= weight;
        to.weight += weight;
        moves += policy.copies();
        take(
            Plan.Reason.BALANCE,
            shard,
            "give to region " + to.name,
            policy.copies() * bytes(shard),
            new Event.Rehome(shard.id(), to.name));
      }
    }
  }
}
