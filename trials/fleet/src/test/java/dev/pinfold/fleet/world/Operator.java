package dev.pinfold.fleet.world;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.scenario.Violation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The operator's commands on the fleet, with the invariants `drain` and `collection`.
final class Operator {
  private static final long POLL = 2 * Scheduler.SECOND;

  private final World world;
  private final Map<Host, Long> drainsStarted = new HashMap<>();
  private boolean used;

  Operator(World world) {
    this.world = world;
  }

  /// Returns whether any mode was set or any rebalance started.
  boolean hasActed() {
    return used;
  }

  void setMode(Host host, String mode) {
    if (mode.equals("draining")) {
      drainsStarted.putIfAbsent(host, world.scheduler.now());
    }
    put(modePath(host), "{'mode':'" + mode + "'}");
  }

  void maintain(Host host, int seconds) {
    put(modePath(host), "{'mode':'maintenance','duration':'" + seconds + "s'}");
  }

  void rebalance(boolean continuous, int bytesPerSecond) {
    get("/v1/rebalance/plan");
    put(
        "/v1/rebalance",
        "{'continuous':" + continuous + ",'bytes_per_second':" + bytesPerSecond + "}");
  }

  /// Removes and destroys a draining host, if it is reported as safe to remove within a time.
  void retire(Host host, long nanos) {
    long deadline = world.scheduler.now() + nanos;
    while (!get(modePath(host)).at("/drain/safe_to_remove").asBoolean()) {
      if (world.scheduler.now() >= deadline) {
        return;
      }
      world.scheduler.sleep(POLL);
    }
    if (Contents.ROOTS.stream()
        .anyMatch(root -> world.servers.placement(host.secondPeer(), root) != null)) {
      // The drain says nothing about another peer on the same daemon.
      return;
    }
    world.safety.checkRetirement(host, drainsStarted.get(host));
    world.destroy(host);
    world.removePeer(host.name);
  }

  boolean isActive(Host host) {
    return !used || mode(host).equals("active");
  }

  private String mode(Host host) {
    return get(modePath(host)).path("mode").asText("active");
  }

  /// Retires the drained hosts, waits for the drains that can finish, and activates all other
  /// hosts.
  void endModes() {
    for (Host host : List.copyOf(world.hosts.values())) {
      if (isActive(host)) {
        continue;
      }
      if (mode(host).equals("draining") && canFinishDrains()) {
        world.perform("retire " + host + " 0");
      } else {
        world.perform("uncordon " + host);
      }
    }
  }

  private boolean canFinishDrains() {
    List<Host> staying =
        world.hosts.values().stream().filter(host -> !mode(host).equals("draining")).toList();
    return !staying.isEmpty()
        && Contents.ROOTS.stream().allMatch(root -> world.convergence.canBeKeptBy(staying, root));
  }

  void checkFinished() {
    for (Host host : world.hosts.values()) {
      if (!isActive(host)) {
        throw new Violation("drain", "the drain does not finish: " + get(modePath(host)));
      }
    }
    checkRebalanced();
  }

  void checkRebalanced() {
    if (used) {
      JsonNode status = get("/v1/rebalance");
      if (status.path("state").asText().equals("running")
          && !status.path("continuous").asBoolean()) {
        throw new Violation("quiet", "the rebalance does not finish: " + status);
      }
    }
  }

  void heartbeatAnswered(String response) {
    if (world.servers.holdsUnpins && response.contains("\"auto-")) {
      throw new Violation("collection", "a collection is scheduled while unpins are held");
    }
  }

  private static String modePath(Host host) {
    return "/v1/peers/" + host + "/mode";
  }

  private JsonNode get(String path) {
    return AgentProcess.parse(world.servers.request("GET", path, ""));
  }

  private void put(String path, String singleQuoted) {
    used = true;
    world.servers.request("PUT", path, singleQuoted.replace('\'', '"'));
  }
}
