package dev.pinfold.pins.reconcile;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The stored progress of a sweep.
///
/// @param run changes when the sweep is restarted
/// @param cids the pins of a [listed][SweepId#isListed] sweep, separated by spaces
/// @param position see [dev.pinfold.pins.background.Walk#position]
/// @param level the [Urgency] up to which this pass waits for each pin; 0 before the first pass
/// @param postponed the most urgent level that needs another pass, or 0
/// @param parked whether all remaining pins have an obstacle
/// @param pass the findings of this pass about the pins that are not in the [PinQueue]
/// @param result the findings when the sweep was last parked
record SweepRecord(
    String run,
    String cids,
    String position,
    int level,
    int postponed,
    boolean parked,
    @Nullable Pass pass,
    @Nullable Pass result) {

  /// The findings of one pass over the sweep's pins.
  ///
  /// @param fleet the [FleetState#fingerprint] for which they hold
  /// @param keepers for a drain, the [FleetState#keepers] at the start
  /// @param held with `leaving`, the [Exposure] of a drain at the end, or a lower one since
  /// @param blocked by the [word][Obstacle.Reason#word] of their reason
  record Pass(
      int fleet,
      int keepers,
      long held,
      long leaving,
      long visited,
      Instant ended,
      @JsonAnyGetter @JsonAnySetter Map<String, Blocked> blocked) {

    Exposure exposure() {
      return new Exposure(held, leaving);
    }

    Pass with(Exposure exposure) {
      return new Pass(fleet, keepers, exposure.held(), exposure.leaving(), visited, ended, blocked);
    }

    boolean has(Obstacle.Reason reason) {
      return blocked.containsKey(reason.word());
    }
  }

  /// The pins that have one kind of obstacle.
  record Blocked(long pins, String example) {

    static void add(Map<String, Blocked> sums, Obstacle obstacle) {
      sums.merge(
          obstacle.reason().word(),
          new Blocked(obstacle.pins(), obstacle.example()),
          (old, more) -> new Blocked(old.pins + more.pins, old.example));
    }

    static List<Obstacle> list(Map<String, Blocked> sums) {
      List<Obstacle> obstacles = new ArrayList<>();
      for (Obstacle.Reason reason : Obstacle.Reason.values()) {
        Blocked sum = sums.get(reason.word());
        if (sum != null) {
          obstacles.add(new Obstacle(reason, sum.pins, sum.example));
        }
      }
      return obstacles;
    }
  }

  static SweepRecord start(String cids) {
    return new SweepRecord(UUID.randomUUID().toString(), cids, "", 0, 0, false, null, null);
  }

  SweepRecord withResult(Pass next) {
    return new SweepRecord(run, cids, position, level, postponed, parked, pass, next);
  }

  /// Returns the obstacles of the last complete pass, or else those found so far.
  List<Obstacle> obstacles() {
    Pass known = result == null ? pass : result;
    return known == null ? List.of() : Blocked.list(known.blocked());
  }
}
