package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.ListOptions;
import dev.pinfold.cli.client.PinPaths;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Watching;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold pin status`.
@Command(
    name = "status",
    description = "Shows pin status per peer.",
    footer = {
      "",
      "Examples:",
      "  pinfold pin status CID",
      "  pinfold pin status --filter error,queued --watch",
      "  pinfold pin status --tag backup",
      "Statuses: pinned, pinning, pin_queued, pin_error, unpinning, unpin_queued,"
          + " unpin_error, remote. The filters \"error\" and \"queued\" match both the pin and the"
          + " unpin status. Filtering by a pending or failed status is fast because it uses an"
          + " index.",
      "With an owner's token, it shows the status of that owner's requests: queued, pinning,"
          + " pinned or failed."
    })
public class PinStatusCommand extends ClientCommand {

  @Option(
      names = "--filter",
      paramLabel = "STATUS,...",
      defaultValue = "",
      description = "Without CIDs, show only pins that have one of these statuses on some peer.")
  String filter = "";

  @Mixin LabelOptions labels = new LabelOptions();
  @Mixin ListOptions list = new ListOptions();
  @Mixin Watching watching = new Watching();

  @Parameters(paramLabel = "CID", arity = "0..*", description = "Show only these CIDs.")
  List<String> cids = List.of();

  @Override
  protected final ExitCode run() throws InterruptedException {
    if (!cids.isEmpty() && labels.areGiven()) {
      throw common.usage("CIDs cannot be combined with --tag or --priority");
    }
    long max = list.max(common);
    OwnerRequests own = OwnerRequests.connect(server);
    if (own != null) {
      return watching.run(common, () -> print(own, max));
    }
    ApiClient cluster = server.cluster();
    List<String> some = PinArguments.cids(cids, server);
    return watching.run(common, () -> print(cluster, some, max));
  }

  private void print(OwnerRequests own, long max) {
    PinPrinter printer = new PinPrinter(common.output());
    if (cids.isEmpty()) {
      Map<String, @Nullable Object> query = labels.parameters();
      // Accept the names of the IPFS Cluster API for the statuses that a request can have.
      String statuses = filter.replace("pin_", "").replace("error", "failed");
      query.put("status", statuses.isEmpty() ? null : statuses);
      own.list(query).limit(max).forEach(printer::request);
    }
    for (String cid : cids.stream().limit(max).toList()) {
      List<JsonNode> requests = own.find(cid);
      if (requests.isEmpty()) {
        printer.unpinned(cid);
      }
      requests.forEach(printer::request);
    }
  }

  private void print(ApiClient cluster, List<String> some, long max) {
    Consumer<JsonNode> printer = printer();
    if (some.isEmpty()) {
      cluster.lines("GET", "/pins" + labels.query("filter", filter), max, printer);
      return;
    }
    String path = "/pins?cids=" + ApiClient.encode(String.join(",", some));
    cluster.lines("GET", path, max, info -> printer.accept(known(info, cluster)));
  }

  /// Returns the printer for each pin's status.
  protected Consumer<JsonNode> printer() {
    return new PinPrinter(common.output())::info;
  }

  /// Falls back to the other CID version (v0 or v1) if this one was never requested.
  private static JsonNode known(JsonNode info, ApiClient cluster) {
    String other =
        PinPrinter.isUnknown(info) ? CidText.otherVersion(info.path("cid").asText()) : null;
    JsonNode found = other == null ? null : cluster.ask("GET", PinPaths.of(other), null);
    return found == null || PinPrinter.isUnknown(found) ? info : found;
  }
}
