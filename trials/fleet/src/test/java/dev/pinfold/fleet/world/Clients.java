package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Daemon;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.service.Withdrawal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The owners' own record of the requests that Pinfold has accepted, and of the statuses that they
/// saw.
final class Clients {

  /// An accepted request.
  ///
  /// @param since when its last change was accepted
  /// @param replaced the requests that it has replaced, directly or not
  record Accepted(
      String owner, RequestId id, Block root, PinSpec spec, long since, List<Accepted> replaced) {
    /// Returns an identity that survives a hand-over.
    RequestId key() {
      return id.of(1);
    }

    int minimum() {
      return Math.max(1, spec.replicationMin());
    }
  }

  /// The clients' own daemon, which provides content from its request until `clear-origin`.
  final Daemon origin;

  /// The peers that imports have named.
  final Set<String> importedPeers = new HashSet<>();

  private final World world;
  private final List<Accepted> accepted = new ArrayList<>();

  /// The requests that have been `pinned`, with the content that they covered at that time.
  private final Map<RequestId, Block> pinned = new HashMap<>();

  private final List<Accepted> expired = new ArrayList<>();
  private final Set<Block> purged = new HashSet<>();

  /// When each request's last quota failure ended, or `Long.MAX_VALUE` while it lasts.
  private final Map<RequestId, Long> overQuotaUntil = new HashMap<>();

  /// The requests that the call in flight may change. They can fail on a quota meanwhile.
  private List<Accepted> changing = List.of();

  /// The request that the call in flight replaces. It can become `pinned` meanwhile.
  private List<Accepted> replacing = List.of();

  private List<Accepted> backup = List.of();
  private Map<RequestId, Block> pinnedAtBackup = Map.of();

  Clients(World world) {
    this.world = world;
    this.origin = new Daemon(world.swarm, "origin");
  }

  /// Returns the requests that have neither been removed nor expired.
  List<Accepted> requests() {
    Instant now = world.servers.latestCredibleTime();
    for (Accepted request : List.copyOf(accepted)) {
      if (request.spec.expireAt() != null && !request.spec.expireAt().isAfter(now)) {
        accepted.remove(request);
        expired.add(request);
      }
    }
    accepted.removeIf(request -> world.site.isReleased(request.id));
    return List.copyOf(accepted);
  }

  /// Returns the expired requests that the servers keep until they have confirmed their clock.
  List<Accepted> overdue() {
    expired.removeIf(request -> world.servers.store.request(request.id) == null);
    return List.copyOf(expired);
  }

  void add(Accepted request) {
    accepted.add(request);
  }

  /// Returns the first request for a root that is not a version of the tracked name.
  private Optional<Accepted> first(Block root) {
    return requests(root).filter(request -> !world.site.isVersion(request.id)).findFirst();
  }

  /// Returns the recursive and direct requests for a root.
  Stream<Accepted> requests(Block root) {
    return requests().stream().filter(request -> request.root.cid().equals(root.cid()));
  }

  /// Reads the status of each request, as a client that never misses a change would.
  void poll() {
    changing.forEach(this::pollQuota);
    replacing.forEach(this::pollStatus);
    for (Accepted request : requests()) {
      pollQuota(request);
      pollStatus(request);
    }
  }

  private void pollStatus(Accepted request) {
    PinRequest stored = world.servers.store.request(request.id);
    if (stored != null && stored.status() == PinStatus.PINNED) {
      pinned.put(request.key(), request.root);
    }
  }

  private void pollQuota(Accepted request) {
    if (isOverQuota(request)) {
      overQuotaUntil.put(request.key(), Long.MAX_VALUE);
    } else {
      overQuotaUntil.replace(request.key(), Long.MAX_VALUE, world.scheduler.now());
    }
  }

  long lastOverQuota(Accepted request) {
    return overQuotaUntil.getOrDefault(request.key(), 0L);
  }

  boolean wasPinned(Accepted request) {
    return request.root.equals(pinned.get(request.key()));
  }

  /// [RequestStatuses] checks that only a failed request without a replica is detached.
  boolean isDetached(Accepted request) {
    Pin pin = world.servers.store.pin(request.root.cid());
    return pin != null && pin.hasRejected(request.id) && !pin.hasRejectedOnQuota(request.id);
  }

  /// Returns whether a request is listed as failed because of a quota, or is detached.
  boolean isOverQuota(Accepted request) {
    Pin pin = world.servers.store.pin(request.root.cid());
    return pin != null
        && (world.quotaStops.hasFailed(request.root)
            || pin.requests().stream()
                .anyMatch(ref -> ref.id().equals(request.id) && ref.isRejected()));
  }

  void pin(String owner, Block root, int min, int max, String storageClass) {
    origin.add(root);
    PinSpec spec = PinSpec.DEFAULT.toBuilder().replication(min, max).build();
    want(owner, root, PlacementNotes.naming(withMode(spec, root), storageClass));
  }

  /// Imports a request from another cluster, which has allocated it to a peer.
  void importPin(String owner, Block root, int min, int max, String peer) {
    importedPeers.add(peer);
    origin.add(root);
    PinSpec spec = withMode(PinSpec.DEFAULT.toBuilder().replication(min, max).build(), root);
    PinService.Imported imported =
        new PinService.Imported(root.cid(), spec, world.servers.clock.instant(), List.of(peer));
    submit(
        owner,
        List.of(root),
        spec,
        services ->
            services.pins().restore(services.owners().require(owner), List.of(imported)).getFirst()
                    instanceof Outcome.Done done
                ? List.of(done.request().id())
                : null);
  }

  private static PinSpec withMode(PinSpec spec, Block root) {
    return spec.toBuilder().mode(root.direct() ? PinMode.DIRECT : PinMode.RECURSIVE).build();
  }

