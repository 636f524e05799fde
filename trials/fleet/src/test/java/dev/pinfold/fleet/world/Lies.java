package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/// Sends wrong reports in a host's name, and remembers them for the invariants.
final class Lies {
  private static final Map<String, Long> SIZES =
      Map.of("tiny", 1L, "large", Accounts.AMPLE / 100, "huge", Accounts.AMPLE * 1_000_000);
  private static final Pattern SIZE = Pattern.compile("(?<=\"size_bytes\":)\\d+");

  /// A shared pin waits this long for a second report of an exceeded quota.
  private static final long SECOND_REPORT = 240 * Scheduler.SECOND;

  private final World world;
  private final Map<Host, Long> wrongSizes = new HashMap<>();
  private final Set<Replica> claimed = new HashSet<>();
  private final Set<Replica> misreported = new HashSet<>();

  private final Map<Block, Long> firstLies = new HashMap<>();
  private final Set<Block> uncontested = new HashSet<>();
  private long largestSize;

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
              "'state':'failed','error':'byte quota exceeded','size_bytes':" + useSize("huge");
          default -> "'state':'pinned','size_bytes':" + useSize(lie);
        };
    Placement placement = world.servers.placement(host.name, root);
    // The server rejects a report without a session while two agents claim the peer.
    if (placement == null || !acceptsReports(host)) {
      return;
    }
    remember(host, root);
    if (fields.contains("'pinned'")) {
      claimed.add(new Replica(host.name, root));
    }
    if (fields.contains("size_bytes")) {
      world.quotaStops.sizeReported(host.name, root, placement.epoch());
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

  private boolean acceptsReports(Host host) {
    return world
            .servers
            .call(
                _ ->
                    world
                        .servers
                        .running
                        .getFirst()
                        .handle("POST", "/v1/peers/" + host + "/acks", ""))
            .status()
        != 409;
  }

  private long useSize(String name) {
    long size = Objects.requireNonNull(SIZES.get(name), () -> "unknown report: " + name);
    largestSize = Math.max(largestSize, size);
    return size;
  }

  /// Returns the largest false size of this run, or 0 if there is none.
  long largestSize() {
    return largestSize;
  }

  /// Falsifies all further sizes that the host's agents report.
  void misreportSizes(Host host, String size) {
    wrongSizes.put(host, useSize(size));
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
    firstLies.putIfAbsent(root, world.scheduler.now());
    recordUncontested();
  }

  void recordUncontested() {
    firstLies.forEach(
        (root, since) -> {
          Pin pin = world.servers.store.pin(root.cid());
          if (pin != null
              && pin.size() == 0
              && (world.scheduler.now() - since > SECOND_REPORT
                  || pin.placements().entrySet().stream()
                      .noneMatch(
                          entry ->
                              !isAbout(entry.getKey(), root)
                                  && canStillReport(entry.getValue())
                                  && isAvailable(entry.getKey())))) {
            uncontested.add(root);
          }
        });
  }

  private static boolean canStillReport(Placement placement) {
    return placement.status() == PlacementStatus.PINNED
        || (placement.status().intent() == PinIntent.HELD && placement.due() != null);
  }

  private boolean isAvailable(String peer) {
    return world.servers.running.stream()
        .map(server -> server.services().peers())
        .allMatch(peers -> peers.find(peer) != null && peers.outages().reason(peer) == null);
  }

  /// Returns whether no honest peer could contradict a false first size in time.
  boolean wasUncontested(Block root) {
    return uncontested.contains(root.whole());
  }

  void stop() {
    wrongSizes.clear();
  }

  boolean claims(Host host, Block root) {
    return claimed.contains(new Replica(host.name, root.whole()));
  }

  boolean isAbout(String peer, Block root) {
    return misreported.contains(new Replica(peer, root.whole()));
  }

  boolean isAbout(Block root) {
    return misreported.stream().anyMatch(replica -> replica.root().equals(root.whole()));
  }
}
