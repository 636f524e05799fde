package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.Placement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/// Sends wrong reports in a host's name, and remembers them for the invariants.
final class Lies {
  private static final Map<String, Long> SIZES =
      Map.of("tiny", 1L, "large", Clients.QUOTA / 100, "huge", Clients.QUOTA * 1_000_000);
  private static final Pattern SIZE = Pattern.compile("(?<=\"size_bytes\":)\\d+");

  private final World world;
  private final Map<Host, Long> wrongSizes = new HashMap<>();
  private final Set<Replica> claimed = new HashSet<>();
  private final Set<Replica> misreported = new HashSet<>();
  private final Set<Block> measuredOnlyByLiar = new HashSet<>();

  Lies(World world) {
    this.world = world;
  }

  /// Sends one report with the current epoch of the host's placement.
  void report(Host host, Block root, String lie) {
    String fields =
        switch (lie) {
          case "missing" -> "'held':false";
          case "pinned", "unpinned" -> "'state':'" + lie + "'";
          case "failed" -> "'state':'failed','error':'invented'";
          case "over-quota" ->
              "'state':'failed','error':'byte quota exceeded','size_bytes':" + size("huge");
          default -> "'state':'pinned','size_bytes':" + size(lie);
        };
    Placement placement = world.servers.placement(host.name, root);
    if (placement == null) {
      return;
    }
    remember(host, root);
    if (fields.contains("'pinned'")) {
      claimed.add(new Replica(host.name, root));
    }
    if (lie.equals("unpinned")) {
      world.convergence.abandon(host.name, root);
    }
    world.servers.request(
        "POST",
        "/v1/peers/" + host + (lie.equals("missing") ? "/drift" : "/acks"),
        ("{'cid':'" + root.cid() + "','epoch':" + placement.epoch() + "," + fields + "}\n")
            .replace('\'', '"'));
  }

  private static long size(String name) {
    return Objects.requireNonNull(SIZES.get(name), () -> "unknown report: " + name);
  }

  /// Falsifies all further sizes that the host's agents report.
  void misreportSizes(Host host, String size) {
    wrongSizes.put(host, size(size));
  }

  String distort(Host host, String acknowledgements) {
    Long size = wrongSizes.get(host);
    if (size == null || !SIZE.matcher(acknowledgements).find()) {
      return acknowledgements;
    }
    Contents.ROOTS.stream()
        .filter(root -> acknowledgements.contains(root.cid().toString()))
        .forEach(root -> remember(host, root));
    return SIZE.matcher(acknowledgements).replaceAll(size.toString());
  }

  private void remember(Host host, Block root) {
    misreported.add(new Replica(host.name, root));
    misreported.add(new Replica(host.secondPeer(), root));
    Pin pin = world.servers.store.pin(root.cid());
    if (pin != null
        && pin.size() == 0
        && pin.placements().entrySet().stream()
            .allMatch(
                entry ->
                    isAbout(entry.getKey(), root)
                        || entry.getValue().status().intent() == PinIntent.RELEASED)) {
      measuredOnlyByLiar.add(root);
    }
  }

  void stop() {
    wrongSizes.clear();
  }

  boolean claims(Host host, Block root) {
    return claimed.contains(new Replica(host.name, root));
  }

  boolean isAbout(String peer, Block root) {
    return misreported.contains(new Replica(peer, root));
  }

  boolean isAbout(Block root) {
    return misreported.stream().anyMatch(replica -> replica.root().equals(root));
  }

  /// Returns whether the quota rejected a request on the first size from the pin's only peer, which
  /// no other holder could contradict.
  boolean hasRejected(Clients.Accepted request) {
    return request.owner().equals("bob")
        && measuredOnlyByLiar.contains(request.root())
        && world.servers.store.request(request.id()) == null;
  }
}
