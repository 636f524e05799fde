package dev.pinfold.pins.reconcile;

import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Instant;
import java.util.Locale;
import java.util.UUID;

/// The stored settings and progress of the last rebalance.
///
/// @param run changes with each command of the operator
/// @param reason explains the state; may be empty
/// @param bytesPerSecond the rate limit; 0 for none
/// @param movedBytes the size of the moves that have finished
/// @param remainingBytes an estimate, which includes the moves in flight
public record Rebalance(
    String run,
    State state,
    String reason,
    long bytesPerSecond,
    boolean continuous,
    Instant started,
    long movedPins,
    long movedBytes,
    long remainingBytes) {

  static final RecordTable<Rebalance> TABLE =
      RecordTable.of(RecordKind.SERVER, Rebalance.class)
          .withDefault(new Rebalance("", State.IDLE, "", 0, false, Instant.EPOCH, 0, 0, 0));

  /// The states. Their words are stored.
  public enum State {
    IDLE,
    RUNNING,
    PAUSED,
    /// No allowed move helps. A continuous rebalance resumes when one does.
    DONE,
    STOPPED;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  boolean isActive() {
    return state == State.RUNNING || state == State.PAUSED;
  }

  /// Applies a command of the operator.
  Rebalance commanded(State next, long rate, boolean repeat) {
    return new Rebalance(
        UUID.randomUUID().toString(),
        next,
        "",
        rate,
        repeat,
        started,
        movedPins,
        movedBytes,
        next == State.RUNNING ? remainingBytes : 0);
  }

  static Rebalance startedAt(Instant now, long remainingBytes) {
    return new Rebalance("", State.IDLE, "", 0, false, now, 0, 0, remainingBytes);
  }

  Rebalance advanced(State next, String why, long pins, long bytes, long remaining) {
    return new Rebalance(
        run,
        next,
        why,
        bytesPerSecond,
        continuous,
        started,
        movedPins + pins,
        movedBytes + bytes,
        remaining);
  }
}