  void recover(Block root) {
    if (!world.takedowns.denies(root.cid())) {
      world.servers.request("POST", "/v1/pins/" + root.cid() + "/recover", "");
    }
  }

  /// Pins a root again with other options, as the owner of its first request.
  void change(Block root, UnaryOperator<PinSpec.Builder> edit) {
    first(root)
        .ifPresent(old -> want(old.owner, old.root, edit.apply(old.spec.toBuilder()).build()));
  }

  private void want(String owner, Block root, PinSpec spec) {
    submit(
        owner,
        List.of(root),
        spec,
        services ->
            List.of(
                services
                    .pins()
                    .want(services.owners().require(owner), Wish.of(root.cid(), spec, true))
                    .request()
                    .id()));
  }

  /// Runs a call that creates or changes one request per root, and records the result. Returns the
  /// IDs of the accepted requests.
  List<RequestId> submit(
      String owner, List<Block> roots, PinSpec spec, Function<Services, List<RequestId>> call) {
    // A request that is being changed promises nothing until the response arrives.
    List<Accepted> own =
        roots.stream()
            .flatMap(this::requests)
            .filter(request -> request.owner.equals(owner))
            .toList();
    accepted.removeAll(own);
    roots.forEach(root -> world.accounts.requesting(owner, root));
    roots.forEach(root -> world.classes.requesting(owner, root, spec));
    changing = own;
    List<RequestId> results = world.servers.call(call);
    changing = List.of();
    accepted.addAll(own);
    for (int i = 0; results != null && i < roots.size(); i++) {
      Block root = roots.get(i);
      RequestId id = results.get(i);
      accepted.removeIf(request -> request.id.equals(id));
      List<Accepted> replaced =
          own.stream()
              .filter(old -> old.id.equals(id))
              .flatMap(old ->
                  isWidened(old, root)
                      ? Stream.of(new Accepted(owner, id, old.root, spec, old.since, List.of()))
                      : old.replaced.stream())
              .toList();
      accepted.add(new Accepted(owner, id, root, spec, world.scheduler.now(), replaced));
    }
    return results == null ? List.of() : results;
  }

  /// Under a quota, a direct request that becomes recursive retains its block, as a replacement
  /// does.
  private boolean isWidened(Accepted old, Block next) {
    return old.root.direct() && !next.direct() && world.accounts.hasQuota(old.owner);
  }

  /// Removes and returns the requests of an owner.
  List<Accepted> forget(String owner) {
    List<Accepted> own =
        requests().stream().filter(request -> request.owner.equals(owner)).toList();
    accepted.removeAll(own);
    return own;
  }

  /// Removes the requests for a root, and the claims of its successors to it.
  void forget(Block root) {
    accepted.removeAll(requests(root).toList());
    purged.add(root);
  }

  void inherit(Owner heir, Accepted old) {
    accepted.add(handedOver(heir, old));
  }

  private static Accepted handedOver(Owner heir, Accepted old) {
    return new Accepted(
        heir.name(),
        old.id.of(heir.number()),
        old.root,
        old.spec,
        old.since,
        old.replaced.stream().map(earlier -> handedOver(heir, earlier)).toList());
  }

  /// Returns the request whose root must stay until `successor` has its minimum of copies. In a
  /// chain of replacements, that is the last one that was `pinned`, or the only one. A chain that
  /// returns to a CID does not replace it, so a direct request then needs only its own block.
  Optional<Accepted> predecessor(Accepted successor) {
    return successor.replaced.reversed().stream()
        .filter(old -> wasPinned(old) || successor.replaced.size() == 1)
        .findFirst()
        .filter(old -> old.root.direct() || !old.root.alone().equals(successor.root))
        .filter(old ->
            !purged.contains(old.root.whole())
                && (wasPinned(old)
                    || (!old.id.equals(successor.id)
                        && !world.takedowns.denies(old.root.cid())
                        && !world.quotaStops.hasExceeded(old.root)
                        && lastOverQuota(old) < Long.MAX_VALUE)));
  }

  void unpin(Block root) {
    first(root)
        .ifPresent(old -> {
          accepted.remove(old);
          world.servers.call(services ->
              services
                  .pins()
                  .release(
                      services.owners().require(old.owner),
                      List.of(Withdrawal.of(root.cid(), old.id))));
        });
  }

  void replace(Block root, Block successor) {
    first(root).ifPresent(old -> replace(old, successor));
  }

  private void replace(Accepted old, Block successor) {
    origin.add(successor);
    world.accounts.requesting(old.owner, successor);
    PinSpec spec = withMode(old.spec, successor);
    world.classes.requesting(old.owner, successor, spec);

    accepted.remove(old);
    // A replacement with the same CID can keep the ID, and then has another status.
    replacing = old.root.cid().equals(successor.cid()) ? List.of() : List.of(old);
    Outcome.Done done =
        world.servers.call(services ->
            services
                .pins()
                .replace(
                    services.owners().require(old.owner), old.id, successor.cid(), spec, null));
    replacing = List.of();
    accepted.add(
        done == null
            ? old
            : new Accepted(
                old.owner,
                done.request().id(),
                successor,
                spec,
                world.scheduler.now(),
                Stream.concat(old.replaced.stream(), Stream.of(old)).toList()));
  }

  void backUp() {
    backup = requests();
    pinnedAtBackup = Map.copyOf(pinned);
  }

  void restore() {
    accepted.clear();
    pinned.clear();
    pinned.putAll(pinnedAtBackup);
    backup.forEach(old ->
        accepted.add(
            new Accepted(
                old.owner, old.id, old.root, old.spec, world.scheduler.now(), old.replaced)));
  }
}
