package dev.pinfold.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `pinfold backup release-unpins`.
@Command(
    name = "release-unpins",
    description = "Resumes unpinning, which is paused after a restore.",
    footer = {
      "",
      "Example:",
      "  pinfold pin status --filter unpin_queued     list the pending unpins",
      "  pinfold backup release-unpins"
    })
final class ReleaseCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin ServerOptions server = new ServerOptions();

  @Override
  public Integer call() {
    JsonNode answer =
        Objects.requireNonNull(server.admin().ask("POST", "/v1/backup/release-unpins", null));
    String waiting = answer.path("unpins_waiting").asText();
    common
        .output()
        .thing(
            answer,
            waiting,
            answer.path("were_held").asBoolean()
                ? "unpinning resumed; " + waiting + " unpins were waiting"
                : "unpinning was not paused");
    return ExitCode.DONE.number();
  }
}
