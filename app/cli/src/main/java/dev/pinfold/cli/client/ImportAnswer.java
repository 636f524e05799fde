package dev.pinfold.cli.client;

import static dev.pinfold.base.Problem.Kind.INVALID;
import static dev.pinfold.base.Problem.Kind.UNAVAILABLE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.Output;
import java.util.Set;
import java.util.function.Consumer;

/// What a server tells of one import, line by line.
///
/// Used by one thread.
final class ImportAnswer {

  /// Reasons for an end that are mistakes of the file or the options.
  private static final Set<String> MISTAKES =
      Set.of("unknown_compression", "unusable_archive", "unknown_column", "no_columns");

  private final String source;
  private final ImportReport report;
  private final Consumer<JsonNode> refused;

  /// The newest line that has counts.
  private JsonNode counts = MissingNode.getInstance();

  private final long skipped;

  /// @param source the name of the file
  /// @param skipped how many lines of it are left out
  /// @param refused takes what was refused, after it was told
  ImportAnswer(String source, long skipped, ImportReport report, Consumer<JsonNode> refused) {
    this.source = source;
    this.skipped = skipped;
    this.report = report;
    this.refused = refused;
  }

  void take(JsonNode line) {
    if (line.path("refused").isObject()) {
      report.refused(source, line.path("refused"));
      refused.accept(line.path("refused"));
    } else if (line.path("different").isObject()) {
      report.different(source, line.path("different"), "was changed here");
    } else if (line.path("missing").isObject()) {
      report.different(source, line.path("missing"), "was removed here");
    } else {
      counts = line;
    }
  }

  /// A count of the newest line.
  long count(String name) {
    return counts.path(name).asLong();
  }

  /// The newest line that has counts.
  JsonNode counts() {
    return counts;
  }

  /// How many lines are done.
  long lines() {
    return Math.max(skipped, count("lines"));
  }

  /// What to do after a failure.
  private String next(Object otherwise) {
    return lines() > skipped
        ? "the first " + lines() + " lines are in: go on with --skip " + lines()
        : otherwise.toString();
  }

  /// The failure of a request, with where to go on.
  ProblemException brokenOff(ProblemException e) {
    Problem problem = e.problem();
    Object known =
        problem
            .details()
            .getOrDefault(
                NextStep.DETAIL,
                problem.kind() == Problem.Kind.CANCELLED
                    ? "nothing is known to be in"
                        + (skipped > 0 ? " behind line " + skipped : "")
                        + ": give the same command again"
                    : "try again");
    return new ProblemException(problem.with(NextStep.DETAIL, next(known)), e);
  }

  /// Throws why the import did not come to its end, if it did not.
  void requireDone() {
    requireDone("go on with --skip " + lines());
  }

  /// Likewise.
  ///
  /// @param usually what to do then, unless the reason says
  void requireDone(String usually) {
    if (counts.path("done").asBoolean()) {
      return;
    }
    String reason = counts.path("reason").asText("import_cut_off");
    String why = counts.path("message").asText("the server ended before the import");
    String next = usually;
    if (counts.path("details") instanceof ObjectNode details) {
      JsonNode known = details.remove(NextStep.DETAIL);
      next = known == null ? next : known.asText().replace("FILE", source);
      why += details.isEmpty() ? "" : " " + details;
    }
    boolean isMistake = reason.startsWith("json_") || MISTAKES.contains(reason);
    throw new ProblemException(
        Problem.of(isMistake ? INVALID : UNAVAILABLE, reason, source + ": " + why)
            .with(NextStep.DETAIL, next));
  }

  /// Prints what came of a file.
  ///
  /// @return whether it had pins, and none was refused
  boolean print(Output output, boolean dryRun) {
    boolean isEmpty = skipped == 0 && entries() == 0;
    if (isEmpty) {
      String message = source + " has no pins: an export that failed leaves such a file";
      output.note(Json.object("file", source, "reason", "no_pins", "message", message), message);
    }
    printCounts(output, dryRun);
    return count("refused") == 0 && !isEmpty;
  }

  private long entries() {
    long entries = count("imported") + count("unchanged") + count("refused");
    for (JsonNode count : counts.path("left_out")) {
      entries += count.asLong();
    }
    return entries;
  }

  private void printCounts(Output output, boolean dryRun) {
    long imported = count("imported");
    long refused = count("refused");
    JsonNode forms = counts.path("forms");
    JsonNode leftOut = counts.path("left_out");
    if (output.isJson()) {
      output.json(
          Json.object(
              "file",
              source,
              "imported",
              imported,
              "refused",
              refused,
              "unchanged",
              count("unchanged"),
              "forms",
              raw(forms),
              "left_out",
              raw(leftOut),
              "without_metadata",
              count("without_metadata"),
              "dry_run",
              dryRun));
      return;
    }
    output.line(
        String.format(
            dryRun
                ? "%s: %,d pins would be imported, %,d refused"
                : "%s: %,d pins imported, %,d refused",
            source,
            imported,
            refused));
    if (dryRun) {
      forms
          .properties()
          .forEach(
              form ->
                  output.line(String.format("  %,d %s", form.getValue().asLong(), form.getKey())));
    }
    tell(output, count("unchanged"), "were there already, and are left as they are");
    tell(
        output,
        leftOut.path("indirect").asLong(),
        "indirect pins left out: the pins above hold them");
    tell(output, leftOut.path("unpinned").asLong(), "left out that the service has unpinned");
    tell(
        output,
        count("without_metadata"),
        "with metadata that this form does not tell: ipfs-cluster-ctl --enc=json pin ls does");
  }

  private static Json.Raw raw(JsonNode counts) {
    return new Json.Raw(counts.isObject() ? Json.text(counts) : "{}");
  }

  private static void tell(Output output, long count, String what) {
    if (count > 0) {
      output.line(String.format("  %,d %s", count, what));
    }
  }
}
