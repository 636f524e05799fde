package dev.pinfold.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.DurationText;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.http.exchange.IpfsLink;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `pinfold backup content status`.
@Command(
    name = "status",
    description = "Shows the status of the content backup, or whether it contains a CID.",
    footer = {
      "",
      "Examples:",
      "  pinfold backup content status",
      "  pinfold backup content status CID",
      "Exits with 1 if an alert is firing or, with a CID, if there is no intact copy of it."
    })
final class ContentStatusCommand extends ClientCommand {
  static final String PATH = "/v1/backup/content";

  @Parameters(
      paramLabel = "CID",
      arity = "0..1",
      description = "The root of a current or former pin.")
  @Nullable String cid;

  @Override
  protected ExitCode run() {
    boolean healthy = cid == null ? showBackup() : showPin(IpfsLink.cid(cid).toString());
    return healthy ? ExitCode.DONE : ExitCode.NOT_FOUND;
  }

  static JsonNode ask(ApiClient admin) {
    return admin.get(PATH);
  }

  private boolean showBackup() {
    JsonNode status = ask(server.admin());
    Output output = common.output();
    if (output.isJson()) {
      output.json(status);
    } else {
      print(status, "", output);
    }
    return status.path("alerts").isEmpty();
  }

  private boolean showPin(String root) {
    JsonNode pin = server.admin().get(PATH + "/pins/" + ApiClient.segment(root));
    String state = pin.path("state").asText();
    Output output = common.output();
    output.thing(
        pin,
        state,
        state.equals("absent")
            ? root + " is not in the content backup"
            : "%s is %s in pack %s (%s, %s, written %s)"
                .formatted(
                    root,
                    state,
                    pin.path("pack").asText(),
                    pin.path("mode").asText(),
                    SizeText.of(pin.path("bytes").asLong()),
                    output.time(pin.path("stored").asText())));
    return state.equals("stored");
  }

  static void print(JsonNode status, String indent, Output output) {
    JsonNode backlog = status.path("backlog");
    output.line(
        indent
            + "to        "
            + status.path("to").asText()
            + (status.path("encrypted").asBoolean() ? ", encrypted" : ""));
    output.line(
        indent
            + "stored    "
            + (status.path("ready").asBoolean()
                ? amount(status)
                : "unknown until the manifests are read"));
    output.line(
        indent
            + "backlog   "
            + amount(backlog)
            + (backlog.path("pins").asLong() == 0
                ? ""
                : ", oldest " + duration(backlog.path("age_seconds")))
            + (backlog.path("scanning").asBoolean()
                ? "; the scan of existing pins is not finished"
                : ""));
    output.line(indent + "retention " + duration(status.path("keep_seconds")) + " after an unpin");
    if (backlog.hasNonNull("last_error")) {
      output.line(indent + "error     " + backlog.path("last_error").asText());
    }
    StatusCommand.printAlerts(status, output);
  }

  private static String amount(JsonNode counts) {
    long pins = counts.path("pins").asLong();
    return pins + (pins == 1 ? " pin, " : " pins, ") + SizeText.of(counts.path("bytes").asLong());
  }

  private static String duration(JsonNode seconds) {
    return DurationText.print(Duration.ofSeconds(seconds.asLong()));
  }
}
