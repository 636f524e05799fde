package dev.pinfold.model;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The assignment of a pin to one IPFS peer, and its state there.
///
/// @param epoch identifies this assignment; reports for an earlier epoch are rejected
/// @param attempts the number of failed attempts since the assignment
/// @param error the reason for the last failure, or while `PINNING` what the peer is waiting for;
///     may be empty
/// @param assigned when the pin was assigned to the peer
/// @param observed when `status` last changed, or when the replica was checked before an unpin
/// elsewhere
/// @param due the earliest time of the next attempt; null if the work is complete, or if the peer
///     has used up its attempts and waits for a recover, or is outside the pin's storage classes
/// @param evidence the methods that return another state reset it
public record Placement(
    PlacementStatus status,
    long epoch,
    int attempts,
    String error,
    Instant assigned,
    Instant observed,
    @Nullable Instant due,
    Evidence evidence) {

  /// How far a time may be ahead of the clock that reads it: servers that share a store have clocks
  /// of their own.
  public static final Duration AHEAD_MAX = Duration.ofSeconds(10);

  public Placement {
    // Exports omit the field.
    evidence = Objects.requireNonNullElse(evidence, Evidence.NONE);
  }

  /// A placement without evidence.
  public Placement(
      PlacementStatus status,
      long epoch,
      int attempts,
      String error,
      Instant assigned,
      Instant observed,
      @Nullable Instant due) {
    this(status, epoch, attempts, error, assigned, observed, due, Evidence.NONE);
  }

  /// Returns this placement with other evidence.
  public Placement with(Evidence next) {
    return new Placement(status, epoch, attempts, error, assigned, observed, due, next);
  }

  /// A new assignment.
  public static Placement assigned(PlacementStatus status, long epoch, Instant now) {
    return new Placement(status, epoch, 0, "", now, now, status.isSettled() ? null : now);
  }

  /// Returns this assignment with a newly reported status.
  public Placement observed(PlacementStatus next, Instant now, @Nullable Instant nextDue) {
    return new Placement(next, epoch, attempts, "", assigned, now, nextDue);
  }

  /// Returns this assignment in progress.
  ///
  /// @param waiting what the peer is waiting for; empty if it has not said
  public Placement pinning(String waiting, Instant now) {
    return new Placement(PlacementStatus.PINNING, epoch, attempts, waiting, assigned, now, now);
  }

  /// Explains why the content is not pinned on this peer yet: the progress of the current attempt,
  /// or the last failure and the time of the next attempt. Empty if the peer is not to pin it, or
  /// has done so.
  public String waitReason() {
    return switch (status) {
      case QUEUED -> due == null ? error : "queued for the peer's agent";
      case PINNING -> error.isEmpty() ? "in progress" : error;
      case FAILED ->
          error
              + (due == null
                  ? "; no further retry after " + attempts + " attempts"
                  : "; next retry at " + due.truncatedTo(ChronoUnit.SECONDS));
      case PINNED, UNPIN_QUEUED, UNPINNING, UNPIN_FAILED -> "";
    };
  }

  /// Whether it waits for a time that only a clock which was ahead has given it.
  public boolean isAhead(Instant now) {
    return due != null && observed.isAfter(now.plus(AHEAD_MAX));
  }

  /// The same assignment, due now.
  public Placement dueNow(Instant now) {
    Instant then = assigned.isAfter(now) ? now : assigned;
    return new Placement(status, epoch, attempts, error, then, now, now);
  }

  /// The same assignment after a failure.
  public Placement failed(
      PlacementStatus next, String why, Instant now, @Nullable Instant nextDue) {
    return new Placement(next, epoch, attempts + 1, why, assigned, now, nextDue);
  }
}
