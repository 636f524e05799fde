package dev.pinfold.cli.client.pins;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that select the storage class and the tier of new pins.
final class ClassOptions {

  @Option(
      names = "--class",
      paramLabel = "CLASS",
      description = "The storage class (default: the owner's class).")
  @Nullable String storageClass;

  @Option(
      names = "--tier",
      paramLabel = "TIER",
      description = "A fixed tier: hot, warm or cold (default: follow the owner's policy).")
  @Nullable String tier;

  /// Adds both values to a request. An absent option is null.
  void addTo(Map<String, @Nullable Object> request) {
    request.put("class", storageClass);
    request.put("tier", tier);
  }
}
