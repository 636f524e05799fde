package dev.pinfold.cli.client.clusterctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Subcommands;
import dev.pinfold.cli.command.Table;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pinfold ipfs`: operations on the IPFS daemons of all peers, named as in ipfs-cluster-ctl.
final class DaemonCommands {

  static final String NAME = "ipfs";

  private DaemonCommands() {}

  static CommandLine commandLine(List<String> arguments) {
    return CommandGroup.commandLine(
        NAME,
        new Subcommands().with("gc", Collect::new),
        arguments,
        "Runs an operation on the IPFS daemons of all peers.",
        "",
        "Example:",
        "  pinfold ipfs gc");
  }

  /// `pinfold ipfs gc`.
  @Command(
      name = "gc",
      description =
          "Runs garbage collection to remove unpinned blocks. Waits for the slowest daemon.",
      footer = {"", "Example:", "  pinfold ipfs gc --json"})
  static final class Collect extends ClientCommand {
    private static final int ERROR_LEAST = 20;

    @Option(
        names = "--local",
        description = "Run only on the server's local peer, by default that of ipfs.add-api.")
    boolean local;

    @Override
    protected ExitCode run() {
      JsonNode freed = server.cluster().ask("POST", "/ipfs/gc?local=" + local, null);
      Output output = common.output();
      if (freed == null || output.isJson()) {
        output.json(freed == null ? List.of() : freed);
        return ExitCode.DONE;
      }
      boolean failed = false;
      try (Table table =
          output.table(
              Column.whole("PEER"), Column.number("FREED"), Column.text("ERROR", ERROR_LEAST))) {
        for (JsonNode peer : freed.path("peer_map")) {
          String name = peer.path("peername").asText();
          String error = peer.path("error").asText();
          failed |= !error.isEmpty();
          table.row(
              peer,
              name.isEmpty() ? peer.path("peer").asText() : name,
              Long.toString(peer.path("removed").asLong(peer.path("keys").size())),
              error);
        }
      }
      return failed ? ExitCode.FAILED : ExitCode.DONE;
    }
  }
}
