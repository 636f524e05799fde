package dev.pinfold.pins;

import dev.pinfold.model.Charges;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.model.Requests;
import dev.pinfold.model.Requirement;
import dev.pinfold.model.Tier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The storage classes and failure domains of all known peers, whether they are up or down.
/// Allocation, releases and health read the same snapshot. Immutable and thread-safe.
public final class Topology {

  /// A topology without known peers, in which every replica is well placed.
  public static final Topology NONE = new Topology(Map.of(), List.of(), Map.of());

  /// A known peer.
  ///
  /// @param active whether its mode and its storage allow new replicas
  /// @param full whether it has run out of disk space
  /// @param degraded whether its ZFS pool has lost redundancy, or its disk rejects writes
  public record Node(
      Map<String, String> tags, boolean active, boolean draining, boolean full, boolean degraded) {

    /// Creates a peer that is not degraded.
    public Node(Map<String, String> tags, boolean active, boolean draining, boolean full) {
      this(tags, active, draining, full, false);
    }
  }

  private final Map<String, Node> nodes;
  private final List<String> allocateBy;
  private final Map<String, StorageClass> classes;
  private final boolean hasDomains;
  private final boolean hasDegraded;
  private final Map<String, Pool> pools = new ConcurrentHashMap<>();

  public Topology(
      Map<String, Node> nodes, List<String> allocateBy, Map<String, StorageClass> classes) {
    this.nodes = Map.copyOf(nodes);
    this.allocateBy = List.copyOf(allocateBy);
    this.classes = Map.copyOf(classes);
    this.hasDegraded = nodes.values().stream().anyMatch(Node::degraded);
    this.hasDomains =
        !allocateBy.isEmpty()
            || classes.values().stream()
                .map(StorageClass::allocateBy)
                .anyMatch(tags -> tags != null && !tags.isEmpty());
  }

  /// Returns the topology for other peers, which is this object if they are equal.
  public Topology with(Map<String, Node> changed) {
    return changed.equals(nodes) ? this : new Topology(changed, allocateBy, classes);
  }

  public Map<String, Node> nodes() {
    return nodes;
  }

  public Map<String, StorageClass> classes() {
    return classes;
  }

  /// Returns the peers of a class. The empty name selects all peers.
  public Pool pool(String storageClass) {
    return pools.computeIfAbsent(
        storageClass,
        name ->
            new Pool(
                name.isEmpty() ? new StorageClass(Map.of(), 0, 0, null) : classes.get(name), null));
  }

  public boolean isDraining(String peer) {
    Node node = nodes.get(peer);
    return node != null && node.draining();
  }

  public boolean isActive(String peer) {
    Node node = nodes.get(peer);
    return node != null && node.active();
  }

  /// Returns whether any peer has degraded storage.
  public boolean hasDegraded() {
    return hasDegraded;
  }

  public boolean isDegraded(String peer) {
    Node node = nodes.get(peer);
    return node != null && node.degraded();
  }

  /// Returns whether there are replicas, and all of them are on degraded storage.
  public boolean areAllDegraded(Collection<String> peers) {
    return hasDegraded && !peers.isEmpty() && peers.stream().allMatch(this::isDegraded);
  }

  public boolean isFull(String peer) {
    Node node = nodes.get(peer);
    return node != null && node.full();
  }

  /// Returns whether a peer belongs to the class of none of the requirements.
  public boolean isOutside(List<Requirement> requirements, String peer) {
    for (Requirement requirement : requirements) {
      if (pool(requirement.storageClass()).contains(peer)) {
        return false;
      }
    }
    return true;
  }

  /// Returns whether a replica has to leave its peer.
  public boolean mustLeave(List<Requirement> requirements, String peer) {
    return isDraining(peer) || isOutside(requirements, peer);
  }

  /// Returns the peers for a requirement. Only "all peers" is limited to a tier; for a replication
  /// factor, the tier is a preference.
  public Pool targets(Requirement requirement) {
    Pool pool = pool(requirement.storageClass());
    return requirement.isEverywhere()
        ? pool.narrowed(requirement.tier(), requirement.tierPeersMin())
        : pool;
  }

