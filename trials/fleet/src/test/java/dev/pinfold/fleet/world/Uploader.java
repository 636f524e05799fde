package dev.pinfold.fleet.world;

import dev.pinfold.content.http.Request;
import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Daemon;
import dev.pinfold.fleet.kubo.RpcHandler;
import dev.pinfold.fleet.runtime.Pipe;
import dev.pinfold.http.cluster.IpfsDaemon;
import dev.pinfold.http.cluster.UploadAdmission;
import dev.pinfold.http.cluster.Uploads;
import dev.pinfold.http.form.Spool;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.service.Services;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Uploads through the first server and its real admission. Once the class is checked, the blocks
/// are on the receiving daemon, as after `dag import`.
final class Uploader {
  private final World world;

  /// The receiving daemon, unless the configured host exists. It has no faults.
  private final Daemon separate;

  /// The roots that were uploaded since the last backup.
  private final Set<Block> recent = new HashSet<>();

  /// The roots whose temporary pins a restore has made unknown to Pinfold.
  private final Set<Block> abandoned = new HashSet<>();

  private final Set<Replica> received = new HashSet<>();
  private final Set<RequestId> accepted = new HashSet<>();

  /// When the last accepted upload of each root began.
  private final Map<Block, Long> uploaded = new HashMap<>();

  Uploader(World world) {
    this.world = world;
    this.separate = new Daemon(world.swarm, "uploads");
  }

  static Uploads service(Services services) {
    return new Uploads(
        services.pins(),
        services.store(),
        services.byteQuotas(),
        services.peers(),
        services.registry(),
        // No socket is opened. The address tells the server that it can sync the daemon's disk.
        new IpfsDaemon(URI.create("http://127.0.0.1"), null),
        new Spool(Path.of("target", "unused-spool"), 0),
        services.clock());
  }

  private @Nullable Host host() {
    return world.hosts.get("p" + world.settings.uploadHost());
  }

  Daemon daemon() {
    return host() == null ? separate : host().daemon;
  }

  void upload(String owner, List<Block> roots, int min, int max, String storageClass) {
    Daemon daemon = daemon();
    if (host() != null && !host().canStore(roots.stream().mapToLong(Block::dagBytes).sum())) {
      return;
    }

    long started = world.scheduler.now();
    List<Cid> cids = roots.stream().map(Block::cid).toList();
    PinSpec spec =
        PlacementNotes.naming(
            PinSpec.DEFAULT.toBuilder().replication(min, max).build(), storageClass);
    List<RequestId> ids =
        world.clients.submit(
            owner,
            roots,
            spec,
            services -> {
              try (UploadAdmission admission =
                  new UploadAdmission(
                      world.servers.running.getFirst().uploads(),
                      () -> services.owners().require(owner),
                      () -> true)) {
                admission.checkClass(storageClass);
                world.classes.checkUpload(host(), owner, spec);
                receive(daemon, roots);
                admission.protect(cids, true);
                admission.request(cids, (_, _) -> spec);
                int number = services.owners().require(owner).number();
                return cids.stream()
                    .flatMap(cid -> services.store().pin(cid).requests().stream())
                    .filter(ref -> ref.keyed() && ref.owner() == number)
                    .map(RequestRef::id)
                    .toList();
              }
            });
    accepted.addAll(ids);
    if (!ids.isEmpty()) {
      roots.forEach(root -> uploaded.put(root.whole(), started));
      roots.forEach(root -> world.safety.checkDurable(daemon, root));
    }
  }

  private void receive(Daemon daemon, List<Block> roots) {
    roots.forEach(daemon::add);
    recent.addAll(roots);
    roots.forEach(root -> received.add(new Replica(daemon.toString(), root)));
  }

  /// Returns whether an upload may have left a temporary pin on a host.
  boolean hasPinned(Host host, Block root) {
    return received.contains(new Replica(host.name, root));
  }

  boolean hasAccepted(RequestId id) {
    return accepted.contains(id);
  }

  /// Passes a server's call to the receiving daemon.
  void send(Request request, Pipe pipe) throws IOException {
    long sent = world.scheduler.now();
    world.sendToDaemon(
        daemon(),
        request,
        new RpcHandler.Listener() {
          @Override
          public void unpinning(Block root) {
            world.safety.checkTemporaryUnpin(
                host(), root, uploaded.getOrDefault(root.whole(), 0L), sent);
          }
        },
        pipe);
  }

  boolean hasSeparatePin(Block root) {
    return separate.disk.isPinned(root) && !abandoned.contains(root.whole());
  }

  void backedUp() {
    recent.clear();
  }

  void restored() {
    abandoned.addAll(recent);
    accepted.clear();
    uploaded.clear();
    recent.forEach(root -> world.convergence.abandon(daemon().toString(), root));
  }
}
