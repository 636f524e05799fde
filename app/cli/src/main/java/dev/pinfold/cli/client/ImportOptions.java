package dev.pinfold.cli.client;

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

/// What becomes of the lines of an import or a load: a mixin.
final class ImportOptions {

  @Option(
      names = "--owner",
      paramLabel = "OWNER",
      description = "Whose the pins become (default: the cluster API's).")
  @Nullable String owner;

  @Option(
      names = "--rmin",
      paramLabel = "N",
      description = "Replication at least, in the stead of what the file says.")
  @Nullable Integer replicationMin;

  @Option(
      names = "--rmax",
      paramLabel = "N",
      description = "Replication at most, in the stead of what the file says.")
  @Nullable Integer replicationMax;

  @Option(
      names = "--allocs",
      paramLabel = "PEER,...",
      description = "The peers of all pins, in the stead of what the file says.")
  @Nullable String allocations;

  @Option(
      names = "--name-from",
      paramLabel = "COLUMN",
      description = "Of a table: the column of the names, by its heading or number.")
  @Nullable String nameFrom;

  @Option(
      names = "--refused",
      paramLabel = "FILE",
      description = "Write what was refused, and why, to this file as lines of JSON.")
  @Nullable Path refusedFile;

  /// As parameters of `POST /v1/import`.
  Map<String, @Nullable Object> parameters() {
    Map<String, @Nullable Object> parameters = new LinkedHashMap<>();
    parameters.put("owner", owner);
    parameters.put("replication-min", replicationMin);
    parameters.put("replication-max", replicationMax);
    parameters.put("allocations", allocations);
    parameters.put("name-from", nameFrom);
    return parameters;
  }

  /// As a server makes them of those.
  ClusterLine.Overrides overrides() {
    return new ClusterLine.Overrides(
        Objects.requireNonNullElse(replicationMin, 0),
        Objects.requireNonNullElse(replicationMax, 0),
        allocations == null || allocations.isEmpty()
            ? List.of()
            : Arrays.asList(allocations.split(",", -1)));
  }

  /// The file of what is refused; null if none is named.
  @Nullable OutputFile openRefused() {
    return refusedFile == null ? null : OutputFile.open(refusedFile);
  }
}
