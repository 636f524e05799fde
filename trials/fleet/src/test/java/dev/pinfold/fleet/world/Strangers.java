package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.http.MemoryTransport;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.service.Services;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/// Checks the invariant `backup-owner`: the content backup gives unpinned content to no owner that
/// has never requested it before.
final class Strangers {
  private final World world;
  private final Map<Cid, Set<String>> requesters = new HashMap<>();

  /// The CIDs that only new owners have requested since their release, with those owners.
  private final Map<Cid, Set<String>> waiting = new HashMap<>();

  /// The owners that get requests without a call by their client.
  private final Set<String> indirect = new HashSet<>();

  Strangers(World world) {
    this.world = world;
  }

  void requesting(String owner, Block root) {
    Cid cid = root.cid();
    Pin pin = world.servers.store.pin(cid);
    boolean isNew = requesters.computeIfAbsent(cid, _ -> new HashSet<>()).add(owner);
    if (isNew && (pin == null || pin.isReleased())) {
      waiting.computeIfAbsent(cid, _ -> new HashSet<>());
    }
    if (isNew && waiting.containsKey(cid)) {
      waiting.get(cid).add(owner);
    }
  }

  /// Records an owner that inherits requests or tracks a name.
  void requestsIndirectly(String owner) {
    indirect.add(owner);
  }

  /// Content that a host reports as pinned belongs to all of its requests.
  void reportedPinned(Cid cid) {
    waiting.remove(cid);
  }

  void restored() {
    waiting.clear();
  }

  /// Sends a request for backed-up content, which must fail while only strangers want it.
  MemoryTransport read(Cid cid, Services services, Supplier<MemoryTransport> call) {
    boolean forbidden = areAlone(cid, services.owners()::nameOf);
    MemoryTransport response = call.get();
    if (forbidden && response.status() == 200 && areAlone(cid, services.owners()::nameOf)) {
      throw new Violation(
          "backup-owner",
          Contents.of(cid) + " was restored for " + waiting.get(cid) + ", who never had it");
    }
    return response;
  }

  private boolean areAlone(Cid cid, IntFunction<String> names) {
    Pin pin = waiting.containsKey(cid) ? world.servers.store.pin(cid) : null;
    return pin != null
        && !pin.isReleased()
        && pin.requests().stream()
            .filter(RequestRef::isActive)
            .map(request -> names.apply(request.id().payer()))
            .allMatch(
                name ->
                    !indirect.contains(name) && waiting.getOrDefault(cid, Set.of()).contains(name));
  }
}
