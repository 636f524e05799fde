package dev.pinfold.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.cli.command.Table;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `pinfold cluster status`.
@Command(
    name = "status",
    description = "Shows the status of all members; works without a leader.",
    footer = {"", "Example:", "  pinfold cluster status", "Exits with 1 if an alert is firing."})
final class StatusCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin ServerOptions server = new ServerOptions();

  static JsonNode ask(ApiClient admin) {
    return Objects.requireNonNull(admin.ask("GET", "/v1/cluster", null));
  }

  @Override
  public Integer call() {
    return print(ask(server.admin()), common.output());
  }

  /// Prints the cluster status and returns the matching exit code.
  static int print(JsonNode status, Output output) {
    if (output.isJson()) {
      output.json(status);
    } else {
      printMembers(status, output);
      output.flush();
      status.path("alerts").forEach(alert -> output.note("ALERT " + alert.asText()));
    }
    return (status.path("alerts").isEmpty() ? ExitCode.DONE : ExitCode.NOT_FOUND).number();
  }

  private static void printMembers(JsonNode status, Output output) {
    try (Table table =
        output.table(
            Column.whole("NAME"),
            Column.whole("ADDRESS"),
            Column.whole("STATE"),
            Column.number("TERM"),
            Column.number("COMMIT"),
            Column.number("LAG"),
            Column.number("LOG"),
            Column.number("FORMAT").wide(),
            Column.whole("FINGERPRINT").wide())) {
      for (JsonNode member : status.path("members")) {
        table.row(
            member,
            member.path("name").asText(),
            member.path("address").asText(),
            member.path("state").asText(),
            member.path("term").asText(),
            member.path("commit").asText(),
            member.path("lag").asText(),
            member.has("log_bytes") ? SizeText.of(member.path("log_bytes").asLong()) : "",
            member.path("format").asText(),
            member.path("fingerprint").asText());
      }
    }
  }
}
