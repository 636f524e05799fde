package dev.pinfold.cql.session;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.ExecutionInfo;
import com.datastax.oss.driver.api.core.cql.QueryTrace;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.Node;
import dev.pinfold.base.Seldom;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Logs slow statements and those with database warnings, at most once a minute per statement text.
/// An entry has the text without values, the coordinator, and the trace if available.
final class SlowStatements {

  private static final Logger LOG = System.getLogger(SlowStatements.class.getName());
  private static final int EVENTS_MAX = 50;

  private final Slowness rules;
  private final Seldom seldom = new Seldom();

  SlowStatements(Slowness rules) {
    this.rules = rules;
  }

  /// Decides whether the next statement is traced.
  boolean traces() {
    return rules.traced() > 0 && ThreadLocalRandom.current().nextDouble() < rules.traced();
  }

  /// Reports the end of a statement.
  void ended(
      Observer.Operation operation,
      Statement<?> statement,
      @Nullable AsyncResultSet answer,
      @Nullable Failure failure,
      long nanos,
      int retries) {
    if (rules.threshold().isZero() || nanos < rules.threshold().toNanos()) {
      return;
    }
    String text = Tables.text(statement);
    seldom.say(
        text,
        more ->
            log(
                "A statement took %d ms: %s, %s, %d retries, %s: %s%s"
                    .formatted(
                        nanos / 1_000_000,
                        operation,
                        failure == null ? "done" : failure.problem().code(),
                        retries,
                        answer == null ? "no response" : coordinator(answer.getExecutionInfo()),
                        text,
                        more),
                answer));
  }

  private static void log(String line, @Nullable AsyncResultSet answer) {
    if (answer == null || answer.getExecutionInfo().getTracingId() == null) {
      LOG.log(Level.WARNING, line);
      return;
    }
    answer
        .getExecutionInfo()
        .getQueryTraceAsync()
        .whenComplete(
            (trace, error) ->
                LOG.log(
                    Level.WARNING,
                    line
                        + (error == null
                            ? events(trace)
                            : " (its trace cannot be read: " + error.getMessage() + ")")));
  }

  /// Passes on what the database warns of, such as that a read went over many deleted rows.
  void warned(Statement<?> statement, AsyncResultSet answer) {
    List<String> warnings = answer.getExecutionInfo().getWarnings();
    if (!warnings.isEmpty()) {
      String text = Tables.text(statement);
      seldom.say(
          "warning of " + text,
          more ->
              LOG.log(
                  Level.WARNING,
                  "The database warns: " + warnings.getFirst() + more + ": " + text));
    }
  }

  private static String coordinator(ExecutionInfo info) {
    Node node = info.getCoordinator();
    return node == null ? "no node" : node.getEndPoint().toString();
  }

  private static String events(QueryTrace trace) {
    return trace.getEvents().stream()
        .limit(EVENTS_MAX)
        .map(
            event ->
                "%n  %d us %s %s"
                    .formatted(
                        event.getSourceElapsedMicros(),
                        event.getSourceAddress(),
                        event.getActivity()))
        .collect(Collectors.joining());
  }
}
