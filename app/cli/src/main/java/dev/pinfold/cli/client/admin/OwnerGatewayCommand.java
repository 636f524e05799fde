package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.cli.command.Table;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold owner gateway`.
@Command(
    name = "gateway",
    description = "Shows or changes an owner's gateway host, site, access and egress limits.",
    footer = {
      "",
      "Examples:",
      "  pinfold owner gateway alice --host-name alice.example.org --site blog",
      "  pinfold owner gateway alice --access restricted --egress-max 1TB"
    })
final class OwnerGatewayCommand extends ClientCommand {

  @Parameters(index = "0", paramLabel = "OWNER", description = "The owner's name.")
  String owner = "";

  @Option(
      names = "--host-name",
      paramLabel = "NAME",
      description = "The host name that serves only this owner's pins; '' for none.")
  @Nullable String host;

  @Option(
      names = "--aliases",
      paramLabel = "NAME",
      split = ",",
      description =
          "Further host names for the same pins and site, separated by commas; '' for none.")
  @Nullable List<String> aliases;

  @Option(
      names = "--site",
      paramLabel = "PIN-NAME",
      description = "Serve the newest pin with this name at the root of the host; '' for none.")
  @Nullable String site;

  @Option(
      names = "--access",
      paramLabel = "MODE",
      description = "public, or restricted to the owner's tokens and signed links.")
  @Nullable String access;

  @Option(
      names = "--egress-max",
      paramLabel = "SIZE",
      description = "Maximum egress per UTC month, such as 500GB; 0 means unlimited.")
  @Nullable String egressMax;

  @Option(
      names = "--egress-rate",
      paramLabel = "SIZE",
      description = "Maximum egress per second and server, such as 10MiB; 0 means unlimited.")
  @Nullable String egressRate;

  @Option(names = "--revoke-links", description = "Revoke all of the owner's signed links.")
  boolean revokeLinks;

  @Override
  protected ExitCode run() {
    ObjectNode body =
        JsonNodeFactory.instance
            .objectNode()
            .put("host", host)
            .put("site", site)
            .put("access", access)
            .put("egress_bytes_max", size("--egress-max", egressMax))
            .put("egress_bytes_per_second", size("--egress-rate", egressRate));
    body.properties().removeIf(field -> field.getValue().isNull());
    if (aliases != null) {
      aliases.stream().filter(name -> !name.isEmpty()).forEach(body.putArray("aliases")::add);
    }
    ApiClient admin = server.admin();
    String path = "/v1/owners/" + ApiClient.segment(owner);
    JsonNode settings =
        body.isEmpty()
            ? admin.ask("GET", path + "/gateway", null)
            : admin.ask("PATCH", path + "/gateway", body.toString());
    if (revokeLinks) {
      admin.ask("DELETE", path + "/links", null);
    }
    print(Objects.requireNonNull(settings));
    return ExitCode.DONE;
  }

  private @Nullable Long size(String option, @Nullable String text) {
    if (text == null) {
      return null;
    }
    long bytes = dev.pinfold.base.SizeText.parse(text);
    if (bytes < 0) {
      throw common.usage(option + " must be a size such as 1048576, 500GB or 2TiB");
    }
    return bytes;
  }

  private void print(JsonNode settings) {
    try (Table table =
        common
            .output()
            .table(
                Column.whole("OWNER"),
                Column.whole("ACCESS"),
                Column.whole("HOST"),
                Column.number("EGRESS THIS MONTH"),
                Column.number("MAX/MONTH"),
                Column.number("MAX/S"))) {
      table.row(
          settings,
          settings.path("owner").asText(),
          settings.path("access").asText(),
          settings.path("host").asText("-"),
          SizeText.of(settings.path("egress_bytes")),
          limit(settings.path("egress_bytes_max")),
          limit(settings.path("egress_bytes_per_second")));
      settings.path("aliases").forEach(name -> table.remark("alias " + name.asText()));
      switch (settings.path("egress_quota").asText()) {
        case "warning" -> table.remark("80% of this month's egress quota is used");
        case "exceeded" -> table.remark("this month's egress quota is used up; readers get 429");
        default -> {}
      }
      if (settings.hasNonNull("site")) {
        table.remark(
            "site "
                + settings.path("site").asText()
                + ": "
                + settings
                    .path("site_cid")
                    .asText("the owner has no pinned content with this name"));
      }
      if (revokeLinks) {
        table.remark("all signed links are revoked");
      }
    }
  }

  private static String limit(JsonNode bytes) {
    return bytes.asLong() == 0 ? "no limit" : SizeText.of(bytes.asLong());
  }
}
