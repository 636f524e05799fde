package dev.pinfold.volumes.watch.tune;

import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.Property;
import dev.pinfold.volumes.watch.rules.Metric;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/// An applied change whose effect has yet to be evaluated.
///
/// @param rule the rule name
/// @param property the changed property
/// @param from the previous value and its source
/// @param to the new value
/// @param before the metrics before the change
/// @param at the time of the change
public record Trial(
    String rule,
    DatasetName dataset,
    String property,
    Property from,
    String to,
    Map<Metric, Double> before,
    Instant at) {

  public Trial {
    before = new TreeMap<>(before);
  }

  /// Whether it helped.
  public enum Verdict {
    /// The figure is better.
    HELPED,
    /// It is not: undo it.
    NOT_HELPED,
    /// The figure is not known, before or after: wait, or drive some load.
    NOT_KNOWN
  }
}
