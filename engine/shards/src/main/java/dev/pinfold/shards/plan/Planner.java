package dev.pinfold.shards.plan;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.map.Copy;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Home;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Makes a [Plan] from the shard map and the measured loads. Repairs come first, then homes, splits
/// and balancing, and merges last. Each shard gets at most one step.
///
/// Not thread-safe. An instance makes one plan.
public final class Planner {
  /// Merging stops when the cluster has this many shards per node.
  private static final int SHARDS_PER_NODE = 2;

  /// The delay before a changed shard may be split, so that its load has been measured again.
  private static final Duration SPLIT_PAUSE = Duration.ofMinutes(1);

  private static final int STUCK_MAX = 20;

  private static final Comparator<CountedShard> LARGEST_FIRST =
      Comparator.comparingLong(shard -> -shard.bytes());

  private final ShardMap map;
  private final Map<Integer, Load> loads;
  private final Policy policy;
  private final long now;
  private final Sites sites;
  private final Map<Integer, CountedShard> shards;
  private final Set<Integer> planned = new HashSet<>();
  private final List<Plan.Step> steps = new ArrayList<>();
  private final List<String> stuck = new ArrayList<>();
  private int moves;

  /// @param map the shard map, which must not change during planning
  /// @param loads the measured loads by shard id
  /// @param now the time in milliseconds since 1970
  public Planner(ShardMap map, Map<Integer, Load> loads, Policy policy, long now) {
    this.map = map;
    this.loads = loads;
    this.policy = policy;
    this.now = now;
    this.sites = new Sites(map.nodes(), policy);
    List<Shard> all = map.shards();
    this.shards = LinkedHashMap.newLinkedHashMap(all.size());
    all.forEach(shard -> shards.put(shard.id(), count(shard)));
  }

