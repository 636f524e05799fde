package dev.pinfold.cli.client.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.PinPaths;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Interruption;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.Output;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.AbstractList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Synchronises pins from a running IPFS Cluster in repeated rounds.
///
/// ```
///  old cluster --list--> now ---differences to---> seen
///                                    |
///                       POST /v1/import {"before","after"}   the server does a change only
///                                                            where the pin is as `before`
/// ```
///
/// Pins that were changed in Pinfold in the meantime are therefore left alone.
///
/// Not thread-safe.
final class Takeover {

  /// The timeout for the final round after Ctrl-C.
  private static final Duration PATIENCE = Duration.ofMinutes(30);

  private final String source;
  private final SourceCluster old;
  private final ApiClient server;
  private final Map<String, @Nullable Object> parameters;
  private final TakeoverState state;
  private final CommonOptions common;
  private final ImportReport report;

  /// @param source the URL of the source cluster
  /// @param parameters the query parameters of each import
  Takeover(
      String source,
      SourceCluster old,
      ApiClient server,
      Map<String, @Nullable Object> parameters,
      TakeoverState state,
      CommonOptions common,
      ImportReport report) {
    this.source = source;
    this.old = old;
    this.server = server;
    this.parameters = parameters;
    this.state = state;
    this.common = common;
    this.report = report;
  }

  private boolean isDryRun() {
    return parameters.get("dry-run") != null;
  }

  /// Runs one round and compares the result with the source's listing.
  ///
  /// @return [ExitCode#DONE] only if every pin of the source is identical in Pinfold
  ExitCode once() throws IOException {
    long count = list();
    Set<String> refused = sync(count);
    boolean matches = isDryRun() || compare(count, refused);
    advance(refused);
    if (!refused.isEmpty()) {
      return ExitCode.INVALID;
    }
    return matches ? ExitCode.DONE : ExitCode.NOT_FOUND;
  }

  /// Runs rounds until interrupted, then [a final one][#once] that starts after the interruption.
  ExitCode follow(Duration pause) throws IOException, InterruptedException {
    Interruption interruption = common.interruption();
    interruption.watchAsEnd(PATIENCE);
    common.output().note("press Ctrl-C to run a final round, report the differences and exit");
    // Invalid options fail the first round. Later failures may be transient.
    advance(sync(list()));
    while (!interruption.await(pause)) {
      try {
        advance(sync(list()));
      } catch (ProblemException e) {
        Problem problem = e.problem();
        common
            .output()
            .note(
                Json.object("reason", problem.code(), "message", problem.message()),
                "a round failed: " + problem.message());
      }
    }
    return once();
  }

  /// Applies the changes between the previous listing and the current one.
  ///
  /// @return the CIDs of the rejected changes
  private Set<String> sync(long count) {
    Set<String> refused = new LinkedHashSet<>();
    ImportResponse answer =
        new ImportResponse(source, 0, report, entry -> refused.add(entry.path("cid").asText()));
    send(parameters, state::changes, answer, Set.of());
    print(count, answer);
    common.output().flush();
    report.end();
    return refused;
  }

  private void advance(Set<String> refused) throws IOException {
    if (!isDryRun()) {
      state.advance(refused);
    }
  }

  private long list() throws IOException {
    long count;
    try (PartitionedPinset.Writer writer = state.write()) {
      old.pins(writer::add);
      count = writer.count();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    if (count == 0 && state.hasPins()) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.OLD_CLUSTER_EMPTY,
                  source + " now lists no pins; no pins were removed from Pinfold")
              .with(NextStep.DETAIL, "check whether the source cluster has lost its state"));
    }
    return count;
  }

  /// Reports how the pins in Pinfold differ from the source's complete current listing.
  ///
  /// @param count the number of pins in that listing
  /// @param reported the CIDs whose rejection has already been reported
  /// @return whether all of those pins are identical in Pinfold
  private boolean compare(long count, Set<String> reported) {
    Map<String, @Nullable Object> dry = new LinkedHashMap<>(parameters);
    dry.put("dry-run", true);
    ImportResponse answer = new ImportResponse(source, 0, report, _ -> {});
    send(dry, state::all, answer, reported);
    long same = answer.count("unchanged");
    long different = answer.count("different");
    long missing = count - same - different;
    long more = Math.max(0, answer.count("requests") - same - different);
    Output output = common.output();
    if (output.isJson()) {
      output.json(
          Json.object(
              "from",
              source,
              "same",
              same,
              "different",
              different,
              "missing",
              missing,
              "more",
              more));
    } else {
      output.line(
          String.format(
              "%,d pins identical, %,d different, %,d only in the source, %,d only in Pinfold",
              same, different, missing, more));
    }
    report.end();
    return same == count;
  }

  private void print(long count, ImportResponse answer) {
    Output output = common.output();
    long imported = answer.count("imported");
    long removed = answer.count("removed");
    long refused = answer.count("refused");
    if (output.isJson()) {
      output.json(
          Json.object(
              "from",
              source,
              "pins",
              count,
              "imported",
              imported,
              "removed",
              removed,
              "refused",
              refused,
              "dry_run",
              isDryRun()));
    } else if (imported + removed + refused > 0 || state.isNew()) {
      output.line(
          String.format(
              isDryRun()
                  ? "%s: of %,d pins %,d would be imported, %,d removed, %,d rejected"
                  : "%s: of %,d pins %,d imported, %,d removed, %,d rejected",
              source,
              count,
              imported,
              removed,
              refused));
    }
  }

  // ---- request body

  /// Produces the import lines for one part.
  private interface Lines {
    String of(int part) throws IOException;
  }

  /// @param reported the CIDs whose entries in the response are skipped
  private void send(
      Map<String, @Nullable Object> with,
      Lines lines,
      ImportResponse answer,
      Set<String> reported) {
    // Each part is generated only after the previous one has been sent.
    List<InputStream> parts =
        new AbstractList<>() {
          @Override
          public InputStream get(int part) {
            try {
              return new ByteArrayInputStream(lines.of(part).getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }

          @Override
          public int size() {
            return PartitionedPinset.COUNT;
          }
        };
    InputStream body = new SequenceInputStream(Collections.enumeration(parts));
    server.exchange(
        "POST",
        "/v1/import" + PinPaths.query(with),
        body,
        line -> {
          // Line numbers refer to generated input and would mean nothing to the user.
          line.forEach(told -> withoutLine(told));
          JsonNode cid = line.findValue("cid");
          if (cid == null || line.has("done") || !reported.contains(cid.asText())) {
            answer.take(line);
          }
        });
    answer.requireDone();
  }

  private static void withoutLine(JsonNode told) {
    if (told instanceof ObjectNode entry) {
      entry.remove("line");
    }
  }
}
