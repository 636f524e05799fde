package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.ListOptions;
import dev.pinfold.cli.client.PeerNames;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.cli.command.Subcommands;
import dev.pinfold.cli.command.Table;
import dev.pinfold.cli.command.Watching;
import java.io.Console;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold peer`.
public final class PeerCommand {

  public static final String NAME = "peer";

  static final String PEER = "The peer's name or ID, or a unique part of either.";

  private PeerCommand() {}

  /// Builds the group from the arguments after its name.
  public static CommandLine commandLine(List<String> arguments) {
    Subcommands commands =
        new Subcommands()
            .with("ls", Ls::new)
            .with("pins", Pins::new)
            .with("other-pins", PeerOtherPinsCommand::new)
            .with("df", PeerDfCommand::new)
            .with("gc", PeerGcCommand::new)
            .with("scrub", PeerScrubCommand::new)
            .with("gateway", PeerGatewayCommand::new)
            .with("tag", PeerTagCommand::new)
            .with("impact", PeerModeCommands.Impact::new)
            .with("cordon", PeerModeCommands.Cordon::new)
            .with("maintenance", PeerModeCommands.Maintenance::new)
            .with("drain", PeerDrainCommand::new)
            .with("uncordon", PeerModeCommands.Uncordon::new)
            .with("repair", PeerRepairCommand::new)
            .with("rebalance", PeerRebalanceCommand::new)
            .with("rm", Rm::new);
    return CommandGroup.commandLine(
        NAME,
        commands,
        arguments,
        "Lists, drains, rebalances and removes IPFS peers.",
        "",
        "Example:",
        "  pinfold peer ls");
  }

  /// `pinfold peer ls`.
  @Command(
      name = "ls",
      description = "Lists peers with their status, pin counts and free space.",
      footer = {
        "",
        "Examples:",
        "  pinfold peer ls",
        "  pinfold peer ls --watch",
        "  pinfold peer ls --json"
      })
  static final class Ls extends ClientCommand {
    private static final int ID_LEAST = 18;
    private static final int NAME_LEAST = 10;

    @Mixin Watching watching = new Watching();

    @Override
    protected ExitCode run() throws InterruptedException {
      ApiClient admin = server.admin();
      return watching.run(common, () -> print(admin, common.output()));
    }

    private static void print(ApiClient admin, Output output) {
      print(admin.get("/v1/peers").path("peers"), output);
    }

    static void print(JsonNode peers, Output output) {
      List<Column> columns =
          new ArrayList<>(
              List.of(
                  Column.text("ID", ID_LEAST),
                  Column.text("NAME", NAME_LEAST),
                  Column.whole("STATUS"),
                  Column.number("PINNED"),
                  Column.number("PENDING"),
                  Column.number("FAILED"),
                  Column.number("FREE"),
                  Column.whole("SEEN").wide(),
                  Column.whole("VERSION").wide(),
                  Column.whole("IPFS").wide(),
                  Column.whole("TAGS").wide()));
      List<StorageColumn> storage = StorageColumn.of(peers);
      storage.forEach(each -> columns.add(each.column()));
      try (Table table = output.table(columns.toArray(Column[]::new))) {
        peers.forEach(peer -> print(peer, storage, table, output));
      }
    }

    private static void print(
        JsonNode peer, List<StorageColumn> storage, Table table, Output output) {
      JsonNode ipfs = peer.path("ipfs");
      JsonNode placements = peer.path("placements");
      boolean alive = peer.path("alive").asBoolean();
      boolean hasDaemon = ipfs.path("up").asBoolean(true);
      List<String> cells =
          new ArrayList<>(
              List.of(
                  peer.path("id").asText(),
                  peer.path("name").asText(),
                  !alive ? "down" : hasDaemon ? "alive" : "no IPFS",
                  sum(placements, "pinned"),
                  sum(placements, "pin_queued", "pinning", "unpin_queued", "unpinning"),
                  sum(placements, "pin_error", "unpin_error"),
                  alive && hasDaemon ? SizeText.of(ipfs.path("free_bytes")) : "-",
                  output.time(peer.path("seen").asText()),
                  peer.path("agent_version").asText(),
                  ipfs.path("version").asText(),
                  PeerTagCommand.describe(peer)));
      storage.forEach(each -> cells.add(each.cell().apply(peer)));
      table.row(peer, cells.toArray(String[]::new));
      if (alive && hasDaemon && !peer.at("/pool/health").asText("online").equals("online")) {
        table.remark("no new pins: " + peer.at("/pool/detail").asText());
      }
      if (!peer.path("mode").asText("active").equals("active")) {
        table.remark(PeerModeCommands.describe(peer));
      }
      if (!alive) {
        table.remark("last heartbeat: " + output.time(peer.path("seen").asText()));
      }
      if (!hasDaemon) {
        table.remark("IPFS daemon is unavailable: " + ipfs.path("error").asText());
      }
    }

    private static String sum(JsonNode placements, String... statuses) {
      long sum = 0;
      for (String status : statuses) {
        sum += placements.path(status).asLong();
      }
      return Long.toString(sum);
    }
  }

  /// `pinfold peer pins`.
  @Command(
      name = "pins",
      description = "Lists the pins that are allocated to a peer.",
      footer = {
        "",
        "Examples:",
        "  pinfold peer pins ams1 --status failed",
        "  pinfold peer pins 12D3KooWCpQR --json",
        "Statuses: queued, pinning, pinned, failed, unpin_queued, unpinning. Listing the"
            + " status \"pinned\" requires a full scan of all pins. The other statuses are indexed."
      })
  static final class Pins extends ClientCommand {

    @Option(
        names = "--status",
        paramLabel = "STATUS,...",
        defaultValue = "",
        description = "Show only pins with one of these statuses.")
    String status = "";

    @Parameters(paramLabel = "PEER", description = PEER)
    String peer = "";

    @Mixin ListOptions list = new ListOptions();

    @Override
    protected ExitCode run() {
      ApiClient admin = server.admin();
      String id = PeerNames.of(admin).id(peer);
      long max = list.max(common);
      try (Table pins = common.output().table(Column.whole("CID"), Column.whole("STATUS"))) {
        print(
            admin,
            "/v1/peers/" + ApiClient.segment(id) + "/placements?status=" + ApiClient.encode(status),
            max,
            pins);
      }
      return ExitCode.DONE;
    }

    private static void print(ApiClient admin, String path, long max, Table pins) {
      @Nullable String[] next = {""};
      long[] left = {max};
      while (next[0] != null && left[0] > 0) {
        String after = next[0].isEmpty() ? "" : "&after=" + ApiClient.encode(next[0]);
        next[0] = null;
        admin.lines(
            "GET",
            path + after,
            line -> {
              if (line.has("next")) {
                next[0] = line.path("next").textValue();
              } else if (left[0]-- > 0) {
                pins.row(line, line.path("cid").asText(), line.path("status").asText());
              }
            });
      }
    }
  }

  /// `pinfold peer rm`.
  @Command(
      name = "rm",
      description =
          "Removes a peer. Its pins are reallocated as their replication factors require.",
      footer = {
        "",
        "Example:",
        "  pinfold peer rm ams1",
        "Reports the number of pins whose last replica is on the peer. If there are any, it needs"
            + " --yes, or a confirmation on a terminal. \"pinfold peer drain\" copies them away first."
      })
  static final class Rm extends ClientCommand {

    @Parameters(paramLabel = "PEER", description = PEER)
    String peer = "";

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    boolean yes;

    @Override
    protected ExitCode run() {
      ApiClient admin = server.admin();
      PeerNames peers = PeerNames.of(admin);
      String id = peers.id(peer);
      String path = "/v1/peers/" + ApiClient.segment(id);
      if (!reportLastReplicas(admin, path) && !yes && !confirm(peers.shown(id))) {
        common.output().note("the peer was not removed");
        return ExitCode.INTERRUPTED;
      }
      admin.ask("DELETE", path, null);
      common.output().note("removed peer " + peers.shown(id));
      return ExitCode.DONE;
    }

    /// Returns whether the peer is known to have no last replica.
    private boolean reportLastReplicas(ApiClient admin, String path) {
      JsonNode found;
      try {
        found = admin.get(path + "/last-replicas");
      } catch (ProblemException e) {
        if (e.problem().kind() == Problem.Kind.CANCELLED) {
          throw e;
        }
        // A confirmed removal must work even if the count fails.
        common.output().note("cannot count the peer's last replicas: " + e.problem().message());
        return false;
      }
      long count = found.path("count").asLong();
      boolean exact = found.path("exact").asBoolean();
      common
          .output()
          .note(
              "the peer holds the last replica of "
                  + (exact ? "" : "at least ")
                  + count
                  + (count == 1 ? " pin" : " pins"));
      return exact && count == 0;
    }

    /// Asks on a terminal, and fails without one.
    @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null again without a terminal.
    private boolean confirm(String name) {
      Console console = System.console();
      if (console == null || !console.isTerminal()) {
        throw common.usage(
            "removing the peer can lose content; run \"pinfold peer drain\" first, or add --yes");
      }
      common.output().flush();
      String answer = console.readLine("Content may be lost. Remove peer %s? [y/N] ", name);
      return answer != null && answer.strip().matches("(?i)y|yes");
    }
  }
}
