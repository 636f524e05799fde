package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Daemon;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.service.Withdrawal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The owners, and their own record of the requests that Pinfold has accepted. `alice` has no
/// quota. All content fits into the quota of `bob`, so only a wrong report can exceed it.
final class Clients {
  static final long QUOTA = 1_000_000;

  /// An accepted request.
  ///
  /// @param since when its last change was accepted
  /// @param replaced the requests that it has replaced, directly or not
  record Accepted(
      String owner, RequestId id, Block root, PinSpec spec, long since, List<Accepted> replaced) {
    int minimum() {
      return Math.max(1, spec.replicationMin());
    }
  }

  /// The clients' own daemon, which provides content from its request until `clear-origin`.
  final Daemon origin;

  private final World world;
  private final List<Accepted> accepted = new ArrayList<>();
  private List<Accepted> backup = List.of();

  Clients(World world) {
    this.world = world;
    this.origin = new Daemon(world.swarm, "origin");
    world.servers.request("POST", "/v1/owners", "{\"name\":\"alice\"}");
    world.servers.request("POST", "/v1/owners", "{\"name\":\"bob\",\"bytes_max\":" + QUOTA + "}");
  }

  /// Returns the requests that have neither been removed nor expired.
  List<Accepted> requests() {
    Instant now = world.scheduler.clock().instant();
    accepted.removeIf(
        request ->
            (request.spec.expireAt() != null && !request.spec.expireAt().isAfter(now))
                || world.lies.hasRejected(request));
    return List.copyOf(accepted);
  }

  Stream<Accepted> requests(Block root) {
    return requests().stream().filter(request -> request.root.equals(root));
  }

  void pin(String owner, Block root, int min, int max) {
    origin.add(root);
    want(owner, root, PinSpec.DEFAULT.toBuilder().replication(min, max).build());
  }

  /// Pins a root again with other options, as the owner of its first request.
  void change(Block root, UnaryOperator<PinSpec.Builder> edit) {
    requests(root)
        .findFirst()
        .ifPresent(old -> want(old.owner, root, edit.apply(old.spec.toBuilder()).build()));
  }

  private void want(String owner, Block root, PinSpec spec) {
    // A request that is being changed promises nothing until the response arrives.
    List<Accepted> own = requests(root).filter(request -> request.owner.equals(owner)).toList();
    accepted.removeAll(own);
    Outcome.Done done =
        world.servers.call(
            services ->
                services
                    .pins()
                    .want(services.owners().require(owner), Wish.of(root.cid(), spec, true)));
    accepted.addAll(own);
    if (done != null) {
      accepted.removeIf(request -> request.id.equals(done.request().id()));
      accepted.add(
          new Accepted(owner, done.request().id(), root, spec, world.scheduler.now(), List.of()));
    }
  }

  void unpin(Block root) {
    requests(root)
        .findFirst()
        .ifPresent(
            old -> {
              accepted.remove(old);
              world.servers.call(
                  services ->
                      services
                          .pins()
                          .release(
                              services.owners().require(old.owner),
                              List.of(Withdrawal.of(root.cid(), old.id))));
            });
  }

  void replace(Block root, Block successor) {
    requests(root).findFirst().ifPresent(old -> replace(old, successor));
  }

  private void replace(Accepted old, Block successor) {
    origin.add(successor);
    accepted.remove(old);
    Outcome.Done done =
        world.servers.call(
            services ->
                services
                    .pins()
                    .replace(
                        services.owners().require(old.owner),
                        old.id,
                        successor.cid(),
                        old.spec,
                        null));
    accepted.add(
        done == null
            ? old
            : new Accepted(
                old.owner,
                done.request().id(),
                successor,
                old.spec,
                world.scheduler.now(),
                Stream.concat(old.replaced.stream(), Stream.of(old)).toList()));
  }

  void backUp() {
    backup = requests();
  }

  void restore() {
    accepted.clear();
    backup.forEach(
        old ->
            accepted.add(
                new Accepted(
                    old.owner, old.id, old.root, old.spec, world.scheduler.now(), old.replaced)));
  }
}