  /// Returns whether a requirement asks for all of its [#targets], and a peer is one of them.
  public boolean isRequired(List<Requirement> requirements, String peer) {
    return requirements.stream()
        .anyMatch(each -> each.isEverywhere() && targets(each).allows(peer));
  }

  /// Returns whether a peer is in a tier. Null stands for no tier, and accepts every peer.
  public boolean isInTier(String peer, @Nullable Tier tier) {
    if (tier == null) {
      return true;
    }
    Node node = nodes.get(peer);
    return node != null && tier.word().equals(node.tags().get(Tier.TAG));
  }

  /// Returns a pin without the replicas that belong only to other classes than those of some
  /// requests. The result has those requests, and the other [kinds][Requests#kinds] in their
  /// classes.
  public Pin view(Pin pin, List<RequestRef> own) {
    if (own.isEmpty()
        || pin.isSharded()
        || pin.requests().size() == own.size()
        || own.stream().anyMatch(ref -> ref.label() == null)) {
      return pin;
    }
    Set<String> names = own.stream().map(RequestRef::className).collect(Collectors.toSet());
    Pin view =
        pin.withRequests(
            Stream.concat(
                    own.stream(),
                    pin.requests().kinds().stream().filter(ref -> names.contains(ref.className())))
                .distinct()
                .sorted(Comparator.comparing(RequestRef::id))
                .map(ref -> ref.withStatus(pin.statusOf(ref)))
                .toList());
    List<Requirement> all = Requirement.of(pin);
    List<Requirement> visible = Requirement.of(view);
    Map<String, Placement> placements = new TreeMap<>(pin.placements());
    placements.keySet().removeIf(peer -> isOutside(visible, peer) && !isOutside(all, peer));
    return view.withSize(Charges.expected(pin, view.mode()))
        .withAllocations(pin.allocations().stream().filter(placements::containsKey).toList())
        .with(placements, pin.statusOf(own.getFirst()), pin.updated(), pin.version());
  }

  /// Returns a pin as it appears to the owner of one request, or null if that request is gone.
  public @Nullable Pin view(@Nullable Pin pin, RequestId id) {
    RequestRef ref = pin == null ? null : pin.requests().find(id);
    if (pin == null || ref == null) {
      return null;
    }
    return pin.requests().size() == 1 && ref.status() == null && ref.isActive()
        ? pin
        : view(pin, List.of(ref)).restrictedTo(List.of(ref), pin.spec(), pin.created());
  }

  /// Explains why a request's class has fewer assigned peers than the request's minimum. Returns an
  /// empty string if it has enough, or if the request has no class.
  public String waitReason(Pin pin, PinSpec request) {
    String name = PlacementNotes.className(request);
    if (name.isEmpty() || pin.isReleased() || pin.isSharded()) {
      return "";
    }
    Pool pool = pool(name);
    if (!pool.isDefined()) {
      return "waiting for the storage class " + name + ", which the configuration does not declare";
    }
    long assigned = pin.allocations().stream().filter(pool::contains).count();
    int min = Math.max(1, request.replicationMin());
    // A class whose requests were all rejected has no requirement.
    return assigned >= min
            || Requirement.of(pin).stream().noneMatch(each -> each.storageClass().equals(name))
        ? ""
        : "waiting for available peers with free space in the storage class %s: %d of %d required replicas are assigned"
            .formatted(name, assigned, min);
  }

  /// Returns the `allocate-by` tags that a peer lacks, including those of its classes.
  public SortedSet<String> missingTags(String peer) {
    SortedSet<String> missing = new TreeSet<>();
    Node node = nodes.get(peer);
    if (node != null) {
      Stream.concat(Stream.of(""), classes.keySet().stream())
          .map(this::pool)
          .filter(pool -> pool.contains(peer))
          .forEach(pool -> missing.addAll(pool.levels));
      missing.removeAll(node.tags().keySet());
    }
    return missing;
  }

  /// Returns whether any pins are spread over failure domains.
  public boolean hasDomains() {
    return hasDomains;
  }

  /// The peers of one storage class. A class that the configuration lacks has no known peers.
  public final class Pool {

