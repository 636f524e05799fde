package dev.pinfold.volumes.watch.alert;

import java.time.Instant;

/// Temporarily suppresses notifications. The matching alerts are still tracked.
///
/// @param rules the rules to silence
/// @param subjects the pools, datasets or replicas to silence
/// @param until the expiry time, which is mandatory
public record Silence(Pattern rules, Pattern subjects, Instant until) {

  /// Whether it holds back notices of that alert.
  boolean covers(Alert alert, Instant now) {
    return now.isBefore(until) && rules.matches(alert.rule()) && subjects.matches(alert.subject());
  }
}
