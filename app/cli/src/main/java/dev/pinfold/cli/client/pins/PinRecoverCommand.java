package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.PinPaths;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.command.ExitCode;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold pin recover`.
@Command(
    name = "recover",
    description = "Retries failed pins and unpins.",
    footer = {"", "Examples:", "  pinfold pin recover CID", "  pinfold pin recover --all"})
public final class PinRecoverCommand extends ClientCommand {

  @Option(names = "--all", description = "Retry all failed pins.")
  boolean all;

  @Parameters(paramLabel = "CID", arity = "0..*", description = "The CIDs to retry.")
  List<String> cids = List.of();

  @Override
  protected ExitCode run() {
    if (all == !cids.isEmpty()) {
      throw common.usage("specify either CIDs or --all");
    }
    recover(server, cids, new PinPrinter(common.output())::info);
    return ExitCode.DONE;
  }

  /// Retries the given CIDs, or all failed pins if the list is empty.
  public static void recover(ServerOptions server, List<String> cids, Consumer<JsonNode> printer) {
    ApiClient cluster = server.cluster();
    if (cids.isEmpty()) {
      cluster.lines("POST", "/pins/recover", printer);
    }
    for (String cid : PinArguments.cids(cids, server)) {
      cluster.lines("POST", PinPaths.of(cid) + "/recover", printer);
    }
  }
}
