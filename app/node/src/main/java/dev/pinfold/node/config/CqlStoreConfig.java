package dev.pinfold.node.config;

import dev.pinfold.base.DurationText;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.schema.ClusterChecks.Risk;
import dev.pinfold.cql.schema.Replication;
import dev.pinfold.cql.session.Breaking;
import dev.pinfold.cql.session.Contact;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.Credentials;
import dev.pinfold.cql.session.Load;
import dev.pinfold.cql.session.Patience;
import dev.pinfold.cql.session.Slowness;
import dev.pinfold.cql.session.TlsTrust;
import dev.pinfold.node.config.value.LogLevel;
import dev.pinfold.node.config.value.Secret;
import dev.pinfold.node.config.value.SecretFiles;
import dev.pinfold.node.config.value.Setting;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The configuration of the ScyllaDB or Cassandra store.
///
/// @param replication the replication factors; null keeps the current ones
/// @param development whether one replica is accepted and the server creates the tables
/// @param acceptsPeriodicCommitLog whether Cassandra may acknowledge writes before it syncs them
/// @param driverLog the driver's log level
/// @param dailyUsageKept the retention of the usage counters of closed days; zero for no limit
public record CqlStoreConfig(
    CqlConfig session,
    @Nullable Replication replication,
    boolean development,
    boolean acceptsPeriodicCommitLog,
    LogLevel driverLog,
    Duration dailyUsageKept) {

  /// A placeholder for an invalid session configuration, so that the other keys can still be
  /// checked.
  private static final CqlConfig NOWHERE =
      CqlConfig.of(List.of(Contact.parse("127.0.0.1")), "pinfold");

  static CqlStoreConfig read(ConfigReader reader) {
    Patience patience = sound(reader, Patience.DEFAULT, () -> patience(reader));
    Load load = sound(reader, Load.DEFAULT, () -> load(reader));
    Breaking breaking = sound(reader, Breaking.DEFAULT, () -> breaking(reader));
    Slowness slowness = sound(reader, Slowness.DEFAULT, () -> slowness(reader));
    @Nullable Credentials credentials = credentials(reader);
    @Nullable TlsTrust tls = sound(reader, null, () -> tls(reader));
    CqlConfig session =
        sound(
            reader,
            NOWHERE,
            () ->
                new CqlConfig(
                    reader.get(CqlSettings.HOSTS),
                    reader.get(CqlSettings.KEYSPACE),
                    reader.get(CqlSettings.LOCAL_DC),
                    reader.get(CqlSettings.CONSISTENCY),
                    reader.get(CqlSettings.SERIAL),
                    patience,
                    load,
                    breaking,
                    slowness,
                    credentials,
                    tls));
    return new CqlStoreConfig(
        session,
        reader.get(CqlSettings.REPLICATION),
        reader.get(CqlSettings.DEVELOPMENT),
        reader.get(CqlSettings.ACCEPT_PERIODIC_COMMIT_LOG),
        reader.get(CqlSettings.DRIVER_LOG),
        reader.get(CqlSettings.DAILY_USAGE_KEPT));
  }

  /// Returns the risks that the checks of the cluster report as warnings, and not as faults.
  public Set<Risk> acceptedRisks() {
    if (development) {
      return Set.of(Risk.values());
    }
    return acceptsPeriodicCommitLog ? Set.of(Risk.PERIODIC_COMMIT_LOG) : Set.of();
  }

  /// Builds a record. If its validation fails, records an error for the offending key and returns
  /// the fallback.
  private static <T extends @Nullable Object> T sound(
      ConfigReader reader, T fallback, Supplier<T> record) {
    try {
      return record.get();
    } catch (ProblemException e) {
      Problem problem = e.problem();
      Object field = problem.details().get("field");
      if (field == null) {
        throw e;
      }
      reader.wrong(
          CqlSettings.named(field.toString()),
          shown(problem.details().get("value")) + " is not valid",
          String.valueOf(problem.details().get("allowed")));
      return fallback;
    }
  }

  private static String shown(@Nullable Object value) {
    return value instanceof Duration duration
        ? DurationText.print(duration)
        : String.valueOf(value);
  }

  private static Patience patience(ConfigReader reader) {
    return new Patience(
        reader.get(CqlSettings.CONNECT_TIMEOUT),
        reader.get(CqlSettings.REQUEST_TIMEOUT),
        reader.get(CqlSettings.ATTEMPT_TIMEOUT),
        Math.toIntExact(reader.get(CqlSettings.RETRY_ATTEMPTS)),
        reader.get(CqlSettings.RETRY_FIRST),
        reader.get(CqlSettings.RETRY_LONGEST),
        reader.get(CqlSettings.SPECULATE_AFTER));
  }

  private static Load load(ConfigReader reader) {
    return new Load(
        Math.toIntExact(reader.get(CqlSettings.CONNECTIONS)),
        Math.toIntExact(reader.get(CqlSettings.IN_FLIGHT)),
        Math.toIntExact(reader.get(CqlSettings.WAITING)),
        Math.toIntExact(reader.get(CqlSettings.FAN_OUT)),
        Math.toIntExact(reader.get(CqlSettings.PAGE_SIZE)));
  }

  private static Breaking breaking(ConfigReader reader) {
    return new Breaking(
        Math.toIntExact(reader.get(CqlSettings.BREAKER_FAILURES)),
        reader.get(CqlSettings.BREAKER_SILENCE),
        reader.get(CqlSettings.BREAKER_PAUSE),
        reader.get(CqlSettings.BREAKER_PAUSE_LONGEST));
  }

  private static Slowness slowness(ConfigReader reader) {
    return new Slowness(reader.get(CqlSettings.SLOW_THRESHOLD), reader.get(CqlSettings.TRACING));
  }

  private static @Nullable Credentials credentials(ConfigReader reader) {
    String user = reader.get(CqlSettings.USER);
    Secret password = reader.load(CqlSettings.PASSWORD_FILE, SecretFiles::token);
    if (user != null && password != null) {
      return new Credentials(user, password.text());
    }
    if (reader.sound(CqlSettings.USER, CqlSettings.PASSWORD_FILE)
        && (user != null || password != null)) {
      Setting<?> missing = user == null ? CqlSettings.USER : CqlSettings.PASSWORD_FILE;
      Setting<?> given = user == null ? CqlSettings.PASSWORD_FILE : CqlSettings.USER;
      reader.wrong(missing, "must be set together with " + given.path(), "both keys or neither");
    }
    return null;
  }

  private static @Nullable TlsTrust tls(ConfigReader reader) {
    TlsTrust trust =
        new TlsTrust(
            reader.get(CqlSettings.TLS_AUTHORITIES),
            reader.get(CqlSettings.TLS_CERTIFICATE),
            reader.get(CqlSettings.TLS_KEY),
            reader.get(CqlSettings.TLS_HOSTNAMES));
    return reader.get(CqlSettings.TLS_ENABLED) ? trust : null;
  }
}
