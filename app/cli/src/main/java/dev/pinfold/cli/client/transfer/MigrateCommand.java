package dev.pinfold.cli.client.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Progress;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold migrate`.
@Command(
    name = "migrate",
    description = {
      "Migrates all pins to another store without downtime.",
      "The running server copies the pins, replays changes and verifies the target."
          + " \"switch\" then makes the target the active store. Until \"finalise\", you can roll back"
          + " without losing data."
    },
    footer = {
      "",
      "In this order:",
      "  pinfold migrate --to cql --dry-run     check the target and count the pins",
      "  pinfold migrate --to cql               start, and show progress",
      "  pinfold migrate status                 show progress",
      "  pinfold migrate pause|resume|abort     control it before the switch",
      "  pinfold migrate switch                 make the target the active store",
      "  pinfold migrate back                   roll back to the source store",
      "  pinfold migrate finalise               stop using the source store",
      "",
      "The server's configuration must include the connection settings of the target store."
          + " A migration continues if this command is interrupted or the server restarts. After"
          + " \"finalise\", set \"store\" in the configuration to the target store."
    })
public final class MigrateCommand extends ClientCommand {

  private static final String PATH = "/v1/move";
  private static final long LOOK_EVERY_MILLIS = 500;

  /// The operations on a migration, named as in the API.
  enum Step {
    PAUSE,
    RESUME,
    STATUS,
    SWITCH,
    BACK,
    FINALISE,
    ABORT;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Parameters(
      arity = "0..1",
      paramLabel = "STEP",
      description = "The operation on the current migration: ${COMPLETION-CANDIDATES}.")
  @Nullable Step step;

  @Option(
      names = "--from",
      paramLabel = "STORE",
      description = "Fail unless this is the active store.")
  @Nullable String from;

  @Option(names = "--to", paramLabel = "STORE", description = "The target store: embedded or cql.")
  @Nullable String to;

  @Option(
      names = "--rate",
      paramLabel = "PINS",
      description =
          "Maximum pins per second to copy or verify (default: unlimited). Without --to,"
              + " changes the rate of the current migration.")
  @Nullable Integer rate;

  @Option(
      names = "--dry-run",
      description = "Check that the migration is possible without changing anything.")
  boolean dryRun;

  @Option(
      names = "--no-wait",
      description = "Return without waiting for the target store to be ready.")
  boolean noWait;

  @Override
  protected ExitCode run() throws InterruptedException {
    Output output = common.output();
    ApiClient api = server.admin();
    String target = to;
    Step told = step;
    int limit = rate == null ? 0 : rate;
    if (target == null ? told == null && rate == null : told != null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.USAGE,
              "specify --to STORE to start a migration, --rate to change its rate, or one of:"
                  + " pause, resume, status, switch, back, finalise, abort"));
    }
    if (target != null) {
      return begin(api, target, limit, output);
    }
    JsonNode status =
        told == null
            ? api.send("PATCH", PATH, Json.object("rate", limit))
            : told == Step.STATUS ? api.get(PATH) : api.send("POST", PATH + "/" + told, null);
    print(status, output);
    return ExitCode.DONE;
  }

  private ExitCode begin(ApiClient api, String target, int limit, Output output)
      throws InterruptedException {
    String expected = from;
    if (expected != null && expected.equals(target)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID, ErrorCodes.USAGE, "--from and --to name the same store"));
    }
    if (dryRun || expected != null) {
      JsonNode found = api.send("POST", PATH, Json.object("to", target, "dry_run", true));
      String serving = found.path("from").asText();
      if (expected != null && !expected.equals(serving)) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.CONFLICT,
                    ErrorCodes.OTHER_STORE,
                    "the active store is not the one given with --from")
                .with("from", expected)
                .with("serving", serving));
      }
      if (dryRun) {
        output.line(
            output.isJson()
                ? Json.text(found)
                : String.format(
                    "%,d pins can be migrated from %s to %s",
                    found.path("pins").asLong(), serving, target));
        return ExitCode.DONE;
      }
    }
    JsonNode status = api.send("POST", PATH, Json.object("to", target, "rate", limit));
    if (!noWait) {
      status = follow(api, status, output);
    }
    print(status, output);
    return ExitCode.DONE;
  }

  /// Shows progress until the target is ready or the migration is paused or aborted.
  private static JsonNode follow(ApiClient api, JsonNode begun, Output output)
      throws InterruptedException {
    output.note(
        "the migration continues if you interrupt this command; check it with pinfold migrate"
            + " status");
    JsonNode status = begun;
    Set<String> underWay = Set.of("copying", "catching_up", "verifying");
    try (Progress progress = output.progress("pins copied or compared", 0)) {
      while (underWay.contains(status.path("phase").asText())
          && !status.path("paused").asBoolean()) {
        long done = status.path("copied").asLong() + status.path("compared").asLong();
        // Each pin is copied once and then compared once in each direction.
        progress.at(done, done, 3 * status.path("pins").asLong());
        Thread.sleep(LOOK_EVERY_MILLIS);
        status = api.get(PATH);
      }
    }
    return status;
  }

  private static void print(JsonNode status, Output output) {
    if (output.isJson()) {
      output.json(status);
      return;
    }
    String phase = status.path("phase").asText();
    line(output, "move", status.path("from").asText() + " to " + status.path("to").asText());
    line(output, "phase", phase + (status.path("paused").asBoolean() ? ", paused" : ""));
    line(output, "serving", status.path("serving").asText());
    line(output, "pins", String.format("%,d", status.path("pins").asLong()));
    line(output, "copied", String.format("%,d", status.path("copied").asLong()));
    line(
        output,
        "compared",
        String.format(
            "%,d, of which %,d differed",
            status.path("compared").asLong(), status.path("differing").asLong()));
    line(output, "rate", String.format("%,d pins/s", status.path("per_second").asLong()));
    line(output, "changes", status.path("current").asBoolean() ? "caught up" : "catching up");
    if (!status.path("failure").isNull()) {
      line(output, "failure", status.path("failure").asText() + " (retrying)");
    }
    switch (phase) {
      case "ready" -> output.note("next: pinfold migrate switch");
      case "soaking" -> output.note("next: pinfold migrate finalise, or pinfold migrate back");
      case "finalised" ->
          output.note("next: set \"store\" in the configuration to " + status.path("to").asText());
      default -> {}
    }
  }

  private static void line(Output output, String name, String value) {
    output.line(String.format("%-10s %s", name, value));
  }
}
