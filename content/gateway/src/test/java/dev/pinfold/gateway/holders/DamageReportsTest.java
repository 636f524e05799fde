package dev.pinfold.gateway.holders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.Sha256;
import dev.pinfold.base.SteadyClock;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.hosts.ReadFailure;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DamageReportsTest {
  private static final Cid BLOCK = cid(-1);
  private static final ReadFailure CHECK = new ReadFailure("a", cid(0).toString());
  private static final ReadFailure SCRUB = new ReadFailure("a", null);

  private Instant now = Instant.EPOCH;
  private boolean hasLeader = true;
  private final List<ReadFailure> sent = new ArrayList<>();
  private final DamageReports reports = new DamageReports(this::deliver, new TestClock());

  private final class TestClock implements InstantSource, SteadyClock.Monotonic {
    @Override
    public Instant instant() {
      return now;
    }

    @Override
    public long nanoTime() {
      return Duration.between(Instant.EPOCH, now).toNanos();
    }
  }

  private void deliver(ReadFailure failure) {
    if (!hasLeader) {
      throw new IllegalStateException("no leader");
    }
    sent.add(failure);
  }

  private static Cid cid(int number) {
    return Cid.v1(Cid.RAW, Multihash.of(Multihash.SHA2_256, Sha256.of("block " + number)));
  }

  private static List<Pin> pins(int number, PlacementStatus status, long epoch) {
    Instant time = Instant.EPOCH;
    return List.of(
        Pin.bare(cid(number), PinSpec.DEFAULT, time)
            .with(Map.of("a", Placement.assigned(status, epoch, time)), PinStatus.PINNED, time, 1));
  }

  private void read(String peer, List<Pin> pins) {
    reports.add(peer, pins, BLOCK);
    reports.send();
  }

  @Test
  void replicaIsReportedOncePerPeriodAndAgainAfterARepair() {
    for (int i = 0; i < 1_000; i++) {
      read("a", pins(0, PlacementStatus.PINNED, 1));
    }
    read("a", pins(0, PlacementStatus.QUEUED, 2));
    assertEquals(List.of(CHECK), sent);

    read("a", pins(0, PlacementStatus.PINNED, 2));
    assertEquals(List.of(CHECK, CHECK), sent);

    now = now.plus(DamageReports.PERIOD);
    read("a", pins(0, PlacementStatus.PINNED, 2));
    assertEquals(List.of(CHECK, CHECK, CHECK), sent);
  }

  @Test
  void blockOutsideThePeersPlacementsRequestsOneScrub() {
    read("a", List.of());
    read("a", List.of());
    read("b", pins(0, PlacementStatus.PINNED, 1));

    assertEquals(List.of(SCRUB, new ReadFailure("b", null)), sent);
  }

  @Test
  void oneScrubReplacesTheChecksBeyondTheLimit() {
    for (int i = 0; i < 10 * DamageReports.REPLICAS_MAX; i++) {
      read("a", pins(i, PlacementStatus.PINNED, 1));
    }

    assertEquals(DamageReports.REPLICAS_MAX + 1, sent.size());
    assertEquals(SCRUB, sent.getLast());
  }

  @Test
  void reportsWaitForALeaderWithinTheLimit() {
    hasLeader = false;
    for (int i = 0; i < 10 * DamageReports.REPLICAS_MAX; i++) {
      reports.add("a", pins(i, PlacementStatus.PINNED, 1), BLOCK);
      now = now.plus(DamageReports.PERIOD);
    }
    assertThrows(IllegalStateException.class, reports::send);

    hasLeader = true;
    reports.send();
    reports.send();
    assertEquals(DamageReports.REPLICAS_MAX + 1, sent.size());
    assertEquals(CHECK, sent.getFirst());
  }
}
