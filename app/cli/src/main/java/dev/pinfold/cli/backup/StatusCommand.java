package dev.pinfold.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import java.util.Locale;
import picocli.CommandLine.Command;

/// `pinfold backup status`.
@Command(
    name = "status",
    description = "Shows the status of the server's continuous backup and content backup.",
    footer = {
      "",
      "Example:",
      "  pinfold backup status",
      "Exits with 1 if it reports an alert, or if no backup is configured."
    })
final class StatusCommand extends ClientCommand {

  static JsonNode ask(ApiClient admin) {
    return admin.get("/v1/backup");
  }

  @Override
  protected ExitCode run() {
    ApiClient admin = server.admin();
    JsonNode status = ask(admin);
    JsonNode content = askContent(admin);
    JsonNode backup = status.path("backup");
    Output output = common.output();
    if (output.isJson()) {
      output.json(content.isObject() ? ((ObjectNode) status).set("content", content) : status);
    } else {
      printBackup(backup, status.path("documents"), output);
      if (content.isObject()) {
        output.line("content");
        ContentStatusCommand.print(content, "  ", output);
      }
      status
          .path("not_covered")
          .properties()
          .forEach(data ->
              output.line(
                  "excluded  " + data.getKey() + "; for a backup, " + data.getValue().asText()));
      printRestore(status.path("restored"), output);
    }
    boolean healthy =
        (backup.isObject() || content.isObject())
            && backup.path("alerts").isEmpty()
            && content.path("alerts").isEmpty();
    return healthy ? ExitCode.DONE : ExitCode.NOT_FOUND;
  }

  /// Returns a missing node if the content backup is off, or the server is too old to have one.
  private static JsonNode askContent(ApiClient admin) {
    try {
      return ContentStatusCommand.ask(admin);
    } catch (ProblemException e) {
      if (e.problem().kind() != Problem.Kind.NOT_FOUND) {
        throw e;
      }
      return MissingNode.getInstance();
    }
  }

  private static void printBackup(JsonNode backup, JsonNode documents, Output output) {
    if (!backup.isObject()) {
      output.line(
          "Continuous backup of the pins is off; set backup.to in the server's configuration.");
      return;
    }
    output.line(
        "to        "
            + backup.path("to").asText()
            + (backup.path("encrypted").asBoolean() ? ", encrypted" : ""));
    printProgress(backup, "", output);
    if (documents.isObject()) {
      output.line("documents");
      printProgress(documents, "  ", output);
    }
    printAlerts(backup, output);
  }

  static void printAlerts(JsonNode backup, Output output) {
    backup
        .path("alerts")
        .properties()
        .forEach(
            alert -> output.line("ALERT     " + alert.getKey() + ": " + alert.getValue().asText()));
  }

  private static void printProgress(JsonNode backup, String indent, Output output) {
    long commit = backup.path("commit").asLong();
    output.line(
        indent
            + "archived  "
            + (commit == 0
                ? "nothing by this server"
                : String.format(
                    Locale.ROOT,
                    "up to commit %d, lag %.1f s",
                    commit,
                    backup.path("lag_ms").asLong() / 1e3)));
    output.line(indent + "base      " + output.time(backup.path("base").asText("none")));
    output.line(indent + "verified  " + output.time(backup.at("/verified/at").asText("not yet")));
  }

  private static void printRestore(JsonNode restored, Output output) {
    if (restored.isObject()) {
      output.line("restored  as of " + restored.path("moment").asText());
    }
    switch (restored.path("role").asText()) {
      case "copy" ->
          output.line(
              "copy      webhooks and feeds are paused until you run: pinfold backup declare-replacement");
      case "test_copy" ->
          output.line(
              "copy      a test copy: it ignores backup.to, sends no webhooks and runs no feeds");
      default -> {}
    }
    if (restored.path("unpins_held").asBoolean()) {
      output.line(
          "unpins    "
              + restored.path("unpins_waiting").asLong()
              + " paused until you run: pinfold backup release-unpins");
    }
  }
}
