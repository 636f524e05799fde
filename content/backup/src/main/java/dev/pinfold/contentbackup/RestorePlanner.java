package dev.pinfold.contentbackup;

import dev.pinfold.base.Interval;
import dev.pinfold.base.access.Actor;
import dev.pinfold.contentbackup.archive.ContentArchive;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.background.Walk;
import dev.pinfold.pins.health.PinHealth;
import dev.pinfold.pins.hosts.PeerMode;
import dev.pinfold.pins.rules.NoSpace;
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.rules.PlacementRules;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Services;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Gives a live peer work for each backed-up pin that has no live replica and that no peer would
/// fetch otherwise. It reads one page of the unavailable or pending pins of its range per second.
///
/// Not thread-safe.
final class RestorePlanner {

  /// A restart of a host should not start a restore of all its pins.
  private static final Duration OUTAGE_MIN = Duration.ofMinutes(1);

  private static final Duration RETRY = Duration.ofMinutes(5);

  /// A pass starts no further restores once it has seen this many unfinished ones.
  private static final int IN_FLIGHT_MAX = 5_000;

  private final Services services;
  private final KeyRange range;
  private final ContentArchive archive;
  private final RestoreSource source;
  private final Walk<Cid> unavailable;
  private final Walk<Cid> pending;
  private final Interval pages;
  private final Interval passes;
  private @Nullable Instant readySince;
  private int inFlight;

  RestorePlanner(Services services, ContentArchive archive, RestoreSource source, KeyRange range) {
    this.range = range;
    this.services = services;
    this.archive = archive;
    this.source = source;
    this.unavailable = walk(PinHealth.UNAVAILABLE);
    this.pending = walk(PinHealth.PENDING);
    this.pages = new Interval(services.clock(), Duration.ofMillis(900));
    this.passes = new Interval(services.clock(), Duration.ofSeconds(5));
  }

  void step() {
    Instant now = services.clock().instant();
    if (!archive.isReady()) {
      readySince = null;
      return;
    }
    Instant ready = readySince == null || readySince.isAfter(now) ? now : readySince;
    readySince = ready;
    if ((unavailable.hasEnded() && pending.hasEnded() ? passes : pages).isDue()) {
      pages.restart();
      passes.restart();
      inFlight = unavailable.hasEnded() ? 0 : inFlight;
      for (Walk<Cid> walk : List.of(unavailable, pending)) {
        if (walk.hasEnded()) {
          walk.restart();
        }
        walk.step(cids -> visit(cids, ready, now));
      }
    }
  }

  private Walk<Cid> walk(PinHealth health) {
    return new Walk<>(
        services.store(), services.health().listing(health, range), Walk.PAGE, services.clock());
  }

  private void visit(List<Cid> cids, Instant ready, Instant now) {
    List<Pin> stranded = new ArrayList<>();
    Map<String, List<Cid>> failed = new TreeMap<>();
    Confirmations peers = services.peers().confirmations();
    for (Pin pin : PinBatches.abridged(services.store(), cids)) {
      if (pin == null
          || pin.isReleased()
          || OverQuota.hasStopped(pin)
          || source.hasLiveHolder(pin)
          || source.copyOf(pin) == null) {
        continue;
      }
      Map<String, Placement> assigned = new TreeMap<>(pin.placements());
      assigned.values().removeIf(each -> each.status().intent() != PinIntent.HELD);
      assigned.values().removeIf(PlacementRules::isSuspended);
      if (assigned.keySet().stream().allMatch(peer -> isGone(peer, now))
          && inFlight < Math.ceilDiv(IN_FLIGHT_MAX, 1 << range.level())) {
        stranded.add(pin);
      }
      assigned.keySet().removeIf(peer -> !peers.isLive(peer));
      assigned.forEach((peer, placement) -> {
        if (needsRetry(placement, ready, now)) {
          failed.computeIfAbsent(peer, _ -> new ArrayList<>()).add(pin.cid());
        }
      });
      if (assigned.values().stream().anyMatch(each -> each.attempts() == 0 && each.due() != null)) {
        inFlight++;
      }
    }
    Actor.SERVER.run(() -> failed.forEach((peer, pins) -> services.pins().recover(pins, peer)));
    if (!stranded.isEmpty()) {
      inFlight += services.work().substitute(stranded);
    }
  }

  private boolean isGone(String id, Instant now) {
    Peer peer = services.peers().find(id);
    if (peer == null) {
      return !services.peers().candidates().isKept(id);
    }
    Instant down = Objects.requireNonNullElse(services.peers().downSince(peer), peer.seen());
    return !services.peers().confirmations().isLive(id)
        && hasElapsed(OUTAGE_MIN, down, now)
        && services.peers().mode(id) != PeerMode.MAINTENANCE;
  }

  /// Returns whether a fetch failed before the backup was available, or has no attempts left.
  private static boolean needsRetry(Placement placement, Instant ready, Instant now) {
    return placement.status() == PlacementStatus.FAILED
        && !NoSpace.hasFailed(placement)
        && (placement.observed().isBefore(ready)
            || (placement.due() == null && hasElapsed(RETRY, placement.observed(), now)));
  }

  private static boolean hasElapsed(Duration time, Instant since, Instant now) {
    return Duration.between(since, now).abs().compareTo(time) >= 0;
  }
}
