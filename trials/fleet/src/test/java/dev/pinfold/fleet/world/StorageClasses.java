package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.pins.StorageClass;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The owners' own record of their storage classes, with the invariants `class` and `upload-class`.
final class StorageClasses {
  static final List<String> NAMES = List.of("eu", "us");

  /// The time in which all servers learn an owner's new class, and its requests are relabeled.
  private static final long RELABEL = 40 * Scheduler.SECOND;

  private final World world;
  private final Map<String, String> byOwner = new HashMap<>();
  private Map<String, String> backup = Map.of();

  /// When each class was last seen to be requested for each root.
  private final Map<Block, Map<String, Long>> requested = new HashMap<>();

  /// The replicas that were inside a requested class when they were handed out.
  private final Set<Replica> permitted = new HashSet<>();

  StorageClasses(World world) {
    this.world = world;
  }

  static Map<String, StorageClass> definitions() {
    return NAMES.stream()
        .collect(
            Collectors.toMap(
                name -> name, name -> new StorageClass(Map.of("region", name), 0, 0, null)));
  }

  void set(String owner, String name) {
    byOwner.put(owner, name);
    world.servers.request("PATCH", "/v1/owners/" + owner, "{\"class\":\"" + name + "\"}");
  }

  void ownerRemoved(String owner) {
    byOwner.remove(owner);
  }

  void backUp() {
    backup = Map.copyOf(byOwner);
  }

  void restore() {
    byOwner.clear();
    byOwner.putAll(backup);
  }

  /// Returns the class of a request, or an empty string.
  String of(Clients.Accepted request) {
    return of(request.owner(), request.spec());
  }

  private String of(String owner, PinSpec spec) {
    String named = PlacementNotes.namedClass(spec);
    return named.isEmpty() ? byOwner.getOrDefault(owner, "") : named;
  }

  void requesting(String owner, Block root, PinSpec spec) {
    requested
        .computeIfAbsent(root.whole(), _ -> new HashMap<>())
        .put(of(owner, spec), world.scheduler.now());
  }

  /// Records the classes of the current requests, and of the roots that they may retain.
  void recordRequests() {
    for (Clients.Accepted request : world.clients.requests()) {
      requesting(request.owner(), request.root(), request.spec());
      request.replaced().forEach(old -> requesting(request.owner(), old.root(), old.spec()));
    }
    Stream.concat(world.site.promisedVersions().stream(), world.clients.overdue().stream())
        .forEach(old -> requesting(old.owner(), old.root(), old.spec()));
  }

  /// A server cannot relabel requests or remove expired ones while it is down.
  void serversWereDown(long nanos) {
    requested.values().forEach(times -> times.replaceAll((_, time) -> time + nanos));
  }

  void pinHandedOut(Host host, Block root) {
    recordRequests();
    Map<String, Long> times = requested.get(root);
    long recent = Math.min(world.scheduler.now(), Collections.max(times.values())) - RELABEL;
    Replica replica = new Replica(host.name, root);
    if (times.entrySet().stream()
        .anyMatch(each -> each.getValue() >= recent && host.location.isIn(each.getKey()))) {
      permitted.add(replica);
    } else {
      permitted.remove(replica);
    }
  }

  /// Checks the daemon that is about to store the blocks of an upload.
  ///
  /// @param host null for the separate daemon, which is in no class
  void checkUpload(@Nullable Host host, String owner, PinSpec spec) {
    String name = of(owner, spec);
    if (!name.isEmpty() && (host == null || !host.location.isIn(name))) {
      throw new Violation(
          "upload-class",
          "an upload of %s in the class %s leaves blocks on %s"
              .formatted(owner, name, host == null ? "the separate daemon" : host));
    }
  }

  void checkFetch(Host host, Block root) {
    if (!permitted.contains(new Replica(host.name, root.whole()))
        && !host.daemon.disk.isPinned(root)
        && host.space.missingBytes(root) > 0) {
      throw new Violation(
          "class",
          "%s in %s pins %s, which is outside the class of every request. %s"
              .formatted(host, host.location.region(), root, world.describe(root)));
    }
  }
}
