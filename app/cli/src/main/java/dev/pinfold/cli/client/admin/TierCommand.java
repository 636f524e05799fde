package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.JsonTable;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.cli.command.Subcommands;
import dev.pinfold.cli.command.Table;
import dev.pinfold.http.exchange.IpfsLink;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `pinfold tier`.
public final class TierCommand {

  public static final String NAME = "tier";

  private TierCommand() {}

  /// Builds the group from the arguments after its name.
  public static CommandLine commandLine(List<String> arguments) {
    return CommandGroup.commandLine(
        NAME,
        new Subcommands().with("ls", Ls::new).with("show", Show::new),
        arguments,
        "Shows the hot, warm and cold tiers.",
        "",
        "Example:",
        "  pinfold tier ls");
  }

  /// `pinfold tier ls`.
  @Command(
      name = "ls",
      description = "Lists the tiers with their peers and stored bytes.",
      footer = {"", "Example:", "  pinfold tier ls"})
  static final class Ls extends ClientCommand {

    @Override
    protected ExitCode run() {
      JsonNode response = server.admin().get("/v1/tiers");
      new JsonTable(common.output())
          .add(Column.whole("TIER"), each -> each.path("name").asText("none"))
          .add(Column.number("PEERS"), each -> Integer.toString(each.path("peers").size()))
          .add(Column.number("ELIGIBLE"), "eligible_peers")
          .add(Column.number("STORED"), each -> SizeText.of(each.path("pinned_bytes")))
          .add(Column.number("INCOMING"), each -> SizeText.of(each.path("pending_bytes")))
          .add(Column.number("FREE"), each -> SizeText.of(each.path("free_bytes")))
          .print(response.path("tiers"));
      return ExitCode.DONE;
    }
  }

  /// `pinfold tier show`.
  @Command(
      name = "show",
      description = "Shows a pin's requested tiers and its replicas in each tier.",
      footer = {"", "Example:", "  pinfold tier show CID"})
  static final class Show extends ClientCommand {

    @Parameters(paramLabel = "CID", description = "A pinned CID.")
    String cid = "";

    @Override
    protected ExitCode run() {
      JsonNode pin = server.admin().get("/v1/pins/" + IpfsLink.cid(cid));
      JsonNode replicas = pin.path("tier_replicas");
      try (Table table =
          common
              .output()
              .table(
                  Column.whole("CID"),
                  Column.number("HOT"),
                  Column.number("WARM"),
                  Column.number("COLD"),
                  Column.whole("HEALTH"))) {
        table.row(
            pin,
            cid,
            replicas.path("hot").asText(),
            replicas.path("warm").asText(),
            replicas.path("cold").asText(),
            pin.path("health").asText());
        for (JsonNode request : pin.path("requests")) {
          table.remark(
              "request of "
                  + request.path("owner").asText()
                  + ": "
                  + request.path("tier").asText("no tier")
                  + (request.path("tier_inherited").asBoolean(true) ? "" : " (fixed)"));
        }
      }
      return ExitCode.DONE;
    }
  }
}
