package dev.pinfold.shards.map;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Computes the map updates that change homes and shares. Each method returns null if nothing
/// changes, so a request can be repeated.
///
/// @param copies the number of replicas per shard
public record RegionRules(ShardMap map, int copies) {
  /// Leaves three quarters of the slots to the documents without a home.
  private static final int HOMES_MAX = 64;

  private static final int SHARE_MAX = 1_000_000;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,31}");

  /// Adds a home. Its slots are derived from its name, so a home that is added again after a
  /// restore normally keeps its hash tags.
  ///
  /// @throws ProblemException `invalid_home`, `home_exists`, `too_many_homes`, `region_not_found`,
  ///     `region_too_small`
  public @Nullable MapUpdate add(String name, String region) {
    Home known = map.regions().home(name);
    if (known != null && !known.region().equals(region)) {
      throw MapUpdateBuilder.conflict(
          ErrorCodes.HOME_EXISTS, "home " + name + " already exists in region " + known.region());
    }
    if (known != null) {
      return null;
    }
    int first = map.slot(name) / Home.SLOTS * Home.SLOTS;
    while (map.regions().covering(new Slots(first, first + 1)) != null) {
      first = (first + Home.SLOTS) % Slots.ALL.size();
    }
    return create(List.of(new Home(name, region, first, false)), _ -> "");
  }

  /// Adds the homes that do not exist yet, with the given slots.
  ///
  /// @throws ProblemException `homes_differ`, and as [#add] does
  public @Nullable MapUpdate adopt(List<Home> wanted) {
    // The remedy is part of the message, because a leader's restore reports only that in its alert.
    return create(
        wanted,
        home ->
            ". Start that region's nodes, or run `pinfold cluster restore --home "
                + home.name()
                + "=REGION`");
  }

  private @Nullable MapUpdate create(List<Home> wanted, Function<Home, String> remedy) {
    List<Home> homes = new ArrayList<>(map.regions().homes());
    for (Home home : wanted) {
      List<Home> known =
          homes.stream()
              .filter(
                  other ->
                      other.name().equals(home.name()) || other.firstSlot() == home.firstSlot())
              .toList();
      for (Home other : known) {
        if (!other.name().equals(home.name()) || other.firstSlot() != home.firstSlot()) {
          throw MapUpdateBuilder.conflict(
              ErrorCodes.HOMES_DIFFER,
              "home "
                  + home.name()
                  + " of the backup conflicts with this cluster's home "
                  + other.name()
                  + ": restore into a new cluster without homes");
        }
      }
      if (known.isEmpty()) {
        requireValid(home, homes.size());
        requireRegion(home.region(), remedy.apply(home));
        homes.add(new Home(home.name(), home.region(), home.firstSlot(), false));
      }
    }
    return update(new Regions(homes, map.regions().shares()));
  }

  private void requireValid(Home home, int others) {
    if (!NAME.matcher(home.name()).matches()) {
      throw problem(
          Problem.Kind.INVALID,
          ErrorCodes.INVALID_HOME,
          "the name of a home has 1 to 32 letters, digits, '_' and '-', and begins with a letter"
              + " or digit");
    }
    if (others >= HOMES_MAX) {
      throw problem(
          Problem.Kind.LIMIT,
          ErrorCodes.TOO_MANY_HOMES,
          "a cluster can have at most " + HOMES_MAX + " homes");
    }
  }

  /// Assigns a home to another region.
  ///
  /// @throws ProblemException `home_not_found`, `region_not_found`, `region_too_small`
  public @Nullable MapUpdate move(String name, String region) {
    Home moved = requireHome(map, name);
    if (!moved.region().equals(region)) {
      requireRegion(region, "");
    }
    return change(
        home -> home.equals(moved) ? new Home(name, region, home.firstSlot(), home.ready()) : home);
  }

  /// Replaces all shares.
  ///
  /// @throws ProblemException `invalid_share`, `region_not_found`, `region_too_small`
  public @Nullable MapUpdate share(Map<String, Integer> shares) {
    shares.forEach(
        (region, share) -> {
          if (share < 1 || share > SHARE_MAX) {
            throw problem(
                Problem.Kind.INVALID,
                ErrorCodes.INVALID_SHARE,
                "the share of region " + region + " must be between 1 and " + SHARE_MAX);
          }
          requireRegion(region, "");
        });
    return update(new Regions(map.regions().homes(), shares));
  }

  /// Marks the new homes as ready whose slots have arrived in their regions.
  public @Nullable MapUpdate markReady() {
    return change(
        home ->
            home.ready() || !map.owners(home.slots()).stream().allMatch(s -> hasArrived(s, home))
                ? home
                : new Home(home.name(), home.region(), home.firstSlot(), true));
  }

  private boolean hasArrived(Shard shard, Home home) {
    return home.slots().covers(shard.slots())
        && shard.stage() == Shard.Stage.READY
        && map.transferOf(shard.id()) == null
        && map.isWithin(shard, home.region());
  }

  /// Returns a home.
  ///
  /// @throws ProblemException `home_not_found`
  public static Home requireHome(ShardMap map, String name) {
    Home home = map.regions().home(name);
    if (home == null) {
      List<String> names = map.regions().homes().stream().map(Home::name).sorted().toList();
      throw problem(
          Problem.Kind.NOT_FOUND,
          ErrorCodes.HOME_NOT_FOUND,
          "home "
              + name
              + " does not exist; "
              + (names.isEmpty()
                  ? "create one with \"pinfold cluster home add\""
                  : "the homes are " + String.join(", ", names)));
    }
    return home;
  }

  /// Rejects a step that would copy slots of a ready home to a node outside its region. The planner
  /// proposes no such step, but a client can send one.
  static void requireInHome(ShardMap map, Slots slots, List<String> nodes) {
    for (Home home : map.regions().homes()) {
      for (String name : nodes) {
        Node node = map.node(name);
        if (home.ready()
            && home.slots().overlaps(slots)
            && node != null
            && !node.region().equals(home.region())) {
          throw MapUpdateBuilder.conflict(
              ErrorCodes.OUTSIDE_HOME,
              "node " + name + " is not in the region of home " + home.name());
        }
      }
    }
  }

  private void requireRegion(String region, String remedy) {
    Map<String, Long> usable =
        map.nodes().stream()
            .filter(node -> !node.region().isEmpty())
            .collect(
                Collectors.groupingBy(
                    Node::region, Collectors.summingLong(node -> node.isUsable() ? 1 : 0)));
    if (!usable.containsKey(region)) {
      throw problem(
          Problem.Kind.NOT_FOUND,
          ErrorCodes.REGION_NOT_FOUND,
          "no node is in region "
              + region
              + "; "
              + (usable.isEmpty()
                  ? "set shards.region on the nodes"
                  : "the regions are "
                      + usable.keySet().stream().sorted().collect(Collectors.joining(", ")))
              + remedy);
    }
    long nodes = Objects.requireNonNull(usable.get(region));
    if (nodes < copies) {
      throw MapUpdateBuilder.conflict(
          ErrorCodes.REGION_TOO_SMALL, tooSmall(region, nodes).concat(remedy));
    }
  }

  /// Describes a region with fewer usable nodes than a shard has replicas.
  public String tooSmall(String region, long nodes) {
    return "region " + region + " needs " + copies + " usable nodes, but has " + nodes;
  }

  private @Nullable MapUpdate change(UnaryOperator<Home> change) {
    Regions regions = map.regions();
    return update(new Regions(regions.homes().stream().map(change).toList(), regions.shares()));
  }

  private @Nullable MapUpdate update(Regions regions) {
    MapUpdateBuilder draft = new MapUpdateBuilder(map, 0);
    draft.regions = regions;
    return draft.update();
  }

  private static ProblemException problem(Problem.Kind kind, String code, String message) {
    return new ProblemException(Problem.of(kind, code, message));
  }
}
