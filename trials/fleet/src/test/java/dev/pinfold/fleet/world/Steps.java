package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.runtime.Scheduler;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The steps of a scenario. A step on an absent host or request does nothing, so that every
/// subsequence of a scenario is valid.
final class Steps {
  private final World world;
  private final String step;
  private final Iterator<String> words;

  private Steps(World world, String step) {
    this.world = world;
    this.step = step;
    this.words = List.of(step.split(" ", -1)).iterator();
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

      case "pin" -> clients.pin(word(), block(), number(), number());
      case "upload" ->
          world.uploader.upload(
              word(),
              Stream.of(word().split("\\+", -1)).map(Contents::named).toList(),
              number(),
              number());
      case "unpin" -> clients.unpin(block());
      case "factor" -> clients.change(block(), spec -> spec.replication(number(), number()));
      case "move" -> clients.change(block(), spec -> spec.userAllocations(List.of(word())));
      case "expire" ->
          clients.change(
              block(), spec -> spec.expireAt(world.scheduler.clock().instant().plusNanos(nanos())));
      case "replace" -> clients.replace(block(), block());
      case "clear-origin" -> clients.origin.disk.files.clear();

      case "quota" -> world.accounts.setQuota(word(), number());
      case "hand-over" -> world.accounts.removeOwner(word(), true);
      case "remove-owner" -> world.accounts.removeOwner(word(), false);
      case "deny" -> world.takedowns.deny(block());
      case "purge" -> world.takedowns.purge();
      case "block" -> onHost(host -> host.daemon.blocked.add(block().cid()));

      case "join" ->
          world.join(word(), Host.Kind.valueOf(word().toUpperCase(Locale.ROOT).replace('-', '_')));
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
      case "corrupt" -> onHost(host -> host.corrupt(block()));
      case "unreadable" -> onHost(host -> host.daemon.disk.setReadable(block(), false));
      case "fill-disk" ->
          onHost(host -> host.daemon.disk.capacity = host.daemon.disk.usedBytes() + number());
      case "slow-disk" -> onHost(host -> host.daemon.latency = nanos());
      case "daemon-gc" -> onHost(Host::collectGarbage);

      case "partition" -> onHost(host -> host.partitioned = true);
      case "drop-responses" -> onHost(host -> host.dropsResponses = true);
      case "isolate" -> onHost(host -> host.daemon.isolated = true);
      case "freeze" -> onHost(host -> host.agents.values().forEach(AgentProcess::suspend));
      case "heal" -> onHost(Host::heal);

      case "report" -> onHost(host -> world.lies.report(host, block(), word()));
      case "misreport-sizes" -> onHost(host -> world.lies.misreportSizes(host, word()));

      case "clock" -> servers.setClock(nanos());
      case "failover" -> servers.failOver(nanos());
      case "backup" -> {
        servers.backUp();
        clients.backUp();
        world.uploader.backedUp();
        world.accounts.backUp();
      }
      case "restore" ->
          servers.restore(
              () -> {
                clients.restore();
                world.accounts.restore();
                world.uploader.restored();
                world.convergence.restored();
              });
      case "release-unpins" ->
          servers.call(services -> services.work().restoreMark().releaseUnpins());

      case "gc" -> onHost(host -> servers.call(services -> services.collections().ask(host.name)));
      case "scrub" -> servers.request("POST", "/v1/peers/" + word() + "/scrub", "");
      case "recover" -> clients.recover(block());
      case "remove-peer" -> world.removePeer(word());

      default -> throw new IllegalArgumentException("unknown step: " + step);
    }
  }

  private void onHost(Consumer<Host> action) {
    Optional.ofNullable(world.hosts.get(word())).ifPresent(action);
  }

  private String word() {
    if (!words.hasNext()) {
      throw new IllegalArgumentException("missing argument in step: " + step);
    }
    return words.next();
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
