package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.ListOptions;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Table;
import dev.pinfold.cli.command.Watching;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold pin ls`.
@Command(
    name = "ls",
    description =
        "Lists the pinset. This shows the desired state; \"pinfold pin status\" shows the"
            + " current status.",
    footer = {
      "",
      "Examples:",
      "  pinfold pin ls --limit 20",
      "  pinfold pin ls -o wide",
      "  pinfold pin ls -o name > cids.txt",
      "  pinfold pin ls --tag backup --priority critical,high",
      "  pinfold pin ls --health unavailable",
      "  pinfold pin ls CID --json"
    })
final class PinListCommand extends ClientCommand {

  @Option(
      names = "--filter",
      paramLabel = "TYPE,...",
      defaultValue = "pin",
      description =
          "The pin types to list: pin (default), meta-pin, clusterdag-pin, shard-pin or all.")
  String filter = "";

  @Option(
      names = "--health",
      paramLabel = "HEALTH",
      description =
          "List only pins with this health: healthy, under-replicated, misplaced, unavailable or"
              + " pending. Uses the admin API, and lists all pin types.")
  @Nullable String health;

  @Mixin LabelOptions labels = new LabelOptions();
  @Mixin ListOptions list = new ListOptions();
  @Mixin Watching watching = new Watching();

  @Parameters(paramLabel = "CID", arity = "0..1", description = "Show only this CID.")
  @Nullable String cid;

  @Override
  protected ExitCode run() throws InterruptedException {
    if (cid != null && labels.areGiven()) {
      throw common.usage("a CID cannot be combined with --tag or --priority");
    }
    String wanted = health;
    if (wanted != null) {
      if (cid != null || wanted.isEmpty()) {
        throw common.usage("--health needs a value, and cannot be combined with a CID");
      }
      ApiClient admin = server.admin();
      long limit = list.max(common);
      return watching.run(common, () -> printByHealth(admin, wanted, limit));
    }
    long max = list.max(common);
    OwnerRequests own = OwnerRequests.connect(server);
    if (own != null) {
      if (!List.of("pin", "all").contains(filter)) {
        throw common.usage("--filter is not available with an owner's token");
      }
      PinPrinter printer = new PinPrinter(common.output());
      return watching.run(common, () -> printer.requests(requests(own).limit(max)));
    }
    ApiClient cluster = server.cluster();
    String one = cid == null ? null : PinArguments.cid(cid, server);
    return watching.run(common, () -> print(cluster, one, max));
  }

  private Stream<JsonNode> requests(OwnerRequests own) {
    return cid == null ? own.list(labels.parameters()) : own.require(cid).stream();
  }

  /// Prints the first request of each pin. The server lists the requests of a pin consecutively.
  private void printByHealth(ApiClient admin, String wanted, long max) {
    String path = "/v1/pins" + labels.query("health", wanted) + "&limit=1000";
    try (Table pins =
        common.output().table(Column.whole("CID"), Column.text("NAME", 8), Column.whole("OWNER"))) {
      String previous = "";
      long left = max;
      for (String next = ""; next != null && left > 0; ) {
        String cursor = next.isEmpty() ? "" : "&cursor=" + ApiClient.encode(next);
        JsonNode page = admin.get(path + cursor);
        for (JsonNode request : page.path("pins")) {
          String current = request.path("cid").asText();
          if (!current.equals(previous) && left-- > 0) {
            pins.row(
                request, current, request.path("name").asText(), request.path("owner").asText());
          }
          previous = current;
        }
        next = page.path("next").textValue();
      }
    }
  }

  private void print(ApiClient cluster, @Nullable String one, long max) {
    PinPrinter printer = new PinPrinter(common.output());
    try (Table pins = printer.list()) {
      if (one == null) {
        String path = "/allocations" + labels.query("filter", filter);
        cluster.lines("GET", path, max, pin -> printer.row(pins, pin));
        return;
      }
      JsonNode pin =
          CidText.either(
              one, known -> cluster.ask("GET", "/allocations/" + ApiClient.segment(known), null));
      if (pin != null) {
        printer.row(pins, pin);
      }
    }
  }
}
