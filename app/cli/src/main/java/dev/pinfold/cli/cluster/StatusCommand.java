package dev.pinfold.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.cli.command.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/// `pinfold cluster status`.
@Command(
    name = "status",
    description = "Shows the status of all nodes, for pins and documents; works without a leader.",
    footer = {"", "Example:", "  pinfold cluster status", "Exits with 1 if an alert is firing."})
final class StatusCommand extends ClientCommand {

  static JsonNode ask(ApiClient admin) {
    return admin.get("/v1/cluster");
  }

  /// Returns the status, or null if the server's pins are not replicated.
  static @Nullable JsonNode askIfReplicated(ApiClient admin) {
    try {
      return ask(admin);
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.NOT_REPLICATED)) {
        throw e;
      }
      return null;
    }
  }

  @Override
  protected ExitCode run() {
    ApiClient admin = server.admin();
    try {
      return print(ask(admin), common.output());
    } catch (ProblemException notMember) {
      if (!notMember.problem().code().equals(ErrorCodes.NOT_REPLICATED)) {
        throw notMember;
      }
      try {
        return ShardsCommand.print(admin, true, common.output());
      } catch (ProblemException e) {
        throw e.problem().code().equals(ErrorCodes.NO_SHARDS) ? notMember : e;
      }
    }
  }

  /// Prints the cluster status and returns the matching exit code.
  static ExitCode print(JsonNode status, Output output) {
    JsonNode documentAlerts = status.at("/documents/alerts");
    if (output.isJson()) {
      output.json(status);
    } else {
      printMembers(status, output);
      output.flush();
      status.path("alerts").forEach(alert -> output.note("ALERT " + alert.asText()));
      documentAlerts.forEach(alert -> output.note("ALERT documents: " + alert.asText()));
    }
    boolean healthy = status.path("alerts").isEmpty() && documentAlerts.isEmpty();
    return healthy ? ExitCode.DONE : ExitCode.NOT_FOUND;
  }

  private static void printMembers(JsonNode status, Output output) {
    List<Column> columns =
        new ArrayList<>(
            List.of(
                Column.whole("NAME"),
                Column.whole("ADDRESS"),
                Column.whole("STATE"),
                Column.number("TERM"),
                Column.number("COMMIT"),
                Column.number("LAG"),
                Column.number("LOG"),
                Column.number("FORMAT").wide(),
                Column.whole("FINGERPRINT").wide()));
    JsonNode replicas = status.at("/documents/replicas");
    if (replicas.isObject()) {
      columns.add(Column.number("SHARDS"));
    }
    try (Table table = output.table(columns.toArray(Column[]::new))) {
      for (JsonNode member : status.path("members")) {
        String[] cells = {
          member.path("name").asText(),
          member.path("address").asText(),
          member.path("state").asText(),
          member.path("term").asText(),
          member.path("commit").asText(),
          member.path("lag").asText(),
          member.has("log_bytes") ? SizeText.of(member.path("log_bytes").asLong()) : "",
          member.path("format").asText(),
          member.path("fingerprint").asText(),
          replicas.path(member.path("name").asText()).asText()
        };
        table.row(member, Arrays.copyOf(cells, columns.size()));
      }
    }
  }
}
