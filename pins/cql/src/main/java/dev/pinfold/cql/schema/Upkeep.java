package dev.pinfold.cql.schema;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.metadata.Node;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.DriverCql;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Checks a keyspace's maintenance: tombstone retention, hinted handoff and repairs. These ensure
/// that a node catches up after an outage and that deleted data does not reappear. Server startup
/// does not depend on these checks.
public final class Upkeep {

  /// Deleted rows of `pins` are kept for ten days: by then each replica must know of them.
  private static final Duration REPAIR_WITHIN = Duration.ofDays(10);

  /// Repairs that are looked at; tools that repair small ranges leave thousands a day.
  private static final int REPAIRS_MAX = 50_000;

  private static final Pattern TIME = Pattern.compile("(\\d{1,12})(ms|s|m|h|d)");

  private static final String REPAIRS =
      "SELECT keyspace_name, columnfamily_names, finished_at, exception_message"
          + " FROM system_distributed.parent_repair_history";

  private final CqlSession session;
  private final CqlConfig config;
  private final Clock clock;
  private final Rights rights;

  public Upkeep(DriverCql cql, Clock clock) {
    this.session = cql.session();
    this.config = cql.config();
    this.clock = clock;
    this.rights = new Rights(session, config);
  }

  /// Runs all checks; none if the keyspace is not there, or has one replica.
  public List<Checked> run() {
    Situation situation = Situation.read(session, config.keyspace());
    KeyspaceState keyspace = situation.keyspace();
    if (keyspace == null
        || keyspace.replicas().values().stream().allMatch(replicas -> replicas == 1)) {
      return List.of();
    }
    List<Checked> found = new ArrayList<>();
    found.add(graces(keyspace));
    found.add(hints(situation.engine()));
    Checked repair = repair(situation);
    if (repair != null) {
      found.add(repair);
    }
    return List.copyOf(found);
  }

  private static Checked graces(KeyspaceState keyspace) {
    String subject = "deleted rows";
    List<String> hasty = keyspace.hasty();
    return hasty.isEmpty()
        ? Checked.fine(subject, "all tables keep tombstones for at least the hint window")
        : Checked.warning(
            subject,
            "a node that is down for longer than gc_grace_seconds misses rows of "
                + String.join(", ", hasty),
            "run \"pinfold cql apply\", which sets it to three hours");
  }

  /// Checks for how long a node that is down is kept what it misses.
  private Checked hints(Engine engine) {
    String subject = "hints";
    boolean scylla = engine.product() == Engine.Product.SCYLLA;
    String key = scylla ? "max_hint_window_in_ms" : "max_hint_window";
    Node node = Situation.leader(session);
    String enabled;
    String window;
    try {
      enabled = engine.setting(session, node, "hinted_handoff_enabled");
      window = engine.setting(session, node, key) + (scylla ? "ms" : "");
    } catch (ProblemException e) {
      return rights.missing(subject, scylla ? "system.config" : "KEYSPACE system_views", e);
    }

    if ("false".equals(enabled)) {
      return Checked.warning(
          subject,
          "hinted handoff is off: a node misses all writes made while it is down",
          "set hinted_handoff_enabled to true, or repair after each outage");
    }
    return seconds(window) < SchemaVersion.GRACE_SECONDS
        ? Checked.warning(
            subject,
            "the hint window is only " + window,
            "set " + key + " to three hours, or repair each node that was down for longer")
        : Checked.fine(subject, "for " + window);
  }

  /// Reads a time as Cassandra writes it; one that is not understood counts as long enough.
  static long seconds(String time) {
    Matcher matcher = TIME.matcher(time);
    if (!matcher.matches()) {
      return Long.MAX_VALUE;
    }
    long number = Long.parseLong(matcher.group(1));
    return switch (matcher.group(2)) {
      case "ms" -> number / 1_000;
      case "s" -> number;
      case "m" -> 60 * number;
      case "h" -> 3_600 * number;
      default -> 86_400 * number;
    };
  }

  /// Returns null for ScyllaDB without tablets, which does not record the repairs of `pins`.
  private @Nullable Checked repair(Situation situation) {
    String subject = "last repair";
    Engine engine = situation.engine();
    boolean scylla = engine.product() == Engine.Product.SCYLLA;
    Instant last;
    try {
      List<Row> tablets =
          engine.prefersTablets()
              ? KeyspaceState.tablets(session, config.keyspace(), "repair_time")
              : List.of();
      if (scylla && tablets.isEmpty()) {
        return null;
      }
      last = scylla ? oldestRepair(tablets) : lastRepair();
    } catch (ProblemException e) {
      return rights.missing(subject, scylla ? "system.tablets" : "KEYSPACE system_distributed", e);
    }
    Instant now = clock.instant();
    if (last != null && last.isAfter(now.minus(REPAIR_WITHIN))) {
      return Checked.fine(subject, last.toString());
    }
    return Checked.warning(
        subject,
        last == null ? "none recorded" : last.toString(),
        "once a week, "
            + (scylla
                ? "on one node: nodetool cluster repair " + config.keyspace()
                : engine.repairing(config.keyspace(), situation.localDataCentre()) + " pins"));
  }

  /// Returns null if a tablet has never been repaired.
  private static @Nullable Instant oldestRepair(List<Row> tablets) {
    Instant oldest =
        tablets.stream()
            .map(row -> Objects.requireNonNullElse(row.getInstant(0), Instant.EPOCH))
            .min(Comparator.naturalOrder())
            .orElseThrow();
    return oldest.equals(Instant.EPOCH) ? null : oldest;
  }

  /// The end of the last one that went well over all tables or `pins`; null if none is known.
  private @Nullable Instant lastRepair() {
    Instant last = null;
    int seen = 0;
    for (Row row : CqlSessions.execute(session, REPAIRS)) {
      Instant end = row.getInstant("finished_at");
      if (end != null
          && row.isNull("exception_message")
          && config.keyspace().equals(row.getString("keyspace_name"))
          && hasPins(row)
          && (last == null || end.isAfter(last))) {
        last = end;
      }
      if (++seen == REPAIRS_MAX) {
        break;
      }
    }
    return last;
  }

  private static boolean hasPins(Row row) {
    var tables = row.getSet("columnfamily_names", String.class);
    return tables == null || tables.isEmpty() || tables.contains("pins");
  }
}
