package dev.pinfold.pins.testkit.world;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.hosts.HostReport;
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.PeerWork;
import dev.pinfold.pins.service.PinChecks;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Simulates an IPFS daemon and its agent: heartbeats, verification at startup, work and
/// acknowledgements.
final class SimulatedPeer {

  /// Bytes of each content.
  static final long SIZE = 1_000;

  /// Room of a peer that is not full.
  static final long ROOMY = 1_000_000_000;

  static final long UNKNOWN = -1;

  private static final int WORK_MAX = 20;

  final String id;
  private final World world;

  /// What the daemon has, also what nobody wants of it.
  final Set<Cid> data = new HashSet<>();

  /// Time at which a pin was acknowledged and accepted; without those that were unpinned since.
  private final Map<Cid, Integer> acknowledged = new HashMap<>();

  boolean up;

  /// Tick at which it comes back; null for never.
  @Nullable Integer back;

  boolean slow;

  /// The number of pins that will fail.
  int failures;

  long free = ROOMY;

  private int starts;
  private boolean toVerify;
  private long confirmed;

  SimulatedPeer(String id, World world) {
    this.id = id;
    this.world = world;
  }

  void start() {
    up = true;
    back = null;
    starts++;
    toVerify = true;
  }

  void loseData() {
    data.clear();
    acknowledged.clear();
  }

  /// The server wants a copy gone. If it takes that back, it cannot know whether the copy is still
  /// there, and has to ask for it again.
  void unassigned(Cid cid) {
    acknowledged.remove(cid);
  }

  boolean hasRoom() {
    return free != 0;
  }

  /// What an agent does in a while.
  void live() {
    PeerWork work = world.server().work();
    Instant now = world.clock.instant();
    Peer told = new Peer(id, id, id, List.of(), "", free, 0, Map.of(), "1", now, now);
    work.heartbeat(told, report(now));
    world.judge.observe(Cause.PEERS);
    if (toVerify || confirmed != work.confirmationId(id)) {
      toVerify = false;
      confirmed = work.confirmationId(id);
      verify(work);
      work.heartbeat(told, report(now));
    }
    PinChecks.Pending checks = work.takeChecks(id);
    if (checks != null) {
      work.verify(
          checks.cids().keySet().stream()
              .map(cid -> new Command.Verify(cid, id, data.contains(cid)))
              .toList());
      world.judge.observe(Cause.PEERS);
    }
    try {
      List<Pin> items = work.work(id, slow ? 1 : WORK_MAX, java.time.Duration.ZERO);
      world.judge.observe(Cause.PEERS);
      for (Pin pin : items) {
        Placement placement = Objects.requireNonNull(pin.placements().get(id));
        boolean wanted = placement.status().intent() == PinIntent.HELD;
        Observation observation = wanted ? pin(pin.cid()) : unpin(pin.cid());
        tell(work, pin, placement.epoch(), observation);
      }
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private HostReport report(Instant now) {
    return new HostReport(
        "start " + starts,
        "",
        true,
        new HostReport.Progress(0, confirmed, now.toEpochMilli()),
        world.guardsDisks() ? new PeerSpace.Disk(ROOMY, 0, true, 0) : null,
        null);
  }

  private Observation pin(Cid cid) {
    if (data.contains(cid)) {
      Integer before = acknowledged.get(cid);
      world.judge.check(
          Rule.NOT_FETCHED_AGAIN,
          before == null || world.lastWish(cid) >= before,
          () -> id + " has " + world.name(cid) + " pinned and is told to pin it");
      return Observation.PINNED;
    }
    if (failures > 0) {
      failures--;
      return Observation.FAILED;
    }
    if (free == 0 || !world.canBeFetched(cid, this)) {
      return Observation.FAILED;
    }
    data.add(cid);
    return Observation.PINNED;
  }

  private Observation unpin(Cid cid) {
    data.remove(cid);
    acknowledged.remove(cid);
    return Observation.UNPINNED;
  }

  private void tell(PeerWork work, Pin pin, long epoch, Observation observation) {
    // The server recognizes a full disk by the error, as the agent protocol specifies.
    String cause = hasRoom() ? "it did not work" : "not enough disk space: the disk is full";
    String error = observation == Observation.FAILED ? cause : "";
    world.story(() -> id + " tells of " + world.name(pin.cid()) + ": " + observation);
    work.acknowledge(
        List.of(new Command.Acknowledge(pin.cid(), id, epoch, observation, error, SIZE)));
    if (observation == Observation.PINNED) {
      acknowledged.put(pin.cid(), world.tick());
    }
    world.judge.observe(Cause.WORK);
  }

  /// Compares what the daemon has with what it should have.
  private void verify(PeerWork work) {
    List<Command.Verify> found = new ArrayList<>();
    Set<Cid> extra = new HashSet<>(data);
    for (Pin pin : work.placements(id, null, 1_000).pins()) {
      PlacementStatus status = Objects.requireNonNull(pin.placements().get(id)).status();
      boolean has = data.contains(pin.cid());
      switch (status) {
        case PINNED -> {
          extra.remove(pin.cid());
          if (!has) {
            found.add(new Command.Verify(pin.cid(), id, false));
          }
        }
        case QUEUED, FAILED -> {}
        case PINNING, UNPIN_QUEUED, UNPINNING, UNPIN_FAILED -> extra.remove(pin.cid());
      }
    }
    extra.stream()
        .sorted((a, b) -> a.toString().compareTo(b.toString()))
        .forEach(cid -> found.add(new Command.Verify(cid, id, true)));
    if (!found.isEmpty()) {
      world.story(() -> id + " verifies, and finds " + found.size() + " differences");
      work.verify(found);
      world.judge.observe(Cause.PEERS);
    }
  }
}
