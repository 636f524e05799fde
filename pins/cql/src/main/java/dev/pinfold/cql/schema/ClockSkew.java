package dev.pinfold.cql.schema;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import dev.pinfold.cql.session.CqlSessions;
import java.time.Clock;
import java.time.Duration;
import java.util.Objects;

/// Clock skew between a database node and this node.
///
/// @param ahead how far the database node's clock is ahead; negative if it is behind
/// @param uncertainty the maximum error, which is half the round-trip time
record ClockSkew(Duration ahead, Duration uncertainty) {

  /// Maximum skew. Versions of pins are times of nodes.
  static final Duration ALLOWED = Duration.ofSeconds(1);

  private static final int TRIES = 3;
  private static final String NOW = "SELECT now() FROM system.local";

  /// Measures a few times and keeps the result of the quickest round trip.
  static ClockSkew of(CqlSession session, Node node, Clock clock) {
    ClockSkew best = null;
    for (int i = 0; i < TRIES; i++) {
      ClockSkew one = ask(session, node, clock);
      if (best == null || one.uncertainty.compareTo(best.uncertainty) < 0) {
        best = one;
      }
    }
    return Objects.requireNonNull(best);
  }

  private static ClockSkew ask(CqlSession session, Node node, Clock clock) {
    long asked = clock.millis();
    var row = CqlSessions.execute(session, SimpleStatement.newInstance(NOW).setNode(node)).one();
    long answered = clock.millis();
    long there =
        Uuids.unixTimestamp(Objects.requireNonNull(Objects.requireNonNull(row).getUuid(0)));
    return new ClockSkew(
        Duration.ofMillis(there - (asked + answered) / 2),
        // Times are cut to milliseconds.
        Duration.ofMillis((answered - asked + 1) / 2 + 1));
  }

  /// Returns whether the skew certainly exceeds the maximum.
  boolean isTooLarge() {
    return ahead.abs().minus(uncertainty).compareTo(ALLOWED) > 0;
  }

  @Override
  public String toString() {
    return ahead.toMillis() + " ms (+/- " + uncertainty.toMillis() + " ms)";
  }
}
