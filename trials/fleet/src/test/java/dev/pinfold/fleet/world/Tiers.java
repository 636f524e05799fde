package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.TierLabel;
import dev.pinfold.pins.access.EgressRecorder;
import dev.pinfold.pins.egress.EgressBatch;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The owners' own record of their tier policies, with the invariants `stay` and `promotion`.
final class Tiers {
  private static final int REVIEW_SECONDS = 15;

  /// @param warmAfter in seconds, like `coldAfter`; 0 for never
  private record Policy(String tier, int warmAfter, int coldAfter) {
    int firstPeriod() {
      return warmAfter > 0 ? warmAfter : coldAfter;
    }

    String idleTier() {
      if (coldAfter > 0) {
        return "cold";
      }
      return warmAfter > 0 ? "warm" : tier;
    }
  }

  private final World world;
  private final Map<String, Policy> byOwner = new HashMap<>();
  private Map<String, Policy> backup = Map.of();

  /// The end of each promoted request's minimum stay, by the servers' clock.
  private final Map<RequestId, Instant> stays = new HashMap<>();
  private long batches;

  Tiers(World world) {
    this.world = world;
  }

  void set(String owner, String tier, int warmAfter, int coldAfter) {
    endStays();
    byOwner.put(owner, new Policy(tier, warmAfter, coldAfter));
    world.servers.request(
        "PATCH",
        "/v1/owners/" + owner,
        "{\"tier\":\"%s\",\"warm_after\":\"%ds\",\"cold_after\":\"%ds\"}"
            .formatted(tier, warmAfter, coldAfter));
  }

  /// A stay is promised only under an unchanged policy and clock.
  void endStays() {
    stays.clear();
  }

  void ownerRemoved(String owner) {
    byOwner.remove(owner);
  }

  void backUp() {
    backup = Map.copyOf(byOwner);
  }

  void restore() {
    endStays();
    byOwner.clear();
    byOwner.putAll(backup);
  }

  /// Returns the tier in which a request ends when nobody reads it, or an empty string.
  String idleTier(Clients.Accepted request) {
    Policy policy = byOwner.get(request.owner());
    return policy == null ? "" : policy.idleTier();
  }

  /// Reads a root three times at the cost of the owner of its first request.
  void read(Block root) {
    world.clients.requests(root).findFirst().ifPresent(this::read);
  }

  private void read(Clients.Accepted request) {
    Instant now = world.servers.clock.instant();
    TierLabel before = label(request);
    int owner = request.id().owner();
    EgressBatch.Reads reads =
        new EgressBatch.Reads(
            request.root().cid().toString(), 3, now.toEpochMilli(), Map.of(owner, 3L));
    EgressBatch batch = new EgressBatch("tiers", ++batches, List.of(), List.of(reads));
    boolean changing =
        world.servers.call(
            services -> {
              boolean relabelling = services.classes().isChanging(owner);
              new EgressRecorder(services).accept(batch);
              return relabelling;
            });
    Policy policy = byOwner.get(request.owner());
    TierLabel after = label(request);
    if (!changing && policy != null && after != null && !after.equals(before)) {
      after = awaitTier(request, policy.tier);
    }
    if (!changing
        && policy != null
        && before != null
        && after != null
        && !before.tier().word().equals(policy.tier)) {
      if (!after.tier().word().equals(policy.tier)) {
        throw new Violation("promotion", request.root() + " was read repeatedly, but is " + after);
      }
      stays.put(request.id(), now.plusSeconds(policy.firstPeriod()));
    }
  }

  /// Returns the label once it has a tier, or after a timeout. A promotion that conflicts with a
  /// concurrent demotion follows in the next review.
  private @Nullable TierLabel awaitTier(Clients.Accepted request, String tier) {
    TierLabel label = label(request);
    for (int seconds = 0;
        seconds < REVIEW_SECONDS && label != null && !label.tier().word().equals(tier);
        seconds++) {
      world.scheduler.sleep(Scheduler.SECOND);
      label = label(request);
    }
    return label;
  }

  /// Returns null if the request has no tier or has failed.
  private @Nullable TierLabel label(Clients.Accepted request) {
    PinRequest stored = world.servers.store.request(request.id());
    return stored == null || stored.status() == PinStatus.FAILED
        ? null
        : PlacementNotes.tier(stored.spec());
  }

  void checkStays() {
    if (stays.isEmpty()) {
      return;
    }
    for (Clients.Accepted request : world.clients.requests()) {
      TierLabel label = label(request);
      if (label != null
          && world.servers.clock.instant().isBefore(stays.getOrDefault(request.id(), Instant.MIN))
          && !label.tier().word().equals(byOwner.get(request.owner()).tier)) {
        // An exception would end as an internal error of the server that is committing.
        world.scheduler.fail(
            new Violation("stay", request.root() + " was demoted within its minimum stay"));
      }
    }
  }

  /// Checks that each request has reached the tier of idle content, at which it is billed.
  void checkIdle() {
    for (Clients.Accepted request : world.clients.requests()) {
      TierLabel label = label(request);
      if (label != null && !label.tier().word().equals(idleTier(request))) {
        throw new Violation("tier", request.root() + " is idle, but " + label);
      }
    }
  }
}
