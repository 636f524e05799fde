package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.PeerNames;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands that take peers out of service and back.
final class PeerModeCommands {

  private PeerModeCommands() {}

  /// Describes the mode in a peer's JSON.
  static String describe(JsonNode peer) {
    JsonNode drain = peer.path("drain");
    if (drain.path("safe_to_remove").asBoolean()) {
      return "drained, safe to remove";
    }
    if (drain.isObject()) {
      return "%s, %d of %d replicas left"
          .formatted(
              isBlocked(peer) ? "drain blocked" : "draining",
              drain.path("replicas_left").asLong(),
              drain.path("replicas_total").asLong());
    }
    return peer.has("maintenance_until")
        ? "in maintenance until " + peer.path("maintenance_until").asText()
        : peer.path("mode").asText();
  }

  static boolean isBlocked(JsonNode peer) {
    return peer.path("drain").path("state").asText().equals("blocked");
  }

  /// The peers of one command, and the requests for them.
  record Targets(ApiClient admin, PeerNames names, List<String> ids, Output output) {

    static String path(String id) {
      return "/v1/peers/" + ApiClient.segment(id) + "/mode";
    }

    JsonNode set(String id, Map<String, Object> body) {
      return admin.send("PUT", path(id), body);
    }

    void print(String id, JsonNode mode) {
      output.thing(mode, id, names.shown(id) + ": " + describe(mode));
    }

    ExitCode setAll(Map<String, Object> body) {
      ids.forEach(id -> print(id, set(id, body)));
      return ExitCode.DONE;
    }

    /// Reports the impact of stopping the peers, and returns the number of unavailable pins.
    long impact(Consumer<String> unavailableCid) {
      String path = "/v1/outage-impact?peers=" + ApiClient.encode(String.join(",", ids));
      long unavailable = 0;
      long underReplicated = 0;
      String after = "";
      do {
        JsonNode page = admin.get(path + after);
        page.path("cids").forEach(cid -> unavailableCid.accept(cid.asText()));
        unavailable += page.path("unavailable").asLong();
        underReplicated += page.path("under_replicated").asLong();
        after = page.has("next") ? "&after=" + ApiClient.encode(page.path("next").asText()) : "";
      } while (!after.isEmpty());
      output.note(
          Json.object("unavailable", unavailable, "under_replicated", underReplicated),
          "pins without %s: %d unavailable, %d under-replicated"
              .formatted(
                  String.join(", ", ids.stream().map(names::shown).toList()),
                  unavailable,
                  underReplicated));
      return unavailable;
    }
  }

  /// A command on one or more peers.
  abstract static class OnPeers extends ClientCommand {

    @Parameters(paramLabel = "PEER", arity = "1..*", description = PeerCommand.PEER)
    List<String> peers = List.of();

    abstract ExitCode run(Targets targets) throws InterruptedException;

    @Override
    protected ExitCode run() throws InterruptedException {
      ApiClient admin = server.admin();
      PeerNames names = PeerNames.of(admin);
      return run(
          new Targets(
              admin, names, peers.stream().map(names::id).distinct().toList(), common.output()));
    }
  }

  /// `pinfold peer impact`.
  @Command(
      name = "impact",
      description = "Lists the pins that would be unavailable without these peers.",
      footer = {
        "",
        "Example:",
        "  pinfold peer impact ams1 ams2",
        "Changes nothing. Exits with 1 if a pin would be unavailable."
      })
  static final class Impact extends OnPeers {
    @Override
    ExitCode run(Targets targets) {
      long unavailable =
          targets.impact(cid -> targets.output().thing(Json.object("cid", cid), cid, cid));
      return unavailable == 0 ? ExitCode.DONE : ExitCode.NOT_FOUND;
    }
  }

  /// `pinfold peer cordon`.
  @Command(
      name = "cordon",
      description = "Stops allocating to peers. They keep their replicas.",
      footer = {
        "",
        "Example:",
        "  pinfold peer cordon ams1",
        "Undo it with \"pinfold peer uncordon\"."
      })
  static final class Cordon extends OnPeers {
    @Override
    ExitCode run(Targets targets) {
      return targets.setAll(Json.object("mode", "cordoned"));
    }
  }

  /// `pinfold peer uncordon`.
  @Command(
      name = "uncordon",
      description = "Ends the cordon, maintenance or drain of peers.",
      footer = {
        "",
        "Example:",
        "  pinfold peer uncordon ams1",
        "Replicas that have already moved do not return."
      })
  static final class Uncordon extends OnPeers {
    @Override
    ExitCode run(Targets targets) {
      return targets.setAll(Json.object("mode", "active"));
    }
  }

  /// `pinfold peer maintenance`.
  @Command(
      name = "maintenance",
      description = "Lets peers be down until a deadline without reallocation.",
      footer = {
        "",
        "Example:",
        "  pinfold peer maintenance ams1 --for 2h",
        "The peers receive no new replicas. End it early with \"pinfold peer uncordon\"."
      })
  static final class Maintenance extends OnPeers {
    @Option(
        names = "--for",
        paramLabel = "DURATION",
        defaultValue = "1h",
        description = "Time until the deadline (default 1h).")
    String duration = "";

    @Override
    ExitCode run(Targets targets) {
      targets.impact(_ -> {});
      return targets.setAll(Json.object("mode", "maintenance", "duration", duration));
    }
  }
}
