package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.admin.PeerModeCommands.Targets;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Progress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `pinfold peer drain`.
@Command(
    name = "drain",
    description = "Copies all replicas away from peers, so that they are safe to remove.",
    footer = {
      "",
      "Examples:",
      "  pinfold peer drain ams1 --wait && pinfold peer rm ams1",
      "  pinfold peer drain ams1 ams2",
      "With --wait, exits with 1 and prints the reason if the drain is blocked. It resumes"
          + " automatically when the cause is fixed. Cancel it with \"pinfold peer uncordon\"."
    })
final class PeerDrainCommand extends PeerModeCommands.OnPeers {

  @Mixin WaitOptions waiting = new WaitOptions();

  @Override
  protected ExitCode run() throws InterruptedException {
    waiting.start(common, server);
    return super.run();
  }

  @Override
  ExitCode run(Targets targets) throws InterruptedException {
    boolean wait = waiting.isRequested();
    // Otherwise the first drain would copy to the other peers.
    for (String id : targets.ids().subList(1, targets.ids().size())) {
      if (!waiting.get(targets.admin(), Targets.path(id)).has("drain")) {
        targets.set(id, Json.object("mode", "cordoned"));
      }
    }
    Map<String, JsonNode> modes = new LinkedHashMap<>();
    targets.ids().forEach(id -> modes.put(id, targets.set(id, Json.object("mode", "draining"))));
    if (wait) {
      targets.output().note("draining; waiting for the replicas to be copied and confirmed");
      await(targets, modes);
    }
    modes.forEach(targets::print);
    return !wait || modes.values().stream().allMatch(PeerDrainCommand::isSafe)
        ? ExitCode.DONE
        : ExitCode.NOT_FOUND;
  }

  private void await(Targets targets, Map<String, JsonNode> modes) throws InterruptedException {
    Output output = targets.output();
    try (Progress progress = output.progress("replicas", 0)) {
      do {
        long total = 0;
        long left = 0;
        List<String> reasons = new ArrayList<>();
        for (String id : targets.ids()) {
          JsonNode mode = waiting.get(targets.admin(), Targets.path(id));
          modes.put(id, mode);
          JsonNode drain = mode.path("drain");
          total += drain.path("replicas_total").asLong();
          left += drain.path("replicas_left").asLong();
          drain
              .path("obstacles")
              .forEach(each ->
                  reasons.add(targets.names().shown(id) + ": " + PeerRepairCommand.describe(each)));
        }
        waiting.report(reasons, progress, output);
        progress.at(total - left, total - left, total);
      } while (!modes.values().stream().allMatch(PeerDrainCommand::hasEnded)
          && waiting.pause(output));
    }
  }

  private static boolean isSafe(JsonNode mode) {
    return mode.path("drain").path("safe_to_remove").asBoolean();
  }

  private static boolean hasEnded(JsonNode mode) {
    return !mode.has("drain") || isSafe(mode) || PeerModeCommands.isBlocked(mode);
  }
}
