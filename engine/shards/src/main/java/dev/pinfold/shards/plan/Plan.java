package dev.pinfold.shards.plan;

import dev.pinfold.shards.map.Event;
import java.util.List;

/// The rebalancing steps that can start now. A later plan may contain further steps.
///
/// @param stuck descriptions of the steps that are needed but not possible
public record Plan(List<Step> steps, List<String> stuck) {
  /// The reason for a step.
  public enum Reason {
    /// A replica is lost or missing, or an earlier step cannot complete.
    REPAIR,
    DRAIN,
    /// A replica shares a zone with another replica, or is outside its region.
    SPREAD,
    SIZE,
    HEAT,
    BALANCE,
    MERGE,
    /// An operator requested the step, or the home that needs it.
    ORDER
  }

  /// One step of a plan.
  ///
  /// @param text a description for operators
  /// @param bytes the amount of data that the step transfers
  public record Step(Reason reason, int shard, String text, long bytes, Event event) {}
}
