package dev.pinfold.volumes.watch.alert;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/// The channels to notify, in turn, while an alert is not acknowledged.
///
/// @param steps the steps, earliest first
public record Escalation(List<Step> steps) {

  /// One escalation step.
  ///
  /// @param after the delay after the first notification
  /// @param channel the channel name
  public record Step(Duration after, String channel) {}

  public Escalation {
    steps = steps.stream().sorted(Comparator.comparing(Step::after)).toList();
  }

  /// The channels that hear of a rule first.
  List<String> first(AlertRule rule) {
    return rule.channels().isEmpty()
        ? steps.stream().filter(step -> step.after().isZero()).map(Step::channel).toList()
        : rule.channels();
  }

  /// Returns the delayed steps.
  List<Step> later() {
    return steps.stream().filter(step -> !step.after().isZero()).toList();
  }
}
