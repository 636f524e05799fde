package dev.pinfold.cli.client.pins;

import dev.pinfold.cli.client.PinPaths;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Mixin that filters pins by tag and priority.
final class LabelOptions {

  @Option(
      names = "--tag",
      paramLabel = "TAG",
      description = "Show only pins with this tag. If repeated, pins must have all the tags.")
  List<String> tags = List.of();

  @Option(
      names = "--priority",
      paramLabel = "PRIORITY,...",
      description = "Show only pins with these priorities: critical, high, normal, low.")
  @Nullable String priority;

  boolean areGiven() {
    return !tags.isEmpty() || priority != null;
  }

  /// Builds a query string from these filters and one additional parameter.
  String query(String name, String value) {
    Map<String, @Nullable Object> parameters = parameters();
    parameters.put(name, value);
    return PinPaths.query(parameters);
  }

  /// Returns these filters as query parameters, to which more can be added.
  Map<String, @Nullable Object> parameters() {
    Map<String, @Nullable Object> parameters = new LinkedHashMap<>();
    parameters.put("tag", tags);
    parameters.put("priority", priority);
    return parameters;
  }
}
