package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.cli.command.Subcommands;
import dev.pinfold.cli.command.Table;
import dev.pinfold.cli.command.Watching;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold owner`.
public final class OwnerCommand {

  public static final String NAME = "owner";

  private static final int PAGE = 100;

  private OwnerCommand() {}

  /// Builds the group from the arguments after its name.
  public static CommandLine commandLine(List<String> arguments) {
    Subcommands commands =
        new Subcommands()
            .with("create", Create::new)
            .with("ls", Ls::new)
            .with("show", Show::new)
            .with("set", Set::new)
            .with("gateway", OwnerGatewayCommand::new)
            .with("link", OwnerLinkCommand::new)
            .with("rm", OwnerRemovalCommands.Rm::new)
            .with("hand-over", OwnerRemovalCommands.HandOver::new)
            .with("reopen-usage", ReopenUsageCommand::new);
    return CommandGroup.commandLine(
        NAME,
        commands,
        arguments,
        "Manages owners (tenants) and their quotas.",
        "",
        "Example:",
        "  pinfold owner create alice --pins-max 100000");
  }

  private static Table table(Output output) {
    return output.table(
        Column.whole("NAME"),
        Column.whole("STATUS"),
        Column.number("MAX PINS"),
        Column.number("MAX REQUESTS/S"),
        Column.whole("CREATED"),
        Column.number("STORED"),
        Column.number("MAX STORED"));
  }

  private static void row(Table table, JsonNode owner, Output output) {
    table.row(
        owner,
        owner.path("name").asText(),
        owner.path("leaving").asBoolean()
            ? "leaving"
            : owner.path("suspended").asBoolean() ? "suspended" : "active",
        limit(owner.path("pins_max").asLong()),
        limit(owner.path("requests_per_second").asLong()),
        output.time(owner.path("created").asText()),
        SizeText.of(owner.path("bytes")),
        owner.path("bytes_max").asLong() == 0 ? "no limit" : SizeText.of(owner.path("bytes_max")));
  }

  private static String limit(long max) {
    return max == 0 ? "no limit" : Long.toString(max);
  }

  /// Prints one owner, with its pins by status.
  private static void print(Output output, JsonNode owner) {
    try (Table table = table(output)) {
      row(table, owner, output);
      if (owner.hasNonNull("class")) {
        table.remark("storage class: " + owner.path("class").asText());
      }
      if (!owner.path("allowed_classes").isEmpty()) {
        table.remark("allowed classes: " + Json.joined(owner.path("allowed_classes")));
      }
      for (String field : List.of("tier", "warm_after", "cold_after")) {
        if (owner.hasNonNull(field)) {
          table.remark(field.replace('_', ' ') + ": " + owner.path(field).asText());
        }
      }
      List<String> counts = new ArrayList<>();
      owner
          .path("requests")
          .properties()
          .forEach(status -> counts.add(status.getValue().asText() + " " + status.getKey()));
      if (!counts.isEmpty()) {
        table.remark("pins: " + String.join(", ", counts));
      }
    }
  }

  /// Iterates over all owners.
  ///
  /// @param visit returns false to stop the iteration
  public static void each(ApiClient admin, Predicate<JsonNode> visit) {
    each(admin, false, visit);
  }

  private static void each(ApiClient admin, boolean counts, Predicate<JsonNode> visit) {
    String after = "";
    JsonNode page;
    do {
      page =
          admin.get(
              "/v1/owners?"
                  + (counts ? "counts=true&" : "")
                  + "limit="
                  + PAGE
                  + "&after="
                  + ApiClient.encode(after));

      for (JsonNode owner : page.path("owners")) {
        if (!visit.test(owner)) {
          return;
        }
        after = owner.path("name").asText();
      }
    } while (page.path("owners").size() == PAGE);
  }

  /// Mixin with an owner's quotas, storage classes and tier policy.
  static final class QuotaOptions {
    @Option(
        names = "--pins-max",
        paramLabel = "N",
        description = "Maximum number of pins; 0 means unlimited.")
    @Nullable Long pinsMax;

    @Option(
        names = "--bytes-max",
        paramLabel = "SIZE",
        description = "Maximum stored bytes, such as 500GB or 2TiB; 0 means unlimited.")
    @Nullable String bytesMax;

    @Option(
        names = "--requests-per-second",
        paramLabel = "N",
        description = "Sustained rate limit in requests per second; 0 means unlimited.")
    @Nullable Integer requestsPerSecond;

    @Option(
        names = "--class",
        paramLabel = "CLASS",
        description = "The storage class of the owner's pins; '' for none. Existing pins move.")
    @Nullable String storageClass;

    @Option(
        names = "--allow-classes",
        paramLabel = "CLASS,...",
        description = "Other storage classes that a pin request may name; '' for none.")
    @Nullable String allowedClasses;

    @Option(
        names = "--tier",
        paramLabel = "TIER",
        description = "The tier in which the owner's pins start: hot, warm or cold; '' for none.")
    @Nullable String tier;

    @Option(
        names = "--warm-after",
        paramLabel = "TIME",
        description = "Move content that is unread this long to the warm tier; 0 for never.")
    @Nullable String warmAfter;

    @Option(
        names = "--cold-after",
        paramLabel = "TIME",
        description = "Move content that is unread this long to the cold tier; 0 for never.")
    @Nullable String coldAfter;

    Map<String, Object> body(CommonOptions common) {
      Map<String, Object> body = Json.given("pins_max", pinsMax);
      if (bytesMax != null) {
        long bytes = dev.pinfold.base.SizeText.parse(bytesMax);
        if (bytes < 0) {
          throw common.usage("--bytes-max must be a size such as 1048576, 500GB or 2TiB");
        }
        body.put("bytes_max", bytes);
      }
      body.putAll(Json.given("requests_per_second", requestsPerSecond, "class", storageClass));
      if (allowedClasses != null) {
        body.put(
            "allowed_classes",
            allowedClasses.isEmpty() ? List.of() : List.of(allowedClasses.split(",", -1)));
      }
      body.putAll(Json.given("tier", tier, "warm_after", warmAfter, "cold_after", coldAfter));
      return body;
    }
  }

  /// `pinfold owner create`.
  @Command(
      name = "create",
      description = "Creates an owner.",
      footer = {"", "Example:", "  pinfold owner create alice --pins-max 100000"})
  static final class Create extends ClientCommand {
    @Mixin QuotaOptions quota = new QuotaOptions();

    @Parameters(paramLabel = "OWNER", description = "The owner's name.")
    String owner = "";

    @Override
    protected ExitCode run() {
      Map<String, Object> body = quota.body(common);
      body.put("name", owner);
      print(common.output(), server.admin().send("POST", "/v1/owners", body));
      return ExitCode.DONE;
    }
  }

  /// `pinfold owner ls`.
  @Command(
      name = "ls",
      description = "Lists the owners.",
      footer = {"", "Example:", "  pinfold owner ls"})
  static final class Ls extends ClientCommand {

    @Mixin Watching watching = new Watching();

    @Override
    protected ExitCode run() throws InterruptedException {
      ApiClient admin = server.admin();
      return watching.run(common, () -> print(admin, common.output()));
    }

    private static void print(ApiClient admin, Output output) {
      try (Table table = table(output)) {
        each(
            admin,
            true,
            owner -> {
              row(table, owner, output);
              return true;
            });
      }
    }
  }

  /// `pinfold owner show`.
  @Command(
      name = "show",
      description = "Shows an owner's quotas and pin counts by status.",
      footer = {"", "Example:", "  pinfold owner show alice"})
  static final class Show extends ClientCommand {

    @Parameters(paramLabel = "OWNER", description = "The owner's name.")
    String owner = "";

    @Override
    protected ExitCode run() {
      print(common.output(), server.admin().get("/v1/owners/" + ApiClient.segment(owner)));
      return ExitCode.DONE;
    }
  }

  /// `pinfold owner set`.
  @Command(
      name = "set",
      description = "Changes an owner's quotas, storage class, tier or suspension.",
      footer = {
        "",
        "Examples:",
        "  pinfold owner set alice --suspend",
        "  pinfold owner set alice --tier hot --cold-after 90d"
      })
  static final class Set extends ClientCommand {
    @Mixin QuotaOptions quota = new QuotaOptions();

    @Parameters(paramLabel = "OWNER", description = "The owner's name.")
    String owner = "";

    @Option(names = "--suspend", description = "Suspend the owner, leaving read-only access.")
    boolean suspend;

    @Option(names = "--resume", description = "Restore write access.")
    boolean resume;

    @Override
    protected ExitCode run() {
      Map<String, Object> body = quota.body(common);
      if (suspend || resume) {
        body.put("suspended", suspend);
      }
      if (body.isEmpty() || (suspend && resume)) {
        throw common.usage(
            "specify --pins-max, --bytes-max, --requests-per-second, --class, --allow-classes, --tier, --warm-after, --cold-after, or one of --suspend and --resume");
      }
      print(
          common.output(),
          server.admin().send("PATCH", "/v1/owners/" + ApiClient.segment(owner), body));
      return ExitCode.DONE;
    }
  }
}
