package dev.pinfold.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Command;

/// `pinfold cluster compare`.
@Command(
    name = "compare",
    description = "Checks that all members have identical data at the same commit.",
    footer = {
      "",
      "Example:",
      "  pinfold cluster compare",
      "Members also do this daily. Exits with 1 if they differ or an alert is firing."
    })
final class CompareCommand extends ClientCommand {

  private static final Duration LOOK = Duration.ofMillis(250);

  @Override
  protected ExitCode run() throws InterruptedException {
    ApiClient admin = server.admin();
    JsonNode status = admin.send("POST", "/v1/cluster/compare", null);
    Instant begun = Instant.parse(status.path("comparison").asText());
    while (status.path("alerts").isEmpty() && !isOver(status, begun)) {
      Thread.sleep(LOOK);
      status = StatusCommand.ask(admin);
    }
    if (!status.path("alerts").isEmpty()) {
      return StatusCommand.print(status, common.output());
    }
    String fingerprint = status.at("/members/0/fingerprint").asText();
    common.output().thing(status, fingerprint, "all members have the same data: " + fingerprint);
    return ExitCode.DONE;
  }

  /// Returns whether all members have finished this comparison or a later one.
  private static boolean isOver(JsonNode status, Instant begun) {
    JsonNode last = status.path("comparison");
    return !Instant.parse(last.asText()).isBefore(begun)
        && status
            .path("members")
            .valueStream()
            .allMatch(member -> member.path("compared").equals(last));
  }
}
