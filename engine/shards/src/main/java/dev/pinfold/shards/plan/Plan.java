package dev.pinfold.shards.plan;

import dev.pinfold.shards.map.Event;
import java.util.List;

/// What can be begun now. When that is done, another plan may have more.
///
/// @param stuck what should be done and cannot, in words
public record Plan(List<Step> steps, List<String> stuck) {
  /// Why a step is taken.
  public enum Reason {
    /// A copy is lost or missing, or a step cannot be finished.
    REPAIR,
    DRAIN,
    /// A copy shares a zone with another, or is outside its region.
    SPREAD,
    SIZE,
    HEAT,
    BALANCE,
    MERGE,
    /// The operator has asked for it.
    ORDER
  }

  /// A step.
  ///
  /// @param text what it does, in words
  /// @param bytes that are sent for it
  public record Step(Reason reason, int shard, String text, long bytes, Event event) {}
}
