package dev.pinfold.volumes.watch.tune;

import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.Property;
import dev.pinfold.volumes.watch.rules.Metric;
import dev.pinfold.volumes.watch.rules.TuningRule;
import java.util.Map;
import java.util.TreeMap;

/// A proposed change to one property.
///
/// @param rule the rule that proposes it
/// @param from the current value and its source
/// @param to the proposed value
/// @param evidence the metrics that the rule evaluated
public record Proposal(
    TuningRule rule, DatasetName dataset, Property from, String to, Map<Metric, Double> evidence) {

  public Proposal {
    evidence = new TreeMap<>(evidence);
  }
}
