package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.JsonTable;
import dev.pinfold.cli.command.Subcommands;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold publish`.
public final class PublishCommand {
  public static final String NAME = "publish";

  private static final String PATH = "/v1/publications";

  private PublishCommand() {}

  /// Builds the group from the arguments after its name.
  public static CommandLine commandLine(List<String> arguments) {
    Subcommands commands =
        new Subcommands().with("add", Add::new).with("ls", Ls::new).with("rm", Rm::new);
    return CommandGroup.commandLine(
        NAME,
        commands,
        arguments,
        "Publishes pinsets that volunteers can mirror with \"pinfold follow\".",
        "",
        "Example:",
        "  pinfold publish add archive --owner library");
  }

  /// `pinfold publish add`.
  @Command(
      name = "add",
      description = {
        "Publishes a pinset, or changes what it contains.",
        "Anyone who can reach the Pinning Service API can then list its CIDs, sizes and tags."
      },
      footer = {
        "",
        "Examples:",
        "  pinfold publish add archive --owner library --tag public",
        "  pinfold publish add everything --all"
      })
  static final class Add extends ClientCommand {

    @Parameters(paramLabel = "NAME", description = "The pinset's name, which is part of its URL.")
    String name = "";

    @Option(names = "--owner", paramLabel = "OWNER", description = "Publish this owner's pins.")
    @Nullable String owner;

    @Option(names = "--tag", paramLabel = "TAG", description = "Publish the pins with this tag.")
    @Nullable String tag;

    @Option(names = "--all", description = "Publish the pins of all owners.")
    boolean all;

    @Override
    protected ExitCode run() {
      if (all != (owner == null && tag == null)) {
        throw common.usage("specify --owner, --tag or both, or else --all");
      }
      Map<String, @Nullable Object> body = new LinkedHashMap<>();
      body.put("owner", owner);
      body.put("tag", tag);
      body.put("all", all);
      JsonNode made = server.admin().send("PUT", PATH + "/" + ApiClient.segment(name), body);
      String path = made.path("path").asText();
      common.output().thing(made, name, "published at " + path + " of the Pinning Service API");
      return ExitCode.DONE;
    }
  }

  /// `pinfold publish ls`.
  @Command(
      name = "ls",
      description = "Lists the published pinsets.",
      footer = {"", "Example:", "  pinfold publish ls"})
  static final class Ls extends ClientCommand {

    @Override
    protected ExitCode run() {
      JsonNode found = server.admin().get(PATH);
      new JsonTable(common.output())
          .add(Column.whole("NAME"), "name")
          .add(Column.whole("OWNER"), one -> one.path("owner").asText("(all)"))
          .add(Column.whole("TAG"), one -> one.path("tag").asText("(any)"))
          .add(
              Column.whole("PATH"),
              one ->
                  one.path("active").asBoolean(true)
                      ? one.path("path").asText()
                      : "(not served: the owner is restricted or removed)")
          .print(found.path("publications"));
      return ExitCode.DONE;
    }
  }

  /// `pinfold publish rm`.
  @Command(
      name = "rm",
      description = "Stops publishing a pinset. Followers keep their pins.",
      footer = {"", "Example:", "  pinfold publish rm archive"})
  static final class Rm extends ClientCommand {

    @Parameters(paramLabel = "NAME", description = "The pinset's name.")
    String name = "";

    @Override
    protected ExitCode run() {
      server.admin().ask("DELETE", PATH + "/" + ApiClient.segment(name), null);
      common.output().note("unpublished " + name);
      return ExitCode.DONE;
    }
  }
}
