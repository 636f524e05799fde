package dev.pinfold.cli.client.transfer;

import dev.pinfold.cli.command.OutputFile;
import dev.pinfold.http.exchange.ClusterLine;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Mixin with the options shared by `import` and `load`.
final class ImportOptions {

  @Option(
      names = "--owner",
      paramLabel = "OWNER",
      description = "The owner of the imported pins (default: the cluster.owner setting).")
  @Nullable String owner;

  @Option(
      names = "--rmin",
      paramLabel = "N",
      description = "Override the minimum replication factor of all pins.")
  @Nullable Integer replicationMin;

  @Option(
      names = "--rmax",
      paramLabel = "N",
      description = "Override the maximum replication factor of all pins.")
  @Nullable Integer replicationMax;

  @Option(
      names = "--allocs",
      paramLabel = "PEER,...",
      description =
          "Override the allocations of all pins with these peer IDs. An import also accepts complete peer names.")
  @Nullable String allocations;

  @Option(
      names = "--name-from",
      paramLabel = "COLUMN",
      description = "The CSV or TSV column that contains pin names, by heading or number.")
  @Nullable String nameFrom;

  @Option(
      names = "--refused",
      paramLabel = "FILE",
      description = "Write rejected entries and the reasons to FILE as JSON lines.")
  @Nullable Path refusedFile;

  /// Returns the options as query parameters of `POST /v1/import`.
  Map<String, @Nullable Object> parameters() {
    Map<String, @Nullable Object> parameters = new LinkedHashMap<>();
    parameters.put("owner", owner);
    parameters.put("replication-min", replicationMin);
    parameters.put("replication-max", replicationMax);
    parameters.put("allocations", allocations);
    parameters.put("name-from", nameFrom);
    return parameters;
  }

  /// Returns the overrides that a server would derive from [#parameters].
  ClusterLine.Overrides overrides() {
    return new ClusterLine.Overrides(
        Objects.requireNonNullElse(replicationMin, 0),
        Objects.requireNonNullElse(replicationMax, 0),
        allocations == null || allocations.isEmpty()
            ? List.of()
            : Arrays.asList(allocations.split(",", -1)));
  }

  /// Opens the file for rejected entries, or returns null if none was requested.
  @Nullable OutputFile openRefused() {
    return refusedFile == null ? null : OutputFile.open(refusedFile);
  }
}
