package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Subcommands;
import dev.pinfold.cli.command.Table;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/// `pinfold class`.
public final class ClassCommand {

  public static final String NAME = "class";

  private ClassCommand() {}

  /// Builds the group from the arguments after its name.
  public static CommandLine commandLine(List<String> arguments) {
    return CommandGroup.commandLine(
        NAME,
        new Subcommands().with("ls", Ls::new),
        arguments,
        "Shows the storage classes.",
        "",
        "Example:",
        "  pinfold class ls");
  }

  static String joined(JsonNode texts) {
    return texts.valueStream().map(JsonNode::asText).collect(Collectors.joining(","));
  }

  /// `pinfold class ls`.
  @Command(
      name = "ls",
      description = "Lists the storage classes with their numbers of peers.",
      footer = {"", "Example:", "  pinfold class ls"})
  static final class Ls extends ClientCommand {

    @Override
    protected ExitCode run() {
      JsonNode response = server.admin().get("/v1/classes");
      try (Table table =
          common
              .output()
              .table(
                  Column.whole("NAME"),
                  Column.whole("TAGS"),
                  Column.number("MIN"),
                  Column.number("MAX"),
                  Column.whole("ALLOCATE BY"),
                  Column.number("PEERS"),
                  Column.number("ELIGIBLE"))) {
        for (JsonNode each : response.path("classes")) {
          table.row(
              each,
              each.path("name").asText(),
              each.path("tags")
                  .propertyStream()
                  .map(tag -> tag.getKey() + "=" + tag.getValue().asText())
                  .collect(Collectors.joining(",")),
              each.path("replication_min").asText(),
              each.path("replication_max").asText(),
              joined(each.path("allocate_by")),
              Integer.toString(each.path("peers").size()),
              each.path("eligible_peers").asText());
        }
      }
      return ExitCode.DONE;
    }
  }
}
