package dev.pinfold.cli.volume;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.volume.Volume;
import dev.pinfold.volumes.checkpoint.Checkpoint;
import dev.pinfold.volumes.checkpoint.Checkpoints;
import dev.pinfold.volumes.offline.OfflineDatabase;
import java.time.Clock;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `pinfold zfs checkpoint`.
@Command(
    name = "checkpoint",
    description = {
      "Creates a checkpoint of the database.",
      "If a server has the database open, the server creates it; otherwise this command does.",
      "In a running cluster, the leader creates it on its own dataset."
    },
    footer = {
      "",
      "Examples:",
      "  pinfold zfs checkpoint",
      "  pinfold zfs checkpoint --json --admin http://127.0.0.1:9096"
    })
final class CheckpointCommand extends ClientCommand {

  @Mixin VolumeOptions options = new VolumeOptions();

  @Override
  protected ExitCode run() {
    Output output = common.output();
    NodeConfig config = options.config();
    Volume volume = VolumeOptions.volume(config);
    Checkpoint made = alone(config, volume);
    if (made != null) {
      print(made, output);
    } else {
      ask(output, config.member() != null);
    }
    return ExitCode.DONE;
  }

  /// Makes it without a server; null if there is one.
  private static @Nullable Checkpoint alone(NodeConfig config, Volume volume) {
    try {
      return OfflineDatabase.read(
          volume.place().database(volume.mountpoint()),
          config.database(),
          new Checkpoints(volume.zfs(), volume.place(), Clock.systemUTC())::make);
    } catch (ProblemException e) {
      if (e.problem().code().equals(ErrorCodes.DIRECTORY_IN_USE)) {
        return null;
      }
      throw e;
    }
  }

  private void ask(Output output, boolean isMember) {
    JsonNode made = server.admin().send("POST", "/v1/checkpoints", null);

    if (output.isJson()) {
      output.json(made);
    } else {
      output.line(made.path("name").asText());
      String creator = isMember ? "the leader, on its own dataset" : "the running server";
      output.note("commit " + made.path("sequence").asLong() + ", created by " + creator);
    }
  }

  private static void print(Checkpoint made, Output output) {
    if (output.isJson()) {
      output.json(CheckpointText.json(made));
    } else {
      output.line(made.name());
      output.note("commit " + made.sequence());
    }
  }
}
