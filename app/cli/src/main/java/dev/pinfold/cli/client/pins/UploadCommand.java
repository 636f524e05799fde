package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.JsonTable;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.cli.command.Subcommands;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold upload`.
public final class UploadCommand {
  public static final String NAME = "upload";

  private static final String PATH = "/v1/unfinished-uploads";

  private UploadCommand() {}

  /// Builds the group from the arguments after its name.
  public static CommandLine commandLine(List<String> arguments) {
    return CommandGroup.commandLine(
        NAME,
        new Subcommands().with("ls", Ls::new).with("rm", Rm::new),
        arguments,
        "Lists and cancels unfinished uploads. To upload files, use \"pinfold add\".",
        "",
        "Example:",
        "  pinfold upload ls --owner alice");
  }

  /// `pinfold upload ls`.
  @Command(
      name = "ls",
      description = "Lists the unfinished uploads that reserve an owner's quota.",
      footer = {"", "Example:", "  pinfold upload ls --token-file alice.token"})
  static final class Ls extends ClientCommand {

    @Option(
        names = "--owner",
        paramLabel = "OWNER",
        description = "The owner of the uploads (default: the token's owner, or cluster.owner).")
    @Nullable String owner;

    @Override
    protected ExitCode run() {
      JsonNode found =
          server.admin().get(PATH + (owner == null ? "" : "?owner=" + ApiClient.encode(owner)));
      new JsonTable(common.output())
          .add(Column.whole("ID"), "id")
          .add(Column.whole("RESERVED"), upload -> SizeText.of(upload.path("reserved_bytes")))
          .add(Column.whole("STARTED"), "created_at")
          .add(Column.whole("NAME"), "name")
          .print(found.path("uploads"));
      return ExitCode.DONE;
    }
  }

  /// `pinfold upload rm`.
  @Command(
      name = "rm",
      description = "Cancels an unfinished upload, and frees its quota.",
      footer = {
        "",
        "Example:",
        "  pinfold upload rm --token-file alice.token 2-5f0c9a7e41d8b3627c10e4fa98b5d273"
      })
  static final class Rm extends ClientCommand {

    @Parameters(paramLabel = "ID", description = "The upload's ID from \"pinfold upload ls\".")
    String id = "";

    @Override
    protected ExitCode run() {
      server.admin().ask("DELETE", PATH + "/" + ApiClient.segment(id), null);
      common.output().note("cancelled the upload " + id);
      return ExitCode.DONE;
    }
  }
}
