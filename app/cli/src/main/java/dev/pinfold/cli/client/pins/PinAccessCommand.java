package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Table;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `pinfold pin access`.
@Command(
    name = "access",
    description = "Shows the number and last time of a pin's gateway reads.",
    footer = {"", "Example:", "  pinfold pin access CID"})
final class PinAccessCommand extends ClientCommand {

  @Parameters(paramLabel = "CID", arity = "1..*", description = "The pinned CIDs.")
  List<String> cids = List.of();

  @Override
  protected ExitCode run() {
    ApiClient admin = server.admin();
    Output output = common.output();
    try (Table table =
        output.table(
            Column.whole("CID"), Column.number("ACCESS COUNT"), Column.whole("LAST ACCESS"))) {
      for (String cid : PinArguments.cids(cids, server)) {
        JsonNode access = admin.get("/v1/pins/" + ApiClient.segment(cid) + "/access");
        table.row(
            access,
            cid,
            access.path("access_count").asText(),
            access.hasNonNull("last_access")
                ? output.time(access.path("last_access").asText())
                : "never");
      }
    }
    return ExitCode.DONE;
  }
}