  /// Accounts for a shard as it will be after the steps in progress complete.
  private CountedShard count(Shard shard) {
    Transfer transfer = map.transferOf(shard.id());
    Load load = load(shard);
    long own = load == null ? bytesOf(shard.id(), shard.slots()) : load.allBytes();
    if (transfer != null) {
      long moving = bytesOf(transfer.source(), transfer.slots());
      if (transfer.isOpen()) {
        own += transfer.source() == shard.id() ? -moving : moving;
      } else if (transfer.target() == shard.id() && own == 0) {
        own = moving;
      }
    }
    Home home = map.homeOf(shard);
    Sites.Region region =
        shard.id() == Shard.DIRECTORY ? sites.acrossRegions() : regionOf(home, shard.region());
    List<Sites.Site> used = new ArrayList<>(shard.copies().size());
    CountedShard counted = new CountedShard(shard, used, region, home, load, own);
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
          copy.role() == Copy.Role.LEAVING || copy.number() == replaced ? 0 : counted.weight(),
          arrives);
      used.add(site);
      site.shards.add(counted);
      moves += arrives ? 1 : 0;
    }
    region.add(policy.copies() * counted.weight(), home != null);
    return counted;
  }

  private CountedShard counted(Shard shard) {
    return Objects.requireNonNull(shards.get(shard.id()));
  }

  private Sites.Region regionOf(Shard shard) {
    return counted(shard).region();
  }

  private Sites.Region regionOf(@Nullable Home home, String assigned) {
    return home == null ? sites.orAnywhere(assigned) : sites.only(home.region());
  }

  private long bytesOf(int shard, Slots slots) {
    Load load = loads.get(shard);
    return load == null ? 0 : load.slots().equals(slots) ? load.allBytes() : load.bytesOf(slots);
  }

  private long bytes(Shard shard) {
    return counted(shard).bytes();
  }

  private long weight(Shard shard) {
    return counted(shard).weight();
  }

  /// Returns the event that creates the initial shards of a cluster.
  ///
  /// @throws ProblemException `no_room`
  public Event begin(int count, String tier) {
    List<Event.Layout> layouts = new ArrayList<>();
    Map<String, Integer> founded = new HashMap<>();
    for (int i = 0; i < count; i++) {
      long weight = policy.copies() * Policy.COPY_BYTES;
      Sites.Region emptiest =
          Collections.min(
              sites.regions(), Comparator.comparingDouble(region -> region.fillWith(weight)));
      emptiest.add(weight, false);
      List<String> nodes =
          new ArrayList<>(require(layout(emptiest, Policy.COPY_BYTES, false)).nodes());
      // The node that creates a shard becomes its leader, so spread the creation across nodes.
      nodes.sort(Comparator.comparing(node -> founded.getOrDefault(node, 0)));
      founded.merge(nodes.getFirst(), 1, Integer::sum);
      layouts.add(new Event.Layout(emptiest.name, nodes));
    }
    return new Event.Begin(tier, layouts);
  }

  /// Returns the step that splits a shard regardless of its size.
  ///
  /// @param tier the storage tier of the new shard, or null for the tier of the split shard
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
              Problem.Kind.LIMIT,
              ErrorCodes.NO_ROOM,
              "too few nodes have capacity for another replica: add a node"));
    }
    return placed;
  }

  /// Returns the steps that can start now.
  ///
  /// @param wanted the kinds of steps to plan
  public Plan plan(Set<Plan.Reason> wanted) {
    List<Shard> misplaced =
        shards.values().stream()
            .filter(this::isMisplaced)
            .map(CountedShard::shard)
            .sorted(Comparator.comparingInt(shard -> staying(shard, null).size()))
            .toList();
    if (wanted.contains(Plan.Reason.REPAIR)) {
      misplaced.forEach(this::giveUp);
    }
    misplaced.forEach(shard -> place(shard, wanted));
    if (wanted.contains(Plan.Reason.ORDER)) {
      map.regions().homes().forEach(this::separate);
    }
    if (wanted.contains(Plan.Reason.SIZE)) {
      shards.values().stream()
          .filter(shard -> splitReason(shard) != null)
          .sorted(LARGEST_FIRST)
          .map(CountedShard::shard)
          .forEach(this::split);
    }
    if (wanted.contains(Plan.Reason.BALANCE)) {
      sites.regions().forEach(this::balance);
      balanceRegions();
    }
    if (wanted.contains(Plan.Reason.MERGE)) {
      merge();
    }
    return new Plan(steps, stuck);
  }

  private void take(Plan.Reason reason, Shard shard, String text, long sent, Event event) {
    take(new Plan.Step(reason, shard.id(), text, sent, event));
  }

  private void take(Plan.@Nullable Step step) {
    if (step != null) {
      planned.add(step.shard());
      steps.add(step);
    }
  }

  private void cannot(String what) {
    if (stuck.size() < STUCK_MAX) {
      stuck.add(what);
    }
  }

  // ---- misplaced replicas

  private boolean isMisplaced(CountedShard shard) {
    List<Sites.Site> used = shard.sites();
    for (int i = 0; i < used.size(); i++) {
      Sites.Site site = used.get(i);
      if (!site.node.isUsable()
          || !shard.region().zones.contains(site.zone)
          || sites.crowding(shard.region(), site.zone, used.subList(0, i)) > 0) {
        return true;
      }
    }
    return used.size() != policy.copies();
  }

  /// Returns the usable nodes of the replicas that remain.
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

  /// Cancels a split or replica move that is waiting for a lost node.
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
            "roll back the split of shard " + transfer.source(),
            0,
            new Event.Undo(transfer.id()));
      } else if (copy.role() == Copy.Role.JOINING) {
        take(
            Plan.Reason.REPAIR,
            shard,
            "cancel the new replica on " + copy.node(),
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
              + " has lost its quorum: start one of "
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
    } else if (wanted.contains(Plan.Reason.SPREAD)
        || (wanted.contains(Plan.Reason.ORDER)
            && (shard.id() == Shard.DIRECTORY || map.homeOf(shard) != null))) {
      spread(shard);
    }
  }

  private void replace(Plan.Reason reason, Shard shard, @Nullable Copy leaving) {
    List<Sites.Site> staying = staying(shard, leaving);
    if (leaving != null && staying.size() >= policy.copies()) {
      drop(reason, shard, leaving);
      return;
    }
    Sites.Choice choice = sites.choose(regionOf(shard), staying, null, weight(shard), true);
    if (choice == null && map.homeOf(shard) == null) {
      choice = sites.choose(sites.anywhere(), staying, null, weight(shard), true);
    }
    if (choice == null) {
      lacksNode(shard, leaving);
    } else {
      move(reason, shard, leaving, choice.site());
    }
  }

  private void lacksNode(Shard shard, @Nullable Copy leaving) {
    Home home = map.homeOf(shard);
    cannot(
        "no node has capacity for a replica of shard "
            + shard.id()
            + (leaving == null ? "" : " from " + leaving.node())
            + ": add a node"
            + (home == null ? "" : " in region " + home.region() + " for home " + home.name()));
  }

  private void drop(Plan.Reason reason, Shard shard, Copy copy) {
    sites.relieve(sites.of(copy.node()), weight(shard));
    take(
        reason,
        shard,
        "remove the replica on " + copy.node(),
        0,
        new Event.DropCopy(shard.id(), copy.number()));
  }

  /// Moves the replica that is outside its region, or that shares its zone with the most others.
  private void spread(Shard shard) {
    Sites.Region region = regionOf(shard);
    ToLongFunction<Copy> crowd =
        copy -> {
          Sites.Zone zone = sites.of(copy.node()).zone;
          return region.zones.contains(zone)
              ? sites.crowding(region, zone, staying(shard, copy))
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
        sites.choose(region, staying(shard, worst), sites.of(worst.node()), weight(shard), true);
    if (choice != null && choice.neighbours() < crowd.applyAsLong(worst)) {
      move(Plan.Reason.SPREAD, shard, worst, choice.site());
    } else if (map.homeOf(shard) != null && !region.zones.contains(sites.of(worst.node()).zone)) {
      lacksNode(shard, worst);
    }
  }

  /// @param to the destination, or null if the move must wait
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
        (leaving == null ? "add a replica on " : "move from " + leaving.node() + " to ")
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

  /// Splits the shards that cross a home's boundaries, and assigns those within it to its region.
  private void separate(Home home) {
    for (Shard shard : map.owners(home.slots())) {
      if (moves >= policy.movesMax() || !isAtRest(shard, Duration.ZERO)) {
        continue;
      }
      int boundary = map.regions().lastBoundaryIn(shard.slots());
      if (boundary > 0) {
        take(split(Plan.Reason.ORDER, shard, boundary, shard.tier(), true));
      } else if (!shard.region().equals(home.region()) && map.isWithin(shard, home.region())) {
        take(
            Plan.Reason.ORDER,
            shard,
            "assign to region " + home.region(),
            0,
            new Event.Rehome(shard.id(), home.region()));
      }
    }
  }

  /// Returns the load measured for the shard's current slots, or null if none was.
  private @Nullable Load load(Shard shard) {
    Load load = loads.get(shard.id());
    return load != null && load.slots().equals(shard.slots()) ? load : null;
  }

  private Plan.@Nullable Reason splitReason(CountedShard shard) {
    Load load = shard.load();
    if (load == null || load.slots().size() < 2) {
      return null;
    }
    if (shard.bytes() >= policy.splitBytes()) {
      return Plan.Reason.SIZE;
    }
    // Splitting does not help if nearly all requests go to one document.
    return load.rate() >= policy.hotRate() && Collections.max(load.rates()) < 0.9 * load.rate()
        ? Plan.Reason.HEAT
        : null;
  }

  private void split(Shard shard) {
    Plan.Reason reason = Objects.requireNonNull(splitReason(counted(shard)));
    if (moves < policy.movesMax()
        && isAtRest(
            shard, SPLIT_PAUSE.compareTo(policy.pause()) < 0 ? SPLIT_PAUSE : policy.pause())) {
      take(
          split(
              reason,
              shard,
              Objects.requireNonNull(load(shard)).middle(reason == Plan.Reason.HEAT),
              shard.tier(),
              true));
    }
  }

  private Plan.@Nullable Step split(
      Plan.Reason reason, Shard shard, int at, String tier, boolean waits) {
    Slots given = new Slots(at, shard.slots().to());
    long moving = bytesOf(shard.id(), given);
    Event.Layout layout =
        layout(
            regionOf(map.regions().covering(given), shard.region()),
            moving + Policy.COPY_BYTES,
            waits);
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

  /// Chooses and reserves the nodes for a new shard. Returns null if too few are available now.
  private Event.@Nullable Layout layout(Sites.Region region, long weight, boolean waits) {
    List<Sites.Site> chosen = new ArrayList<>();
    while (chosen.size() < Math.max(1, Math.min(policy.copies(), sites.usable()))) {
      Sites.Choice choice = sites.choose(region, chosen, null, weight, waits);
      if (choice == null && stuck.isEmpty()) {
        cannot(
            "too few nodes have capacity for a new shard: add nodes"
                + (region.name.isEmpty() ? "" : " in region " + region.name));
      }
      if (choice == null || choice.site() == null) {
        return null;
      }
      chosen.add(choice.site());
    }
    chosen.forEach(site -> sites.add(site, weight, true));
    moves += chosen.size();
    return new Event.Layout(region.name, chosen.stream().map(site -> site.node.name()).toList());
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
          && left.tier().equals(right.tier())
          && mayMerge(left, right)) {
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

  /// A merge never crosses a home's boundary, and waits while a home is moving.
  private boolean mayMerge(Shard left, Shard right) {
    Home home = map.homeOf(left);
    return map.regions().lastBoundaryIn(left.slots().with(right.slots())) == 0
        && (home == null
            || (map.isWithin(left, home.region()) && map.isWithin(right, home.region())));
  }

  private boolean isCold(Shard shard) {
    Load load = load(shard);
    // An initial shard may move immediately, but is not merged before it has had time to fill.
    long since =
        (shard.changed() == 0 ? Objects.requireNonNull(map.shard(Shard.DIRECTORY)) : shard)
            .changed();
    return load != null
        && load.rate() < policy.hotRate() / 8
        && now - since >= policy.mergePause().toMillis()
        && isAtRest(shard, Duration.ZERO);
  }

  // ---- balance

  /// Moves replicas from nodes that are fuller than the region's mean to emptier nodes.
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

  /// Moves the largest replica off a node for which the move gains enough.
  private boolean relieve(Sites.Site from, Sites.Region region, double mean) {
    double bound = from.fill() * (1 - policy.leastGain());
    Sites.Choice emptiest = sites.choose(region, List.of(), from, 0, true);
    if (emptiest == null
        || emptiest.site() == null
        || emptiest.site().fill() >= Math.min(mean, bound)) {
      return false;
    }
    for (CountedShard counted : from.shards.stream().sorted(LARGEST_FIRST).toList()) {
      Shard shard = counted.shard();
      if (emptiest.site().fillWith(counted.weight()) >= bound
          || shard.id() == Shard.DIRECTORY
          || !isAtRest(shard, policy.pause())
          || !regionOf(shard).equals(region)) {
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

  /// Reassigns shards without a home to other regions. Later plans move their replicas.
  private void balanceRegions() {
    if (sites.regions().size() < 2 && map.regions().shares().isEmpty()) {
      return;
    }
    RegionBalance balance =
        new RegionBalance(sites.regions(), map.regions().shares(), policy.leastGain());
    for (CountedShard counted : shards.values()) {
      if (moves >= policy.movesMax()) {
        return;
      }
      Shard shard = counted.shard();
      // The shards of a region that is down stay assigned to it.
      if (shard.id() == Shard.DIRECTORY
          || counted.home() != null
          || !isAtRest(shard, policy.pause())
          || counted.hasLostReplica()) {
        continue;
      }
      Sites.Region to = balance.move(counted.region(), policy.copies() * counted.weight());
      if (to != null) {
        moves += policy.copies();
        take(
            Plan.Reason.BALANCE,
            shard,
            "move to region " + to.name,
            policy.copies() * bytes(shard),
            new Event.Rehome(shard.id(), to.name));
      }
    }
  }
}
