package dev.pinfold.fleet.world;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.kubo.Repository;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.http.admin.parts.Denylist;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.service.ContentFilter;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The servers' denylist and the operator's purge, with the invariants `denied` and `purge`.
final class Takedowns implements Denylist, ContentFilter {
  private final World world;
  private final Set<Cid> denied = new LinkedHashSet<>();

  /// The denied CIDs that no daemon had pinned before their rule.
  private final Set<Cid> deniedInTime = new HashSet<>();

  /// The purged pins that have returned with a host's snapshot.
  private final Set<Replica> revived = new LinkedHashSet<>();

  Takedowns(World world) {
    this.world = world;
  }

  void deny(Block root) {
    if (denied.add(root.cid())
        && !world.swarm.everPinned.containsKey(root.cid())
        && !world.lies.isAbout(root)) {
      deniedInTime.add(root.cid());
    }
  }

  /// Removes what a dry run lists, as `denylist purge --yes` does.
  void purge() {
    for (Cid cid : listed()) {
      world.clients.forget(Contents.of(cid));
      world.servers.request("POST", "/v1/denylist/removals", "{\"cids\":[\"" + cid + "\"]}");
    }
  }

  private List<Cid> listed() {
    String matches =
        denied.isEmpty() ? "" : world.servers.request("GET", "/v1/denylist/matches", "");
    return denied.stream().filter(cid -> matches.contains(cid.toString())).toList();
  }

  void check() {
    List<Cid> listed = listed();
    for (Cid cid : denied) {
      Block root = Contents.of(cid);
      if (deniedInTime.contains(cid)
          && world.clients.requests(root).anyMatch(world.clients::wasPinned)) {
        throw new Violation(
            "denied", root + " became pinned after its rule. " + world.describe(root));
      }
      if (!listed.contains(cid)
          && (world.convergence.pinning(root.alone()).findAny().isPresent()
              || world.uploader.hasSeparatePin(root))) {
        throw new Violation(
            "purge", root + " is pinned, but a dry run omits it. " + world.describe(root));
      }
    }
  }

  /// While unpins are held, only the operator's next purge removes an unknown pin.
  void restored() {
    revived.clear();
  }

  void rolledBack(Host host) {
    if (world.servers.holdsUnpins) {
      return;
    }
    host.daemon.disk.pins.stream()
        .filter(root -> denied.contains(root.cid()) && world.servers.store.pin(root.cid()) == null)
        .forEach(root -> revived.add(new Replica(host.name, root)));
  }

  /// Deletes the denied blocks, as the last step of `denylist purge --yes` does. A daemon may keep
  /// one only inside another pin, and its result must then be a failure.
  void deleteBlocks() {
    if (denied.isEmpty()) {
      return;
    }
    List<JsonNode> first = collect();
    List<JsonNode> results = world.manualPins.removeNamed(first.toString()) ? collect() : first;
    for (Host host : world.hosts.values()) {
      Repository disk = host.daemon.disk;
      boolean failed =
          results.stream()
              .anyMatch(result ->
                  result.path("peer").asText().equals(host.name) && result.hasNonNull("error"));
      for (Block root : denied.stream().map(Contents::of).toList()) {
        boolean isPart =
            Contents.ROOTS.stream()
                .anyMatch(other -> !denied.contains(other.cid()) && other.dag().contains(root));
        if (disk.isPinned(root.alone()) || (disk.file(root) != null && !(failed && isPart))) {
          throw new Violation(
              "purge",
              "%s keeps %s after %s. %s".formatted(host, root, results, world.describe(root)));
        }
      }
    }
  }

  private List<JsonNode> collect() {
    return world
        .servers
        .request("POST", "/v1/denylist/collections", "")
        .lines()
        .filter(line -> !line.isBlank())
        .<JsonNode>map(AgentProcess::parse)
        .toList();
  }

  void checkFinished() {
    for (Replica pin : revived) {
      Host host = world.hosts.get(pin.peer());
      if (host != null && host.daemon.disk.isPinned(pin.root())) {
        throw new Violation(
            "purge", pin.root() + " has returned with a snapshot. " + world.describe(pin.root()));
      }
    }
    List<Cid> listed = listed();
    if (!listed.isEmpty()) {
      Block root = Contents.of(listed.getFirst());
      throw new Violation(
          "purge", "the purge of " + root + " does not finish. " + world.describe(root));
    }
  }

  @Override
  public @Nullable Denial find(Cid cid) {
    return denied.contains(cid) ? new Denial("takedowns", 1, "") : null;
  }

  @Override
  public @Nullable Denial find(String path) {
    return find(rootOf(path));
  }

  @Override
  public @Nullable Problem rejection(Cid cid) {
    if (!denied.contains(cid)) {
      return null;
    }
    world.quotaStops.rejected(cid);
    return Problem.of(Problem.Kind.INVALID, ErrorCodes.CID_DENIED, "the content is denied");
  }

  @Override
  public @Nullable Problem rejection(String path) {
    return path.startsWith("/ipns/") ? null : rejection(rootOf(path));
  }

  private static Cid rootOf(String path) {
    return Cid.parse(path.substring("/ipfs/".length()));
  }

  @Override
  public List<FileStatus> files() {
    return List.of(new FileStatus("takedowns.deny", "takedowns", denied.size(), null, null));
  }

  @Override
  public long rejected() {
    return 0;
  }
}
