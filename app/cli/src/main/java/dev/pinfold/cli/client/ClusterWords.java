package dev.pinfold.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Subcommands;
import dev.pinfold.cli.command.Table;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands of ipfs-cluster-ctl that Pinfold has under other names, so that scripts go on. What
/// they print into a pipe is in its form.
public final class ClusterWords {

  private static final String PEERS = "peers";

  private ClusterWords() {}

  /// Adds them to the commands of the program.
  public static Subcommands addTo(Subcommands commands) {
    return commands
        .with("status", Status::new)
        .with("recover", Recover::new)
        .withGroup(PEERS, ClusterWords::peers)
        .with("id", Id::new)
        .withGroup(HealthCommands.NAME, HealthCommands::commandLine)
        .withGroup(DaemonCommands.NAME, DaemonCommands::commandLine);
  }

  private static CommandLine peers(List<String> arguments) {
    return CommandGroup.commandLine(
        PEERS,
        new Subcommands().with("ls", Peers::new).with("rm", RemovePeer::new),
        arguments,
        "Lists and removes peers, as ipfs-cluster-ctl does.",
        "",
        "Example:",
        "  pinfold peers ls",
        "\"pinfold peer\" tells more.");
  }

  /// There is one pinset, whoever is asked: a mixin.
  static final class LocalOption {
    @Option(names = "--local", hidden = true)
    boolean local;
  }

  /// `pinfold status`.
  @Command(
      name = "status",
      description = "Tells how pins are on each peer, as ipfs-cluster-ctl does.",
      footer = {
        "",
        "Example:",
        "  pinfold status --filter error",
        "\"pinfold pin status\" is the same."
      })
  static final class Status extends PinStatusCommand {
    @Mixin LocalOption local = new LocalOption();

    @Override
    Consumer<JsonNode> printer() {
      return infos(common.output());
    }
  }

  private static Consumer<JsonNode> infos(Output output) {
    return output.isForScripts() ? new ClusterText(output)::info : new PinPrinter(output)::info;
  }

  /// `pinfold recover`.
  @Command(
      name = "recover",
      description = "Tries again what has failed: one CID, or all.",
      footer = {"", "Examples:", "  pinfold recover CID", "  pinfold recover"})
  static final class Recover implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin ServerOptions server = new ServerOptions();
    @Mixin LocalOption local = new LocalOption();

    @Parameters(paramLabel = "CID", arity = "0..1", description = "Only this one.")
    @Nullable String cid;

    @Override
    public Integer call() {
      List<String> cids = cid == null ? List.of() : List.of(cid);
      PinRecoverCommand.recover(server, cids, infos(common.output()));
      return ExitCode.DONE.number();
    }
  }

  /// `pinfold id`.
  @Command(
      name = "id",
      description = "Tells who the server is, as a peer of a cluster.",
      footer = {"", "Example:", "  pinfold id --enc json"})
  static final class Id implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin ServerOptions server = new ServerOptions();

    @Override
    public Integer call() {
      list("/id", server, common.output());
      return ExitCode.DONE.number();
    }
  }

  /// `pinfold peers ls`.
  @Command(
      name = "ls",
      description = "Lists the peers.",
      footer = {"", "Example:", "  pinfold peers ls --enc json"})
  static final class Peers implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin ServerOptions server = new ServerOptions();

    @Override
    public Integer call() {
      list("/peers", server, common.output());
      return ExitCode.DONE.number();
    }
  }

  private static void list(String path, ServerOptions server, Output output) {
    if (output.isForScripts()) {
      server.cluster().lines("GET", path, new ClusterText(output)::id);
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
      description = "Removes a peer: others take its pins where the replication wants it.",
      footer = {"", "Example:", "  pinfold peers rm 12D3KooW..."})
  static final class RemovePeer implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "PEER", description = "Its id or name, or a part of either.")
    String peer = "";

    @Override
    public Integer call() {
      ApiClient cluster = server.cluster();
      PeerNames peers = PeerNames.ofCluster(cluster);
      String id = peers.id(peer);
      cluster.ask("DELETE", "/peers/" + ApiClient.segment(id), null);
      common.output().note("peer " + peers.shown(id) + " is removed");
      return ExitCode.DONE.number();
    }
  }
}
