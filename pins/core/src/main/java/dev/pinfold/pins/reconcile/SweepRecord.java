package dev.pinfold.pins.reconcile;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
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

    /// Combines the passes of two ranges. A drain can be safe only if both saw the same replicas on
    /// its peer, because the progress of one range would hide a change in the other.
    private Pass merge(Pass other) {
      Map<String, Blocked> sums = new TreeMap<>(blocked);
      Blocked.list(other.blocked).forEach(obstacle -> Blocked.add(sums, obstacle));
      return new Pass(
          fleet == other.fleet ? fleet : 0,
          keepers == other.keepers && held == other.held ? keepers : 0,
          Math.min(held, other.held),
          Math.min(leaving, other.leaving),
          Math.max(visited, other.visited),
          Collections.min(List.of(ended, other.ended)),
          sums);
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

  static SweepRecord start(String run, String cids) {
    return new SweepRecord(run, cids, "", 0, 0, false, null, null);
  }

  /// Combines the unfinished [parts][SweepParts] of one run. It has a result once all of them do.
  static SweepRecord merge(List<SweepRecord> parts) {
    List<Pass> findings =
        parts.stream().flatMap(part -> Stream.ofNullable(part.findings())).toList();
    Pass sum = findings.stream().reduce(Pass::merge).orElse(null);
    boolean complete = parts.stream().allMatch(part -> part.result != null);
    return new SweepRecord(
        parts.getFirst().run,
        "",
        "",
        parts.stream().mapToInt(SweepRecord::level).min().orElseThrow(),
        0,
        parts.stream().allMatch(SweepRecord::parked),
        complete || sum == null ? null : new Pass(0, 0, 0, 0, 0, Instant.EPOCH, sum.blocked),
        complete ? sum : null);
  }

  private @Nullable Pass findings() {
    return result == null ? pass : result;
  }

  SweepRecord withResult(Pass next) {
    return new SweepRecord(run, cids, position, level, postponed, parked, pass, next);
  }

  /// Returns the obstacles of the last complete pass, or else those found so far.
  List<Obstacle> obstacles() {
    Pass known = findings();
    return known == null ? List.of() : Blocked.list(known.blocked());
  }
}
