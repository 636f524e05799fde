package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.PeerNames;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Table;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `pinfold peer gateway`.
@Command(
    name = "gateway",
    description = "Shows or approves the addresses from which the gateway reads content.",
    footer = {
      "",
      "Examples:",
      "  pinfold peer gateway",
      "  pinfold peer gateway ams1 --approve http://10.0.0.7:8080"
    })
final class PeerGatewayCommand extends ClientCommand {
  private static final int NAME_LEAST = 10;
  private static final Duration POLL = Duration.ofMillis(200);

  /// Covers the timeout of a probe.
  private static final int POLLS_MAX = 50;

  @Spec @Nullable CommandSpec spec;

  @Parameters(paramLabel = "PEER", arity = "0..1", description = PeerCommand.PEER)
  @Nullable String peer;

  @Option(
      names = "--approve",
      paramLabel = "URL",
      description = "Use this address of the daemon's gateway, whatever the agent reports.")
  @Nullable String url;

  @Option(names = "--disable", description = "Serve no content from the peer.")
  boolean disable;

  @Option(
      names = "--auto",
      description = "Use the address that the agent reports, if it needs no approval.")
  boolean auto;

  @Override
  protected ExitCode run() throws InterruptedException {
    long changes = Stream.of(url != null, disable, auto).filter(given -> given).count();
    if (changes > (peer == null ? 0 : 1)) {
      throw new ParameterException(
          Objects.requireNonNull(spec).commandLine(),
          "A change requires a PEER and exactly one of --approve, --disable and --auto.");
    }
    ApiClient admin = server.admin();
    String id = peer == null ? "" : PeerNames.of(admin).id(peer);
    if (changes > 0) {
      admin.ask(
          "PUT",
          "/v1/peers/" + ApiClient.segment(id) + "/gateway",
          Json.text(url == null ? Json.object("disabled", disable) : Json.object("url", url)));
    }
    List<JsonNode> gateways = list(admin, id);
    for (int polls = 0;
        polls < POLLS_MAX && isProbing(gateways) && !common.interruption().await(POLL);
        polls++) {
      gateways = list(admin, id);
    }
    try (Table table =
        common
            .output()
            .table(
                Column.text("PEER", NAME_LEAST),
                Column.whole("STATE"),
                Column.whole("URL"),
                Column.whole("SET BY"))) {
      gateways.forEach(gateway -> print(gateway, table));
    }
    return ExitCode.DONE;
  }

  private List<JsonNode> list(ApiClient admin, String id) {
    JsonNode found = admin.get("/v1/peer-gateways");
    if (!found.path("enabled").asBoolean()) {
      common.output().note("the gateway is off, so no address is probed; set gateway.listen");
    }
    return found
        .path("peers")
        .valueStream()
        .filter(gateway -> id.isEmpty() || gateway.path("id").asText().equals(id))
        .sorted(Comparator.comparing(gateway -> gateway.path("name").asText()))
        .toList();
  }

  private static boolean isProbing(List<JsonNode> gateways) {
    return gateways.stream().anyMatch(gateway -> gateway.path("state").asText().equals("probing"));
  }

  private static void print(JsonNode gateway, Table table) {
    String name = gateway.path("name").asText();
    String state = gateway.path("state").asText();
    table.row(
        gateway,
        name.isEmpty() ? gateway.path("id").asText() : name,
        state,
        gateway.path("url").asText(),
        gateway.path("approved").asBoolean() || state.equals("disabled") ? "operator" : "agent");
    String reason = gateway.path("reason").asText();
    if (!reason.isEmpty()) {
      table.remark(reason);
    }
  }
}
