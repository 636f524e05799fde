package dev.pinfold.cli.client.transfer;

import static dev.pinfold.base.Problem.Kind.INVALID;
import static dev.pinfold.base.Problem.Kind.UNAVAILABLE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.Output;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Consumes the streamed response of one import and reports its result.
///
/// Not thread-safe.
final class ImportResponse {

  /// Failure codes that are caused by the file or the options, not by the server.
  private static final Set<String> MISTAKES =
      Set.of(
          ErrorCodes.UNKNOWN_COMPRESSION,
          ErrorCodes.TOO_COMPRESSED,
          ErrorCodes.UNUSABLE_ARCHIVE,
          ErrorCodes.NOT_UTF8,
          ErrorCodes.UNKNOWN_LINE_FORMAT,
          ErrorCodes.UNKNOWN_COLUMN,
          ErrorCodes.NO_COLUMNS);

  private final String source;
  private final ImportReport report;
  private final Consumer<JsonNode> refused;

  /// The most recent progress line.
  private JsonNode counts = MissingNode.getInstance();

  private final long skipped;

  /// @param source the name of the file
  /// @param skipped the number of leading lines that were skipped
  /// @param refused receives each rejected entry after it has been reported
  ImportResponse(String source, long skipped, ImportReport report, Consumer<JsonNode> refused) {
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
      report.different(source, line.path("different"), "was changed in Pinfold");
    } else if (line.path("missing").isObject()) {
      report.different(source, line.path("missing"), "was removed in Pinfold");
    } else {
      counts = line;
      if (line.has("ignored")) {
        report.ignored(source, line.path("ignored"));
      }
    }
  }

  /// Returns a counter from the most recent progress line.
  long count(String name) {
    return counts.path(name).asLong();
  }

  /// Returns the number of input lines processed.
  long lines() {
    return Math.max(skipped, count("lines"));
  }

  /// Returns the hint to show after a failure.
  private String next(Object otherwise) {
    return lines() > skipped
        ? "the first " + lines() + " lines were imported: resume with --skip " + lines()
        : otherwise.toString();
  }

  /// Adds a hint on how to resume to a request failure.
  ProblemException brokenOff(ProblemException e) {
    Problem problem = e.problem();
    Object known =
        problem
            .details()
            .getOrDefault(
                NextStep.DETAIL,
                problem.kind() == Problem.Kind.CANCELLED
                    ? "no lines are confirmed as imported"
                        + (skipped > 0 ? " after line " + skipped : "")
                        + ": run the same command again"
                    : "try again");
    return new ProblemException(problem.with(NextStep.DETAIL, next(known)), e);
  }

  /// Throws if the import did not complete.
  void requireDone() {
    requireDone("resume with --skip " + lines());
  }

  /// Throws if the import did not complete.
  ///
  /// @param usually the hint to show unless the server supplied one
  void requireDone(String usually) {
    if (counts.path("done").asBoolean()) {
      return;
    }
    String reason = counts.path("reason").asText(ErrorCodes.IMPORT_CUT_OFF);
    String why =
        counts
            .path("message")
            .asText("the server closed the connection before the import finished");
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

  /// Prints the result for one file.
  ///
  /// @return whether the file contained pins and none was rejected
  boolean print(Output output, boolean dryRun) {
    boolean isEmpty = skipped == 0 && entries() == 0;
    if (isEmpty) {
      String message =
          source + " contains no pins; check whether the export that created it failed";
      output.note(Json.object("file", source, "reason", "no_pins", "message", message), message);
    }
    if (counts.has("unused_columns")) {
      String message =
          source
              + ": no name column was recognized, so the pins have no names. To choose one, use --name-from with one of: "
              + counts
                  .path("unused_columns")
                  .valueStream()
                  .map(JsonNode::asText)
                  .collect(Collectors.joining(", "));
      output.note(
          Json.object("file", source, "reason", "no_name_column", "message", message), message);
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
                ? "%s: %,d pins would be imported, %,d rejected"
                : "%s: %,d pins imported, %,d rejected",
            source,
            imported,
            refused));
    if (dryRun) {
      forms
          .properties()
          .forEach(form ->
              output.line(String.format("  %,d %s", form.getValue().asLong(), form.getKey())));
    }
    tell(output, count("unchanged"), "already existed and were left unchanged");
    tell(
        output,
        leftOut.path("indirect").asLong(),
        "indirect pins skipped: recursive pins cover them");
    tell(
        output,
        leftOut.path("unpinned").asLong(),
        "skipped because the source service has unpinned them");
    tell(
        output,
        count("without_metadata"),
        "have metadata that this format omits; export with ipfs-cluster-ctl --enc=json pin ls"
            + " to keep it");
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