    private final @Nullable StorageClass definition;
    private final @Nullable Tier tier;
    private final Map<Tier, Pool> tiers = new ConcurrentHashMap<>();
    private final List<String> levels;
    private final List<String> members;
    private final Map<String, List<String>> paths = new HashMap<>();
    private final Map<List<String>, Integer> peersByPath = new HashMap<>();

    private Pool(@Nullable StorageClass definition, @Nullable Tier tier) {
      this.tier = tier;
      this.definition = definition;
      this.levels =
          definition == null
              ? allocateBy
              : Objects.requireNonNullElse(definition.allocateBy(), allocateBy);
      this.members = nodes.keySet().stream().filter(this::allows).sorted().toList();
      nodes.forEach((peer, node) -> {
        if (allows(peer) && node.tags().keySet().containsAll(levels)) {
          List<String> path = new ArrayList<>();
          for (String level : levels) {
            path.add((path.isEmpty() ? "" : path.getLast()) + '\0' + node.tags().get(level));
          }
          paths.put(peer, List.copyOf(path));
          peersByPath.merge(path, 1, Integer::sum);
        }
      });
    }

    /// Returns the peers of the class that are in a tier.
    public Pool inTier(Tier wanted) {
      return tiers.computeIfAbsent(wanted, _ -> new Pool(definition, wanted));
    }

    /// Returns the peers in a tier, or the whole class if they are fewer than `min`.
    public Pool narrowed(@Nullable Tier wanted, int min) {
      return wanted == null || inTier(wanted).members.size() < min ? this : inTier(wanted);
    }

    /// Returns whether one replica could move into a tier without a worse spread.
    public boolean canEnter(Tier wanted, Collection<String> peers) {
      for (String peer : peers) {
        if (!isInTier(peer, wanted)) {
          Spread spread = new Spread();
          peers.stream().filter(other -> !other.equals(peer)).map(this::path).forEach(spread::add);
          if (inTier(wanted).tagged().stream()
              .anyMatch(to -> !peers.contains(to) && spread.compare(path(to), path(peer)) <= 0)) {
            return true;
          }
        }
      }
      return false;
    }

    public boolean isDefined() {
      return definition != null;
    }

    /// Returns whether a peer has the tags of the class. A peer that an import names counts until
    /// it joins and reports its tags.
    public boolean contains(String peer) {
      Node node = nodes.get(peer);
      return node == null
          || (definition != null
              && isInTier(peer, tier)
              && node.tags().entrySet().containsAll(definition.tags().entrySet()));
    }

    /// Returns whether a replica of the class may stay on a peer.
    public boolean allows(String peer) {
      return contains(peer) && !isDraining(peer);
    }

    /// Returns the known peers that the class [#allows], by id.
    public List<String> members() {
      return members;
    }

    /// Returns the members that have all `allocate-by` tags. Only they are chosen for a pin with a
    /// replication factor.
    public Set<String> tagged() {
      return Collections.unmodifiableSet(paths.keySet());
    }

    /// Returns a member's failure domains, the widest first. A peer that lacks a tag has none, and
    /// so shares none.
    public List<String> path(String peer) {
      return paths.getOrDefault(peer, List.of());
    }

    /// Returns whether moving one replica to another member would improve the spread.
    public boolean isPoorlySpread(Collection<String> peers) {
      return !betterPaths(peers).isEmpty();
    }

    /// Returns the paths with an unused member that would be better for one of the replicas.
    public Set<List<String>> betterPaths(Collection<String> peers) {
      if (levels.isEmpty()) {
        return Set.of();
      }
      Spread spread = new Spread();
      peers.forEach(peer -> spread.add(path(peer)));
      Set<List<String>> better = new HashSet<>();
      for (String peer : peers) {
        List<String> own = path(peer);
        spread.remove(own);
        if (!spread.isVacant(own)) {
          peersByPath.forEach((other, size) -> {
            if (spread.compare(other, own) < 0 && spread.count(other.getLast()) < size) {
              better.add(other);
            }
          });
        }
        spread.add(own);
      }
      return Collections.unmodifiableSet(better);
    }
  }
}
