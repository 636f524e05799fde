package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.JsonTable;
import dev.pinfold.cli.command.Subcommands;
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

  /// `pinfold class ls`.
  @Command(
      name = "ls",
      description = "Lists the storage classes with their numbers of peers.",
      footer = {"", "Example:", "  pinfold class ls"})
  static final class Ls extends ClientCommand {

    @Override
    protected ExitCode run() {
      JsonNode response = server.admin().get("/v1/classes");
      new JsonTable(common.output())
          .add(Column.whole("NAME"), "name")
          .add(
              Column.whole("TAGS"),
              each ->
                  each.path("tags")
                      .propertyStream()
                      .map(tag -> tag.getKey() + "=" + tag.getValue().asText())
                      .collect(Collectors.joining(",")))
          .add(Column.number("MIN"), "replication_min")
          .add(Column.number("MAX"), "replication_max")
          .add(Column.whole("ALLOCATE BY"), each -> Json.joined(each.path("allocate_by")))
          .add(Column.number("PEERS"), each -> Integer.toString(each.path("peers").size()))
          .add(Column.number("ELIGIBLE"), "eligible_peers")
          .print(response.path("classes"));
      return ExitCode.DONE;
    }
  }
}
