package dev.pinfold.fleet.world;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.model.Pin;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.health.PinHealth;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Makes the store unavailable to the running servers, with the invariant `blame`.
final class StoreOutages {
  static final Problem PROBLEM =
      Problem.of(Problem.Kind.UNAVAILABLE, ErrorCodes.STORE_UNAVAILABLE, "the store is down");

  private static final long SAMPLE_INTERVAL = Scheduler.SECOND / 2;

  private final World world;
  private long end;
  private boolean hanging;

  StoreOutages(World world) {
    this.world = world;
  }

  /// Returns whether a call can use the store, after waiting for the end of a pause.
  boolean awaitStore() {
    if (hanging && world.scheduler.now() < end && !isLoadingCache()) {
      world.scheduler.sleep(end - world.scheduler.now());
    }
    return world.scheduler.now() >= end;
  }

  /// A cache loads under a monitor of the JDK, which the scheduler cannot see. Such a call
  /// therefore fails instead of waiting.
  private static boolean isLoadingCache() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames.anyMatch(
                    frame -> frame.getClassName().equals(ConcurrentHashMap.class.getName())));
  }

  void requireStore() {
    if (!awaitStore()) {
      throw new ProblemException(PROBLEM);
    }
  }

  /// Lets all calls hang or fail for a time. Content on an undisturbed host must then not be
  /// reported as unavailable.
  void run(boolean hang, long nanos) {
    long calmSince = world.scheduler.now() - 2 * Safety.DETECTION;
    List<Replica> served =
        world.hosts.values().stream()
            .filter(host -> host.isHealthySince(calmSince) && world.servers.disturbedAt < calmSince)
            .flatMap(host -> Contents.ROOTS.stream().map(root -> new Replica(host.name, root)))
            .filter(replica -> isServed(replica) && !isUnavailable(replica.root()))
            .toList();
    hanging = hang;
    end = world.scheduler.now() + nanos;
    world.scheduler.sleep(nanos);
    world.servers.wereDown(nanos);
    while (!served.isEmpty() && world.scheduler.now() < end + Safety.DETECTION) {
      for (Replica replica : served) {
        if (isServed(replica) && isUnavailable(replica.root())) {
          throw new Violation(
              "blame",
              "%s is unavailable after an outage of the store. %s"
                  .formatted(replica.root(), world.describe(replica.root())));
        }
      }
      world.scheduler.sleep(SAMPLE_INTERVAL);
    }
  }

  private boolean isServed(Replica replica) {
    Placement placement = world.servers.placement(replica.peer(), replica.root());
    return placement != null
        && placement.status() == PlacementStatus.PINNED
        && world.hosts.get(replica.peer()).daemon.disk.hasCopy(replica.root());
  }

  private boolean isUnavailable(Block root) {
    Pin pin = world.servers.store.pin(root.cid());
    return world.servers.running.stream()
        .map(server -> server.process().call(() -> server.services().health().of(pin)))
        .anyMatch(PinHealth.UNAVAILABLE::equals);
  }

  /// Returns a registry that shares the outages of the store.
  Registry guard(Registry registry) {
    return new Registry() {
      @Override
      public byte @Nullable [] get(String kind, String id) {
        requireStore();
        return registry.get(kind, id);
      }

      @Override
      public void put(String kind, String id, byte[] json) {
        requireStore();
        registry.put(kind, id, json);
      }

      @Override
      public byte @Nullable [] update(
          String kind, String id, UnaryOperator<byte @Nullable []> change) {
        requireStore();
        return registry.update(kind, id, change);
      }

      @Override
      public boolean remove(String kind, String id) {
        requireStore();
        return registry.remove(kind, id);
      }

      @Override
      public SortedMap<String, byte[]> list(String kind, String prefix, String after, int max) {
        requireStore();
        return registry.list(kind, prefix, after, max);
      }
    };
  }
}
