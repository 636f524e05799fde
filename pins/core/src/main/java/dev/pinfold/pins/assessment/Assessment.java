package dev.pinfold.pins.assessment;

import dev.pinfold.model.Evidence;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.RequestRef;
import dev.pinfold.model.Requirement;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.Topology;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The replicas of a pin in one snapshot of the fleet: which are live, confirmed, safe, arriving
/// and leaving, and whether they are enough for each storage class. Immutable.
public final class Assessment {

  private static final Confirmations NO_HOSTS = new Confirmations(Map.of(), Topology.NONE);

  private final Replicas replicas;
  private final Predicate<String> counted;
  private final Confirmations fleet;
  private final Topology topology;
  private final Instant now;
  private final List<ClassReplicas> classes;

  private Assessment(
      Replicas replicas,
      Predicate<String> counted,
      Confirmations fleet,
      Topology topology,
      Instant now) {
    this.replicas = replicas;
    this.counted = counted;
    this.fleet = fleet;
    this.topology = topology;
    this.now = now;
    this.classes = new ArrayList<>(replicas.requirements().size());
    for (Requirement requirement : replicas.requirements()) {
      classes.add(new ClassReplicas(this, requirement));
    }
  }

  /// Assesses a pin.
  public static Assessment of(Pin pin, Confirmations fleet, Instant now) {
    return new Assessment(
        Replicas.of(pin), fleet.counted()::contains, fleet, fleet.topology(), now);
  }

  /// Assesses replicas in a fleet of which only the counted peers are known, such as one without
  /// some peers. No replica is confirmed or safe there.
  public static Assessment of(Replicas replicas, Predicate<String> counted, Topology topology) {
    return new Assessment(replicas, counted, NO_HOSTS, topology, Instant.EPOCH);
  }

  public Replicas replicas() {
    return replicas;
  }

  public Topology topology() {
    return topology;
  }

  /// Returns the replicas per storage class. A pin that needs none has no classes.
  public List<ClassReplicas> classes() {
    return classes;
  }

  /// Returns whether a peer's agent and daemon are up.
  public boolean isLive(String peer) {
    return fleet.isLive(peer) || counted.test(peer);
  }

  /// Returns whether a replica is pinned, and has at least this standing.
  public boolean has(Replica replica, Standing standing) {
    return replica.isPinned()
        && switch (standing) {
          case REPORTED -> true;
          case LIVE -> isLive(replica.peer());
          case COUNTED -> counted.test(replica.peer());
          case CONFIRMED -> fleet.hasConfirmedAll(replica.peer());
          case SAFE -> isSafe(replica, Instant.EPOCH);
        };
  }

  /// Returns whether a replica is safe, and its peer was still up after a decision. A peer that has
  /// died unnoticed reports no later sync.
  private boolean isSafe(Replica replica, Instant decided) {
    Instant unsynced = replica.evidence().synced() == null ? replica.lastReport() : Instant.EPOCH;
    return has(replica, Standing.CONFIRMED)
        && fleet.isDurable(replica.peer(), unsynced, decided, now);
  }

  /// Returns whether a peer that counts is fetching a replica, or will try again.
  boolean isArriving(Replica replica) {
    return replica.state().isArriving() && counted.test(replica.peer());
  }

  /// Returns the peers whose replicas have at least this standing, by id.
  public List<String> peers(Standing standing) {
    return peers(replica -> has(replica, standing));
  }

  /// Returns the peers that count and are fetching a replica.
  public List<String> arriving() {
    return peers(this::isArriving);
  }

  /// Returns the peers that are scheduled to unpin content that is still wanted.
  public List<String> leaving() {
    return peers(replica -> replicas.isWanted() && replica.state() == ReplicaState.LEAVING);
  }

  /// Returns the peers whose replicas are safe, and that were still up after a decision.
  public List<String> safeAfter(Instant decided) {
    return peers(replica -> isSafe(replica, decided));
  }

  /// Returns the peers whose confirmed replicas become safe with their next sync.
  public List<String> unsynced() {
    return peers(replica -> has(replica, Standing.CONFIRMED) && !has(replica, Standing.SAFE));
  }

  private List<String> peers(Predicate<Replica> condition) {
    List<String> peers = new ArrayList<>(replicas.all().size());
    for (Replica replica : replicas.all()) {
      if (condition.test(replica)) {
        peers.add(replica.peer());
      }
    }
    return peers;
  }

  /// Returns whether every class has its minimum number of replicas with a standing.
  public boolean hasMinimum(Standing standing) {
    return every(each -> each.count(standing) >= each.requirement().min());
  }

  /// Returns whether every class has its minimum once the running fetches have succeeded.
  public boolean expectsMinimum() {
    return every(
        each -> each.count(Standing.COUNTED) + each.arriving() >= each.requirement().min());
  }

  /// Returns whether every class has its minimum of placements on some peers, pinned or not.
  public boolean hasAssignedMinimum(Predicate<String> peers) {
    return every(each -> each.hasAssignedMinimum(peers));
  }

  /// Returns whether a further replica would be surplus in every class, if the running fetches
  /// succeed.
  public boolean isSaturated() {
    return every(ClassReplicas::isSaturated);
  }

  /// Returns whether the replicas of `keepers` let every class do without a peer.
  public boolean suffice(List<String> keepers, String leaving) {
    return every(each -> each.suffice(keepers, leaving));
  }

  private boolean every(Predicate<ClassReplicas> condition) {
    for (ClassReplicas each : classes) {
      if (!condition.test(each)) {
        return false;
      }
    }
    return true;
  }

