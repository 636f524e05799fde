package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.PinPaths;
import dev.pinfold.cli.command.ExitCode;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `pinfold pin rm`.
@Command(
    name = "rm",
    description = "Unpins CIDs or the targets of paths.",
    footer = {"", "Example:", "  pinfold pin rm CID"})
final class PinRemoveCommand extends ClientCommand {

  @Mixin PinWaitOptions waiting = new PinWaitOptions();

  @Parameters(paramLabel = "CID", arity = "1..*", description = "CIDs or paths.")
  List<String> cids = List.of();

  @Override
  protected ExitCode run() throws InterruptedException {
    waiting.start(common, server);
    OwnerRequests own = OwnerRequests.connect(server);
    if (own != null) {
      // An owner cannot see a pin without a request, so there is nothing to wait for.
      PinPrinter printer = new PinPrinter(common.output());
      cids.forEach(cid -> own.require(cid).forEach(found -> printer.removed(own.remove(found))));
      return ExitCode.DONE;
    }
    ApiClient cluster = server.cluster();
    ExitCode code = ExitCode.DONE;
    for (String cid : cids) {
      JsonNode pin =
          CidText.either(
              PinArguments.cidOrPath(cid, server),
              known -> cluster.ask("DELETE", PinPaths.of(known), null));
      code = waiting.print(cluster, pin, "unpinned", common, code);
    }
    return code;
  }
}
