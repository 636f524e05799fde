package dev.pinfold.volumes.watch.heal;

import java.time.Instant;

/// A record of a repair that was attempted, planned or recommended.
///
/// @param at the time
/// @param subject the pool or dataset
/// @param what the action
/// @param outcome the result
/// @param detail further information
public record RepairRecord(
    Instant at, String subject, String what, Outcome outcome, String detail) {

  /// What became of it.
  public enum Outcome {
    /// It helped.
    DONE,
    /// It was tried, and failed.
    FAILED,
    /// It was not tried, as something speaks against it.
    REFUSED,
    /// It would be done.
    PLANNED,
    /// A person has to.
    ADVISED
  }
}
