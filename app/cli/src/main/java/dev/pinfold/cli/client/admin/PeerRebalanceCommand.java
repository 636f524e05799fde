package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.PeerNames;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.JsonTable;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.cli.command.SizeText;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold peer rebalance`.
@Command(
    name = "rebalance",
    description = "Evens out the peers' allocated bytes relative to their capacity.",
    footer = {
      "",
      "Examples:",
      "  pinfold peer rebalance --dry-run",
      "  pinfold peer rebalance --rate 50MB --wait",
      "  pinfold peer rebalance --continuous",
      "It succeeds when every eligible peer is within a tenth of the mean, or no allowed move"
          + " helps. It pauses while pins are under-replicated."
    })
final class PeerRebalanceCommand extends ClientCommand {
  private static final String PATH = "/v1/rebalance";

  @Mixin WaitOptions waiting = new WaitOptions();

  @Option(
      names = "--rate",
      paramLabel = "SIZE",
      description = "Maximum bytes per second, such as 50MB (default: no limit).")
  @Nullable String rate;

  @Option(names = "--continuous", description = "Keep the peers balanced until --stop.")
  boolean continuous;

  @Option(names = "--dry-run", description = "Show the planned result, and move nothing.")
  boolean dryRun;

  @Option(names = "--status", description = "Show the last rebalance, and start none.")
  boolean status;

  @Option(names = "--stop", description = "Stop the rebalance. Moves in flight finish.")
  boolean stop;

  @Override
  protected ExitCode run() throws InterruptedException {
    waiting.start(common, server);
    boolean wait = waiting.isRequested();
    if (Stream.of(dryRun, status, stop, continuous || rate != null).filter(given -> given).count()
            > 1
        || (wait && (dryRun || stop))) {
      throw common.usage("use --dry-run or --stop alone, and --status alone or with --wait");
    }
    long bytesPerSecond =
        rate == null ? 0 : dev.pinfold.base.SizeText.parse(rate.replaceFirst("/s$", ""));
    if (bytesPerSecond < 0) {
      throw common.usage("--rate must be a size, such as 50MB");
    }
    ApiClient admin = server.admin();
    Output output = common.output();
    if (dryRun) {
      printPlan(admin, output);
      return ExitCode.DONE;
    }

    JsonNode job =
        status || stop
            ? admin.send(stop ? "DELETE" : "GET", PATH, null)
            : admin.send(
                "PUT",
                PATH,
                Json.object("bytes_per_second", bytesPerSecond, "continuous", continuous));
    try (Progress progress = output.progress("replicas", 0)) {
      while (wait && isActive(job) && waiting.pause(output)) {
        job = waiting.get(admin, PATH);
        boolean paused = job.path("state").asText().equals("paused");
        waiting.report(
            List.of(isActive(job) ? (paused ? "paused: " : "") + job.path("reason").asText() : ""),
            progress,
            output);
        long moved = job.path("moved_bytes").asLong();
        progress.at(
            job.path("moved_pins").asLong(), moved, moved + job.path("remaining_bytes").asLong());
      }
    }
    String state = job.path("state").asText();
    output.thing(job, state, describe(job));
    return wait && (isActive(job) || state.equals("stopped")) ? ExitCode.NOT_FOUND : ExitCode.DONE;
  }

  private static boolean isActive(JsonNode job) {
    return List.of("running", "paused").contains(job.path("state").asText());
  }

  private static String describe(JsonNode job) {
    String reason = job.path("reason").asText();
    return "%srebalance %s: moved %d replicas (%s)%s%s"
        .formatted(
            job.path("continuous").asBoolean() ? "continuous " : "",
            job.path("state").asText(),
            job.path("moved_pins").asLong(),
            size(job, "moved_bytes"),
            isActive(job) ? ", about " + size(job, "remaining_bytes") + " left" : "",
            reason.isEmpty() ? "" : "; " + reason);
  }

  private static void printPlan(ApiClient admin, Output output) {
    JsonNode plan = admin.get(PATH + "/plan");
    if (output.isJson()) {
      output.json(plan);
      return;
    }
    PeerNames names = PeerNames.of(admin);
    boolean exact = plan.path("exact").asBoolean();
    new JsonTable(output)
        .add(Column.whole("PEER"), peer -> names.shown(peer.path("id").asText()))
        .add(Column.number("CAPACITY"), peer -> size(peer, "capacity_bytes"))
        .add(Column.number("ALLOCATED"), peer -> size(peer, "allocated_bytes"))
        .add(Column.number("PLANNED"), peer -> exact ? size(peer, "planned_bytes") : "?")
        .print(plan.path("peers"));
    output.note(
        "would move %s%d replicas (%s)%s"
            .formatted(
                exact ? "" : "about ",
                plan.path("pins").asLong(),
                size(plan, "bytes"),
                exact && !plan.path("balanced").asBoolean()
                    ? "; no further allowed move improves the balance"
                    : ""));
  }

  private static String size(JsonNode json, String field) {
    return SizeText.of(json.path(field));
  }
}
