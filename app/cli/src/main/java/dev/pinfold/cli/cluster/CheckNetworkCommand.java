package dev.pinfold.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pinfold cluster check-network`.
@Command(
    name = "check-network",
    description = {
      "Measures the latency and bandwidth between the nodes, on each network.",
      "Each bandwidth test sends at most 256 MiB for two seconds."
    },
    footer = {
      "",
      "Examples:",
      "  pinfold cluster check-network",
      "  pinfold cluster check-network --from one --latency-only",
      "Exits with 1 if a node is unreachable or a network.* expectation is not met."
    })
final class CheckNetworkCommand extends ClientCommand {

  @Option(names = "--from", paramLabel = "NODE", description = "Measure only from this node.")
  @Nullable String from;

  @Option(names = "--to", paramLabel = "NODE", description = "Measure only to this node.")
  @Nullable String to;

  @Option(names = "--latency-only", description = "Skip the bandwidth tests.")
  boolean latencyOnly;

  @Override
  protected ExitCode run() {
    ApiClient admin = server.admin();
    List<String> nodes = new ArrayList<>();
    admin.get("/v1/network").path("nodes").fieldNames().forEachRemaining(nodes::add);
    List<String> sources = select(from, nodes);
    List<String> targets = select(to, nodes);
    if (from != null && from.equals(to)) {
      throw common.usage("--from and --to must name different nodes");
    }
    if (nodes.isEmpty()) {
      common.output().note("the server has not joined a cluster, so it knows no nodes");
      return ExitCode.NOT_FOUND;
    }
    List<String> problems = new ArrayList<>();
    try (Table table =
        common
            .output()
            .table(
                Column.whole("FROM"),
                Column.whole("TO"),
                Column.whole("NETWORK"),
                Column.whole("ADDRESS"),
                Column.number("LATENCY"),
                Column.number("BANDWIDTH"),
                Column.whole("RESULT"))) {
      for (String source : sources) {
        for (String target : targets) {
          if (!source.equals(target)) {
            measure(admin, source, target).forEach(one -> print(one, table, problems));
          }
        }
      }
    }
    common.output().flush();
    if (!common.output().isJson()) {
      problems.forEach(common.output()::note);
    }
    return problems.isEmpty() ? ExitCode.DONE : ExitCode.NOT_FOUND;
  }

  private List<String> select(@Nullable String name, List<String> nodes) {
    if (name != null && !nodes.contains(name)) {
      throw common.usage("unknown node " + name + "; the nodes are " + String.join(", ", nodes));
    }
    return name == null ? nodes : List.of(name);
  }

  private JsonNode measure(ApiClient admin, String source, String target) {
    String path =
        "/v1/network/check?from=%s&to=%s&bandwidth=%s"
            .formatted(ApiClient.encode(source), ApiClient.encode(target), !latencyOnly);
    return admin.send("POST", path, null).path("measurements");
  }

  private static void print(JsonNode one, Table table, List<String> problems) {
    String source = one.path("from").asText();
    String target = one.path("to").asText();
    String network = one.path("network").asText();
    table.row(
        one,
        source,
        target,
        network,
        one.path("address").asText(),
        figure(one.path("latency_seconds"), 1e3, "ms"),
        figure(one.path("bits_per_second"), 1e-6, "Mbit/s"),
        one.path("problems").isEmpty() ? "ok" : "failed");
    for (JsonNode problem : one.path("problems")) {
      problems.add(source + " to " + target + ", " + network + " network: " + problem.asText());
    }
  }

  private static String figure(JsonNode value, double factor, String unit) {
    return value.isNumber()
        ? String.format(Locale.ROOT, "%.2f %s", value.asDouble() * factor, unit)
        : "";
  }
}
