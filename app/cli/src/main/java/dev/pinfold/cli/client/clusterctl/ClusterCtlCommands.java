package dev.pinfold.cli.client.clusterctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.PeerNames;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.client.pins.PinPrinter;
import dev.pinfold.cli.client.pins.PinRecoverCommand;
import dev.pinfold.cli.client.pins.PinStatusCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Subcommands;
import dev.pinfold.cli.command.Table;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Commands with the names that ipfs-cluster-ctl uses, so that existing scripts keep working. Piped
/// output has the format of ipfs-cluster-ctl.
public final class ClusterCtlCommands {

  private static final String PEERS = "peers";

  private ClusterCtlCommands() {}

  /// Adds these commands to the top-level command.
  public static Subcommands addTo(Subcommands commands) {
    return commands
        .heading("Compatibility with ipfs-cluster-ctl")
        .with("status", Status::new)
        .with("recover", Recover::new)
        .withGroup(PEERS, ClusterCtlCommands::peers)
        .with("id", Id::new)
        .withGroup(HealthCommands.NAME, HealthCommands::commandLine)
        .withGroup(DaemonCommands.NAME, DaemonCommands::commandLine);
  }

  private static CommandLine peers(List<String> arguments) {
    return CommandGroup.commandLine(
        PEERS,
        new Subcommands().with("ls", Peers::new).with("rm", RemovePeer::new),
        arguments,
        "Lists and removes peers.",
        "",
        "Example:",
        "  pinfold peers ls",
        "This group follows ipfs-cluster-ctl. \"pinfold peer\" shows more detail.");
  }

  /// Mixin that accepts and ignores `--local`, because all peers share one pinset.
  static final class LocalOption {
    @Option(names = "--local", hidden = true)
    boolean local;
  }

  /// `pinfold status`.
  @Command(
      name = "status",
      description = "Shows pin status per peer.",
      footer = {
        "",
        "Example:",
        "  pinfold status --filter error",
        "Same as \"pinfold pin status\", but piped output has the format of ipfs-cluster-ctl."
      })
  static final class Status extends PinStatusCommand {
    @Mixin LocalOption local = new LocalOption();

    @Override
    protected Consumer<JsonNode> printer() {
      return infos(common.output());
    }
  }

  private static Consumer<JsonNode> infos(Output output) {
    return output.isForScripts()
        ? new ClusterCtlPrinter(output)::info
        : new PinPrinter(output)::info;
  }

  /// `pinfold recover`.
  @Command(
      name = "recover",
      description = "Retries one failed pin, or all failed pins.",
      footer = {"", "Examples:", "  pinfold recover CID", "  pinfold recover"})
  static final class Recover extends ClientCommand {
    @Mixin LocalOption local = new LocalOption();

    @Parameters(
        paramLabel = "CID",
        arity = "0..1",
        description = "The CID to retry (default: all failed pins).")
    @Nullable String cid;

    @Override
    protected ExitCode run() {
      List<String> cids = cid == null ? List.of() : List.of(cid);
      PinRecoverCommand.recover(server, cids, infos(common.output()));
      return ExitCode.DONE;
    }
  }

  /// `pinfold id`.
  @Command(
      name = "id",
      description = "Shows the server's local peer, or else the server, as a cluster peer.",
      footer = {"", "Example:", "  pinfold id --enc json"})
  static final class Id extends ClientCommand {

    @Override
    protected ExitCode run() {
      list("/id", server, common.output());
      return ExitCode.DONE;
    }
  }

  /// `pinfold peers ls`.
  @Command(
      name = "ls",
      description = "Lists the peers.",
      footer = {"", "Example:", "  pinfold peers ls --enc json"})
  static final class Peers extends ClientCommand {

    @Override
    protected ExitCode run() {
      list("/peers", server, common.output());
      return ExitCode.DONE;
    }
  }

  private static void list(String path, ServerOptions server, Output output) {
    if (output.isForScripts()) {
      server.cluster().lines("GET", path, new ClusterCtlPrinter(output)::id);
      return;
    }
    try (Table peers =
        output.table(Column.whole("ID"), Column.text("NAME", 10), Column.text("ERROR", 12))) {
      server
          .cluster()
          .lines(
              "GET",
              path,
              peer ->
                  peers.row(
                      peer,
                      peer.path("id").asText(),
                      peer.path("peername").asText(),
                      peer.path("error").asText(peer.at("/ipfs/error").asText())));
    }
  }

  /// `pinfold peers rm`.
  @Command(
      name = "rm",
      description =
          "Removes a peer. Its pins are reallocated as their replication factors require.",
      footer = {"", "Example:", "  pinfold peers rm 12D3KooW..."})
  static final class RemovePeer extends ClientCommand {

    @Parameters(
        paramLabel = "PEER",
        description = "The peer's ID or name, or a unique part of either.")
    String peer = "";

    @Override
    protected ExitCode run() {
      ApiClient cluster = server.cluster();
      PeerNames peers = PeerNames.ofCluster(cluster);
      String id = peers.id(peer);
      cluster.ask("DELETE", "/peers/" + ApiClient.segment(id), null);
      common.output().note("removed peer " + peers.shown(id));
      return ExitCode.DONE;
    }
  }
}