  /// Returns the checks that must succeed before a peer may unpin a surplus replica. A confirmation
  /// reads only roots, so the minimum number of replicas in each class must have been hashed since
  /// the decision, and reported after it. A copy whose hash led to the decision is not read again.
  public List<ReplicaCheck> checksToUnpin(String leaving, Instant decided) {
    Set<ReplicaCheck> checks = new LinkedHashSet<>();
    for (ClassReplicas each : classes) {
      checks.addAll(
          checks(
              each.replacements(leaving),
              each.requirement().min(),
              replica -> isReportedAfter(replica, decided),
              decided));
    }
    return List.copyOf(checks);
  }

  /// Returns the checks that must succeed before [#isSafeFor] holds.
  public List<ReplicaCheck> checksFor(RequestRef request, Instant since) {
    ClassReplicas own = classOf(request.className());
    return own == null
        ? List.of()
        : checks(own.confirmed(), Math.max(1, request.replicationMin()), _ -> true, since);
  }

  /// Returns the checks that must succeed before [#hasSafeMinimum] holds.
  public List<ReplicaCheck> checksForMinimum(Instant since) {
    return classes.stream()
        .flatMap(
            each -> checks(each.confirmed(), each.requirement().min(), _ -> true, since).stream())
        .distinct()
        .toList();
  }

  /// Returns the cheapest checks after which enough candidates are hashed and reported.
  private List<ReplicaCheck> checks(
      List<Replica> candidates, int needed, Predicate<Replica> reported, Instant since) {
    int lacking = needed;
    List<ReplicaCheck> checks = new ArrayList<>();
    for (Replica replica : candidates) {
      if (!isHashed(replica, since)) {
        checks.addLast(new ReplicaCheck(replica.peer(), true));
      } else if (reported.test(replica)) {
        lacking--;
      } else {
        checks.addFirst(new ReplicaCheck(replica.peer(), false));
      }
    }
    return checks.subList(0, Math.clamp(lacking, 0, checks.size()));
  }

  private boolean isReportedAfter(Replica replica, Instant decided) {
    return fleet.isFresh(replica.peer(), replica.observed(), decided.plusNanos(1), now);
  }

  private boolean isHashed(Replica replica, Instant since) {
    Instant hashed = replica.evidence().hashed();
    return hashed != null && fleet.isFresh(replica.peer(), hashed, since, now);
  }

  private int countSafe(ClassReplicas own, Instant since) {
    return own.count(replica -> has(replica, Standing.SAFE) && isHashed(replica, since));
  }

  /// Returns whether every class has its minimum of safe replicas that were hashed since a time.
  public boolean hasSafeMinimum(Instant since) {
    return every(each -> countSafe(each, since) >= each.requirement().min());
  }

  /// Returns the number of safe replicas that serve a request, and were hashed since a time. Those
  /// that belong only to the classes of other requests do not serve it.
  public int safeFor(RequestRef request, Instant since) {
    ClassReplicas own = classOf(request.className());
    if (own == null) {
      return 0;
    }
    int roots =
        request.mode() == PinMode.DIRECT ? own.count(replica -> hasSafeRoot(replica, since)) : 0;
    return roots + countSafe(own, since);
  }

  /// Returns whether an unfinished replica has its root on disk, and has hashed it since a time.
  private boolean hasSafeRoot(Replica replica, Instant since) {
    Evidence evidence = replica.evidence();
    return evidence.root()
        && fleet.hasConfirmedAll(replica.peer())
        && isHashed(replica, since)
        && fleet.isDurable(
            replica.peer(),
            evidence.synced() == null ? Objects.requireNonNull(evidence.hashed()) : Instant.EPOCH,
            Instant.EPOCH,
            now);
  }

  /// Returns whether a request has its minimum number of [safe replicas][#safeFor].
  public boolean isSafeFor(RequestRef request, Instant since) {
    return safeFor(request, since) >= Math.max(1, request.replicationMin());
  }

  private @Nullable ClassReplicas classOf(String name) {
    for (ClassReplicas each : classes) {
      if (each.requirement().storageClass().equals(name)) {
        return each;
      }
    }
    return null;
  }

  /// Returns whether a peer has a replica that is not safe yet, or will attempt to fetch one.
  public boolean awaits(String peer) {
    Replica replica = replicas.find(peer);
    return replica != null
        && (replica.state().isArriving() || (replica.isPinned() && !has(replica, Standing.SAFE)));
  }

  /// Returns whether some peers may have the last blocks of a pin: one of them has all or part of
  /// the content, and no replica on another peer counts.
  public boolean dependsOn(Predicate<String> peers) {
    boolean holds = false;
    for (Replica replica : replicas.all()) {
      if (peers.test(replica.peer())) {
        holds |= replica.isPinned() || replica.partial();
      } else if (has(replica, Standing.COUNTED)) {
        return false;
      }
    }
    return holds && replicas.isWanted();
  }

  /// Returns whether a pin may have too many peers, or has one that must be replaced.
  public boolean needsReallocation() {
    boolean limited = false;
    int max = 0;
    for (Requirement each : replicas.requirements()) {
      limited |= !each.isEverywhere() || each.tier() != null;
      max = max < 0 || each.isEverywhere() ? -1 : Math.max(max, each.max());
    }
    int assigned = 0;
    for (Replica replica : replicas.all()) {
      if (replica.state() != ReplicaState.LEAVING) {
        assigned++;
        if ((limited && replica.state().needsSubstitute())
            || topology.mustLeave(replicas.requirements(), replica.peer())) {
          return true;
        }
      }
    }
    return limited && assigned > max;
  }
}
