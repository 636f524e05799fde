package dev.pinfold.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.Table;
import dev.pinfold.cli.command.Watching;
import java.util.concurrent.Callable;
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
      "  pinfold pin ls CID --json"
    })
final class PinListCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin ServerOptions server = new ServerOptions();

  @Option(
      names = "--filter",
      paramLabel = "TYPE,...",
      defaultValue = "pin",
      description =
          "The pin types to list: pin (default), meta-pin, clusterdag-pin, shard-pin or all.")
  String filter = "";

  @Mixin LabelOptions labels = new LabelOptions();
  @Mixin ListOptions list = new ListOptions();
  @Mixin Watching watching = new Watching();

  @Parameters(paramLabel = "CID", arity = "0..1", description = "Show only this CID.")
  @Nullable String cid;

  @Override
  public Integer call() throws InterruptedException {
    if (cid != null && labels.areGiven()) {
      throw common.usage("a CID cannot be combined with --tag or --priority");
    }
    ApiClient cluster = server.cluster();
    String one = cid == null ? null : PinArguments.cid(cid, server);
    long max = list.max(common);
    return watching.run(common, () -> print(cluster, one, max));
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
