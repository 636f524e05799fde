package dev.pinfold.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.SizeText;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands that plan and change shard placement. The nodes do the work, so it continues if a
/// command is interrupted.
final class PlacementCommands {
  private static final Duration LOOK = Duration.ofSeconds(1);

  private PlacementCommands() {}

  /// The base class of commands that use the shard routes of the admin API.
  abstract static class Placing extends ClientCommand {

    JsonNode ask(String method, String path) {
      return server.admin().send(method, "/v1/shards" + path, null);
    }

    JsonNode ask(String method, String path, Map<String, ?> body) {
      return server.admin().send(method, "/v1/shards" + path, body);
    }

    /// Prints the steps of a plan.
    JsonNode print(JsonNode plan) {
      Output output = common.output();
      for (JsonNode step : plan.path("steps")) {
        output.thing(
            step,
            step.path("shard").asText(),
            "shard "
                + step.path("shard")
                + ": "
                + step.path("text").asText()
                + " ("
                + step.path("reason").asText()
                + ", "
                + SizeText.of(step.path("bytes").asLong())
                + ")");
      }
      output.flush();
      return plan;
    }

    /// Prints the steps that are needed but not possible, and returns the exit code.
    ExitCode end(JsonNode plan) {
      plan.path("stuck")
          .forEach(what ->
              common.output().note(Json.object("stuck", what.asText()), "STUCK " + what.asText()));
      return plan.path("stuck").isEmpty() ? ExitCode.DONE : ExitCode.NOT_FOUND;
    }

    JsonNode look() throws InterruptedException {
      Thread.sleep(LOOK);
      return ShardsCommand.ask(server.admin(), 0, 0);
    }
  }

  /// The base class of commands that wait for the work that they start.
  abstract static class Waiting extends Placing {
    @Option(names = "--no-wait", description = "Return without waiting.")
    boolean noWait;
  }

  @Command(
      name = "plan",
      description = "Shows the rebalancing plan (moves, splits and merges) without applying it.",
      footer = {
        "",
        "Example:",
        "  pinfold cluster plan",
        "Exits with 1 if a required step is not possible."
      })
  static final class Plan extends Placing {
    @Override
    protected ExitCode run() {
      JsonNode plan = print(ask("GET", "/plan"));
      if (plan.path("steps").isEmpty()) {
        common.output().note("no steps are planned");
      }
      return end(plan);
    }
  }

  @Command(
      name = "apply",
      description = "Rebalances the shards by applying plans until no steps remain.",
      footer = {
        "",
        "Example:",
        "  pinfold cluster apply",
        "Exits with 1 if a required step is not possible."
      })
  static final class Apply extends Waiting {
    @Override
    protected ExitCode run() throws InterruptedException {
      JsonNode plan = print(ask("POST", "/plan"));
      while (!noWait) {
        boolean calm = look().path("under_way").asInt() == 0;
        if (calm && plan.path("steps").isEmpty() && ask("GET", "/plan").path("steps").isEmpty()) {
          common.output().note("no steps remain");
          break;
        }
        plan = ask("GET", "/plan");
        if (!plan.path("steps").isEmpty()) {
          plan = print(ask("POST", "/plan"));
        } else if (!plan.path("stuck").isEmpty() && !calm) {
          break;
        }
      }
      return end(plan);
    }
  }

  @Command(
      name = "split",
      description = "Splits a shard, moving half of its data to a new shard.",
      footer = {"", "Example:", "  pinfold cluster split 3"})
  static final class Split extends Waiting {
    @Parameters(paramLabel = "SHARD", description = "Shard id.")
    int shard;

    @Option(
        names = "--tier",
        paramLabel = "TIER",
        description =
            "Storage tier of the new shard: hot, warm or cold (default: that of the split shard).")
    @Nullable String tier;

    private JsonNode seen() {
      return ShardsCommand.ask(server.admin(), shard, 1).path("shards").path(0);
    }

    @Override
    protected ExitCode run() throws InterruptedException {
      JsonNode before = seen().path("slots");
      print(
          ask(
              "POST",
              "/" + shard + "/split" + (tier == null ? "" : "?tier=" + ApiClient.encode(tier))));
      if (noWait) {
        return ExitCode.DONE;
      }
      while (seen().path("state").asText().startsWith("giving")) {
        Thread.sleep(LOOK);
      }
      boolean split = !seen().path("slots").equals(before);
      common
          .output()
          .note(
              split
                  ? "shard " + shard + " is split"
                  : "the split was rolled back; see the node logs for the reason");
      return split ? ExitCode.DONE : ExitCode.NOT_FOUND;
    }
  }

  @Command(
      name = "drain",
      description = "Moves all replicas off a node and removes it, whether or not it is running.",
      footer = {
        "",
        "Examples:",
        "  pinfold cluster drain three",
        "  pinfold cluster drain three --undo",
        "If the command is interrupted, the moves continue; run it again to remove a member."
      })
  static final class Drain extends Waiting {
    @Parameters(paramLabel = "NODE", description = "Node name.")
    String name = "";

    @Option(
        names = "--undo",
        description = "Cancel the drain, so that the node accepts replicas again.")
    boolean undo;

    private ExitCode removeMember() {
      return MemberCommands.remove(server.admin(), name, common.output());
    }

    private boolean hasCopies(JsonNode status) {
      return status
          .path("nodes")
          .valueStream()
          .anyMatch(
              node -> node.path("name").asText().equals(name) && node.path("copies").asInt() > 0);
    }

    @Override
    protected ExitCode run() throws InterruptedException {
      JsonNode cluster = undo ? null : StatusCommand.askIfReplicated(server.admin());
      boolean isMember =
          cluster != null
              && cluster
                  .path("members")
                  .valueStream()
                  .anyMatch(member -> member.path("name").asText().equals(name));
      if (cluster != null && isMember && !cluster.at("/documents/replicas").has(name)) {
        return removeMember();
      }
      JsonNode status =
          ask(undo ? "DELETE" : "PUT", "/nodes/" + ApiClient.segment(name) + "/drain");
      while (!undo && !noWait && hasCopies(status)) {
        status = look();
        JsonNode plan = ask("GET", "/plan");
        if (hasCopies(status)
            && status.path("under_way").asInt() == 0
            && !plan.path("stuck").isEmpty()
            && plan.path("steps")
                .valueStream()
                .noneMatch(step -> step.path("reason").asText().equals("drain"))) {
          return end(plan);
        }
      }
      if (isMember && !hasCopies(status)) {
        return removeMember();
      }
      common
          .output()
          .thing(
              Json.object("node", name, "draining", !undo),
              name,
              name
                  + (undo
                      ? " accepts replicas again"
                      : hasCopies(status)
                          ? " is draining"
                          : " has no replicas and can be stopped"));
      return ExitCode.DONE;
    }
  }
}
