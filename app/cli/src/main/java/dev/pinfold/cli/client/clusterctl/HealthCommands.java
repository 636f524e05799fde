package dev.pinfold.cli.client.clusterctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.JsonTable;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.OutputFile;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.cli.command.Subcommands;
import dev.pinfold.cli.command.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold health`: the peer health commands of ipfs-cluster-ctl.
final class HealthCommands {

  static final String NAME = "health";

  private HealthCommands() {}

  static CommandLine commandLine(List<String> arguments) {
    return CommandGroup.commandLine(
        NAME,
        new Subcommands()
            .with("graph", Graph::new)
            .with("metrics", Metrics::new)
            .with("alerts", Alerts::new),
        arguments,
        "Shows peer connectivity, metrics and alerts.",
        "",
        "Example:",
        "  pinfold health alerts",
        "This group follows ipfs-cluster-ctl. \"pinfold peer ls\" gives an overview of all"
            + " peers, and \"pinfold wait\" waits until a server is ready.");
  }

  /// `pinfold health graph`.
  @Command(
      name = "graph",
      description = "Prints the peer connection graph in Graphviz dot format.",
      footer = {"", "Example:", "  pinfold health graph | dot -Tsvg > cluster.svg"})
  static final class Graph extends ClientCommand {

    @Option(
        names = {"-f", "--file"},
        paramLabel = "FILE",
        description = "The output file (default: standard output).")
    @Nullable Path file;

    /// Accepted and ignored, because the server knows only the cluster's own IPFS peers.
    @Option(names = "--all-ipfs-peers", hidden = true)
    boolean all;

    @Override
    protected ExitCode run() throws IOException {
      JsonNode graph = server.cluster().ask("GET", "/health/graph", null);
      Output output = common.output();
      List<String> lines =
          graph == null ? List.of() : output.isJson() ? List.of(Json.text(graph)) : dot(graph);
      Path target = file;
      if (target == null) {
        lines.forEach(output::line);
      } else {
        try (OutputFile out = OutputFile.replacing(target)) {
          for (String line : lines) {
            out.line(line);
          }
          out.commit();
        }
      }
      return ExitCode.DONE;
    }

    /// Renders the graph. Peer names are untrusted; JSON quoting is also valid in dot.
    static List<String> dot(JsonNode graph) {
      List<String> lines = new ArrayList<>(List.of("digraph cluster {"));
      graph
          .path("id_to_peername")
          .properties()
          .forEach(peer ->
              lines.add("  " + Json.text(peer.getKey()) + " [label=" + peer.getValue() + "];"));
      for (String links : new String[] {"cluster_links", "ipfs_links"}) {
        graph
            .path(links)
            .properties()
            .forEach(from ->
                from.getValue()
                    .forEach(to -> lines.add("  " + Json.text(from.getKey()) + " -> " + to + ";")));
      }
      lines.add("}");
      return lines;
    }
  }

  /// `pinfold health metrics`.
  @Command(
      name = "metrics",
      description = "Shows the latest value of a metric per peer, or lists the metric names.",
      footer = {"", "Examples:", "  pinfold health metrics", "  pinfold health metrics freespace"})
  static final class Metrics extends ClientCommand {

    @Parameters(
        paramLabel = "NAME",
        arity = "0..1",
        description = "The metric, such as ping or freespace.")
    @Nullable String name;

    @Override
    protected ExitCode run() {
      String path = "/monitor/metrics" + (name == null ? "" : "/" + ApiClient.segment(name));
      JsonNode found = server.cluster().ask("GET", path, null);
      Output output = common.output();
      if (found == null) {
        return ExitCode.DONE;
      }
      if (output.isJson()) {
        output.json(found);
      } else if (name == null) {
        found.forEach(metric -> output.line(metric.asText()));
      } else {
        metrics(found, output);
      }
      return ExitCode.DONE;
    }

    private static void metrics(JsonNode found, Output output) {
      try (Table table =
          output.table(Column.whole("PEER"), Column.whole("VALUE"), Column.whole("EXPIRES"))) {
        for (JsonNode metric : found) {
          boolean isSize = metric.path("name").asText().equals("freespace");
          table.row(
              metric,
              metric.path("peer").asText(),
              isSize ? SizeText.of(metric.path("weight").asLong()) : metric.path("value").asText(),
              output.time(Instant.ofEpochSecond(0, metric.path("expire").asLong()).toString()));
        }
      }
    }
  }

  /// `pinfold health alerts`.
  @Command(
      name = "alerts",
      description = "Lists peers that have stopped sending heartbeats.",
      footer = {"", "Example:", "  pinfold health alerts"})
  static final class Alerts extends ClientCommand {

    @Override
    protected ExitCode run() {
      JsonNode found = server.cluster().ask("GET", "/health/alerts", null);
      Output output = common.output();
      if (found == null || output.isJson()) {
        output.line(Json.text(found));
        return ExitCode.DONE;
      }
      new JsonTable(output)
          .add(Column.whole("PEER"), "peer")
          .add(Column.whole("METRIC"), "name")
          .add(Column.whole("SINCE"), alert -> output.time(alert.path("triggered_at").asText()))
          .print(found);
      return ExitCode.DONE;
    }
  }
}
