package dev.pinfold.fleet.world;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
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

  void checkFinished() {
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
    return denied.contains(cid)
        ? Problem.of(Problem.Kind.INVALID, ErrorCodes.CID_DENIED, "the content is denied")
        : null;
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
    return List.of();
  }

  @Override
  public long rejected() {
    return 0;
  }
}
