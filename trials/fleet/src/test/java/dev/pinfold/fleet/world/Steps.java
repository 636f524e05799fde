package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.runtime.Scheduler;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The steps of a scenario. A step on an absent host or request does nothing, so that every
/// subsequence of a scenario is valid.
final class Steps {
  private final World world;
  private final String step;
  private final List<String> words;
  private int position;

  private Steps(World world, String step) {
    this.world = world;
    this.step = step;
    this.words = List.of(step.split(" ", -1));
  }

  static void perform(World world, String step) {
    new Steps(world, step).perform();
  }

  private void perform() {
    Clients clients = world.clients;
    Servers servers = world.servers;
    switch (word()) {
      case "set" -> {} // Settings apply from the start.
      case "wait" -> world.scheduler.sleep(nanos());

      case "pin" -> clients.pin(word(), block(), number(), number(), optionalWord());
      case "upload" ->
          world.uploader.upload(
              word(),
              Stream.of(word().split("\\+", -1)).map(Contents::named).toList(),
              number(),
              number(),
              optionalWord());
      case "import" -> clients.importPin(word(), block(), number(), number(), word());
      case "unpin" -> clients.unpin(block());
      case "factor" -> clients.change(block(), spec -> spec.replication(number(), number()));
      case "move" -> clients.change(block(), spec -> spec.userAllocations(List.of(word())));
      case "expire" ->
          clients.change(
              block(), spec -> spec.expireAt(world.scheduler.clock().instant().plusNanos(nanos())));
      case "replace" -> clients.replace(block(), block());
      case "clear-origin" -> clients.origin.disk.files.clear();

      case "track" -> world.site.track(number(), number());
      case "untrack" -> world.site.untrack(word().equals("unpin"));
      case "publish" -> world.site.publish(block());
      case "publish-stale" -> world.site.publishStale(block());
      case "fail-resolution" -> world.site.fail();
      case "drop-pending" -> world.site.dropPending();

      case "quota" -> world.accounts.setQuota(word(), number());
      case "class" -> world.classes.set(word(), optionalWord());
      case "tier" -> world.tiers.set(word(), word(), number(), number());
      case "read" -> world.tiers.read(block());
      case "hand-over" -> world.accounts.removeOwner(word(), true);
      case "remove-owner" -> world.accounts.removeOwner(word(), false);
      case "deny" -> world.takedowns.deny(block());
      case "purge" -> world.takedowns.purge();
      case "block" -> onHost(host -> host.daemon.blocked.add(block().cid()));

      case "join" ->
          world.join(
              word(),
              Host.Kind.valueOf(word().toUpperCase(Locale.ROOT).replace('-', '_')),
              hasWord() ? new Location(word(), word(), optionalWord()) : Location.DEFAULT);
      case "start" -> onHost(Host::start);
      case "second-agent" -> onHost(host -> host.startAgent(host.secondPeer()));
      case "stop-agent" -> onHost(Host::stopAgent);
      case "kill-agent" -> onHost(host -> host.killAgent(host.name));
      case "kill-daemon" -> onHost(Host::killDaemon);
      case "power-off" -> onHost(Host::powerOff);
      case "destroy" -> onHost(world::destroy);

      case "wipe" -> onHost(Host::wipe);
      case "wipe-blocks" -> onHost(Host::wipeBlocks);
      case "replace-disk" -> onHost(Host::replaceDisk);
      case "lose-pins" -> onHost(host -> host.losePins(Contents.ROOTS));
      case "lose-pin" -> onHost(host -> host.losePins(List.of(block())));
      case "expect-reads" -> onHost(host -> world.movement.expectReads(host, block(), number()));
      case "expect-reserve" -> onHost(host -> host.space.expectReserve());
      case "pin-by-hand" -> onHost(host -> world.manualPins.pin(host, block()));
      case "snapshot" -> onHost(Host::takeSnapshot);
      case "clone" -> onHost(world.clones::start);
      case "destroy-clone" -> world.clones.destroy(word());
      case "roll-back" -> onHost(Host::rollBack);
      case "read-only" -> onHost(host -> host.setReadOnly(word().equals("all")));
      case "remount" -> onHost(Host::remount);
      case "corrupt" -> onHost(host -> host.corrupt(block()));
      case "pin-incomplete" -> onHost(host -> host.daemon.disk.pinWithout(block(), block()));
      case "unreadable" -> onHost(host -> host.daemon.disk.setReadable(block(), false));
      case "fill-disk" -> onHost(host -> host.space.fill(number()));
      case "disk" -> onHost(host -> host.space.setSize(number()));
      case "storage-max" -> onHost(host -> host.space.setStorageMax(number()));
      case "slow-disk" -> onHost(host -> host.daemon.latency = nanos());
      case "degrade-pool" -> onHost(host -> host.pool.degrade());
      case "suspend-pool" -> onHost(host -> host.pool.suspend());
      case "hang-zfs" -> onHost(host -> host.pool.hang());
      case "replace-device" -> onHost(host -> host.pool.replaceDevice());
      case "daemon-gc" -> onHost(Host::collectGarbage);

      case "partition" -> onHost(host -> host.partitioned = true);
      case "drop-responses" -> onHost(host -> host.dropsResponses = true);
      case "isolate" -> onHost(host -> host.daemon.isolated = true);
      case "freeze" -> onHost(host -> host.agents.values().forEach(AgentProcess::suspend));
      case "heal" -> onHost(Host::heal);

      case "report" -> onHost(host -> world.lies.report(host, block(), word()));
      case "misreport-sizes" -> onHost(host -> world.lies.misreportSizes(host, word()));

      case "clock" -> servers.setClock(nanos());
      case "store-outage" -> world.storeOutages.run(word().equals("hang"), nanos());
      case "failover" -> servers.failOver(nanos());
      case "add-server" -> servers.addServer();
      case "stall-server" -> servers.stallServer(nanos());
      case "kill-server" -> servers.killServer();
      case "backup" -> {
        servers.backUp();
        clients.backUp();
        world.uploader.backedUp();
        world.accounts.backUp();
        world.readers.backUp();
        world.classes.backUp();
        world.tiers.backUp();
        world.site.backUp();
      }
      case "restore" ->
          servers.restore(() -> {
            world.contentBackups.reappear();
            world.contentBackups.strangers.restored();
            clients.restore();
            world.accounts.restore();
            world.readers.restore();
            world.classes.restore();
            world.tiers.restore();
            world.site.restore();
            world.takedowns.restored();
            world.uploader.restored();
            world.convergence.restored();
            world.hosts.values().forEach(host -> host.space.restored());
          });
      case "target-down" -> world.contentBackups.target.down = true;
      case "target-up" -> world.contentBackups.target.down = false;
      case "unmount-target" -> world.contentBackups.vanish();
      case "mount-target" -> world.contentBackups.reappear();
      case "start-new-backup" -> world.contentBackups.startNew();
      case "damage-target" -> world.contentBackups.damage(block());
      case "forge-exports" -> onHost(host -> world.contentBackups.forgers.add(host.name));
      case "await-restore" -> world.contentBackups.awaitRestore(block(), nanos());
      case "await-copies" -> world.convergence.awaitCopies(block(), number(), nanos());
      case "expect-placed" -> world.convergence.checkPlaced(block());
      case "release-unpins" -> servers.releaseUnpins();

      case "gc" -> onHost(host -> servers.call(services -> services.collections().ask(host.name)));
      case "scrub" -> servers.request("POST", "/v1/peers/" + word() + "/scrub", "");
      case "recover" -> clients.recover(block());
      case "remove-peer" -> world.removePeer(word());

      case "cordon" -> onHost(host -> world.operator.setMode(host, "cordoned"));
      case "uncordon" -> onHost(host -> world.operator.setMode(host, "active"));
      case "drain" -> onHost(host -> world.operator.setMode(host, "draining"));
      case "retire" -> onHost(host -> world.operator.retire(host, nanos()));
      case "maintenance" -> onHost(host -> world.operator.maintain(host, number()));
      case "rebalance" -> world.operator.rebalance(false, number());
      case "keep-balanced" -> world.operator.rebalance(true, number());
      case "stop-rebalance" -> servers.request("DELETE", "/v1/rebalance", "");
      case "resume-repairs" -> servers.request("POST", "/v1/repair/resume", "");
      default -> throw new IllegalArgumentException("unknown step: " + step);
    }
  }

  /// Applies a step to one host, to the hosts of a rack, or to `all`.
  private void onHost(Consumer<Host> action) {
    String name = word();
    int arguments = position;
    for (Host host : List.copyOf(world.hosts.values())) {
      if (List.of(host.name, host.location.rack(), "all").contains(name)) {
        position = arguments;
        action.accept(host);
        host.disturbedAt = world.scheduler.now();
      }
    }
  }

  private boolean hasWord() {
    return position < words.size();
  }

  private String optionalWord() {
    return hasWord() ? word() : "";
  }

  private String word() {
    if (!hasWord()) {
      throw new IllegalArgumentException("missing argument in step: " + step);
    }
    return words.get(position++);
  }

  private Block block() {
    return Contents.named(word());
  }

  private int number() {
    return Integer.parseInt(word());
  }

  private long nanos() {
    return (long) (Double.parseDouble(word()) * Scheduler.SECOND);
  }
}
