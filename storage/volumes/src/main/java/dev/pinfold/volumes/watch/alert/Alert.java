package dev.pinfold.volumes.watch.alert;

import java.time.Instant;

/// One occurrence of an alert, for one rule and one subject.
///
/// ```
/// (none) ──breach──> PENDING ──lasting──> FIRING ──resolves──> (none), or ENDED
///    ^                  │                            while silenced         │
///    └──── recovers ────┘                   ^──────────── breach ───────────┘
/// ```
///
/// @param rule the rule name
/// @param subject the pool, dataset or replica
/// @param phase the current state
/// @param since when the value crossed the threshold
/// @param value the latest value
/// @param seen when that value was measured
/// @param told when the first notification was sent, or [Instant#MAX]
/// @param level the number of escalation steps notified
/// @param acknowledged whether an operator has acknowledged the alert
public record Alert(
    String rule,
    String subject,
    Phase phase,
    Instant since,
    double value,
    Instant seen,
    Instant told,
    int level,
    boolean acknowledged) {

  /// Where an episode is.
  public enum Phase {
    /// Beyond the bound, but not for long enough.
    PENDING,
    /// The alert is firing, and notifications are sent.
    FIRING,
    /// Over, with the notice of its end held back by a silence.
    ENDED
  }

  /// Whether its first notice was sent.
  public boolean isTold() {
    return !told.equals(Instant.MAX);
  }

  Alert with(Phase next) {
    return new Alert(rule, subject, next, since, value, seen, told, level, acknowledged);
  }

  Alert with(double measured, Instant at) {
    return new Alert(rule, subject, phase, since, measured, at, told, level, acknowledged);
  }

  /// Returns the alert, firing again before its resolution was notified.
  Alert again(Instant at) {
    return new Alert(rule, subject, Phase.PENDING, at, value, seen, told, level, acknowledged);
  }

  Alert toldAt(Instant at, int steps) {
    return new Alert(rule, subject, phase, since, value, seen, at, steps, acknowledged);
  }

  Alert acknowledge() {
    return new Alert(rule, subject, phase, since, value, seen, told, level, true);
  }
}
