package dev.pinfold.node.config;

import dev.pinfold.cql.schema.Replication;
import dev.pinfold.cql.session.Consistency;
import dev.pinfold.cql.session.Contact;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.Load;
import dev.pinfold.cql.session.Patience;
import dev.pinfold.cql.session.SerialConsistency;
import dev.pinfold.node.config.value.ConsistencyType;
import dev.pinfold.node.config.value.LogLevel;
import dev.pinfold.node.config.value.Setting;
import dev.pinfold.node.config.value.SettingGroup;
import dev.pinfold.node.config.value.ValueTypes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `cql.*` configuration keys for ScyllaDB and Cassandra. The records that receive the values
/// define their limits.
final class CqlSettings {

  static final String PREFIX = "cql.";

  private static final Duration HOUR = Duration.ofHours(1);

  private static final SettingGroup KEYS = new SettingGroup(PREFIX);

  private CqlSettings() {}

  private static Setting<Duration> wait(
      String name, Duration shortest, String fallback, String about) {
    return KEYS.define(name, ValueTypes.duration(shortest, Patience.LONGEST), fallback, about);
  }

  static final Setting<List<Contact>> HOSTS =
      KEYS.define(
          "hosts",
          ValueTypes.list(
              ValueTypes.problematic(
                  "a node address", "HOST, HOST:PORT, \"[IPV6]:PORT\"", Contact::parse)),
          "[\"127.0.0.1\"]",
          "Contact points, each with a port if it is not 9042. The other nodes are discovered"
              + " from them.");
  static final Setting<String> KEYSPACE =
      KEYS.define(
          "keyspace",
          ValueTypes.matching(
              CqlConfig.KEYSPACE, "a keyspace name", "a letter, then up to 47 of a-z, 0-9 and _"),
          "pinfold",
          "Keyspace that contains the tables. \"pinfold cql apply\" creates it.");
  static final Setting<@Nullable String> LOCAL_DC =
      KEYS.define(
          "local-dc",
          ValueTypes.optional(ValueTypes.tag()),
          "null",
          "Local data centre, whose nodes receive the statements. null if the cluster has"
              + " only one.");
  static final Setting<@Nullable Replication> REPLICATION =
      KEYS.define(
          "replication",
          ValueTypes.optional(
              ValueTypes.problematic(
                  "a list of replication factors", "such as dc1=3,dc2=3", Replication::parse)),
          "null",
          "Replication factor per data centre, used by \"pinfold cql apply\". null keeps the"
              + " current factors.");
  static final Setting<Boolean> DEVELOPMENT =
      KEYS.define(
          "development",
          ValueTypes.flag(),
          "false",
          "Development mode: a single replica is accepted, and the server creates the"
              + " keyspace and its tables automatically.");
  static final Setting<Boolean> ACCEPT_PERIODIC_COMMIT_LOG =
      KEYS.define(
          "accept-periodic-commit-log",
          ValueTypes.flag(),
          "false",
          "Start on Cassandra nodes whose commitlog_sync is periodic. Acknowledged pins are then"
              + " lost if most replicas lose power together.");
  static final Setting<Duration> DAILY_USAGE_KEPT =
      KEYS.define(
          "daily-usage-kept",
          ValueTypes.duration(Duration.ZERO, Duration.ofDays(3_650)),
          "0s",
          "Retention of the per-server usage counters of closed days; 0s keeps them forever."
              + " Bills and reports do not need them.");
  static final Setting<Consistency> CONSISTENCY =
      KEYS.define(
          "consistency",
          new ConsistencyType(),
          "local_quorum",
          "Consistency level for reads and writes. With each_quorum, writes need a quorum in"
              + " every data centre and reads use the local quorum.");
  static final Setting<SerialConsistency> SERIAL =
      KEYS.define(
          "serial-consistency",
          ValueTypes.choice(SerialConsistency.class),
          "local_serial",
          "Serial consistency level for lightweight transactions. All Pinfold nodes on a"
              + " keyspace must use the same level: local_serial if they are all in one data"
              + " centre, otherwise serial.");

  static final Setting<Duration> CONNECT_TIMEOUT =
      wait("connect-timeout", Patience.SHORTEST, "5s", "Timeout for establishing a connection.");
  static final Setting<Duration> REQUEST_TIMEOUT =
      wait(
          "request-timeout",
          Patience.SHORTEST,
          "10s",
          "Total timeout for a statement, including all attempts and backoff.");
  static final Setting<Duration> ATTEMPT_TIMEOUT =
      wait(
          "attempt-timeout",
          Patience.SHORTEST,
          "3s",
          "Timeout for a single attempt. Conditional writes are not retried and use"
              + " request-timeout instead.");
  static final Setting<Duration> SPECULATE_AFTER =
      wait(
          "speculate-after",
          Duration.ZERO,
          "250ms",
          "Delay before a read is also sent to a second node (speculative execution). 0s"
              + " disables this.");
  static final Setting<Long> RETRY_ATTEMPTS =
      KEYS.define(
          "retry.attempts",
          ValueTypes.number(0, Patience.RETRIES_MAX),
          "5",
          "Maximum number of retries of an idempotent statement.");
  static final Setting<Duration> RETRY_FIRST =
      wait(
          "retry.first",
          Patience.SHORTEST,
          "20ms",
          "Backoff before the first retry. It doubles with each retry and is reduced by"
              + " random jitter.");
  static final Setting<Duration> RETRY_LONGEST =
      wait("retry.longest", Patience.SHORTEST, "1s", "Maximum backoff between two attempts.");

  static final Setting<Long> CONNECTIONS =
      KEYS.define(
          "connections",
          ValueTypes.number(1, Load.CONNECTIONS_MAX),
          "2",
          "Number of connections per node. On ScyllaDB, at least one connection is opened per"
              + " shard.");
  static final Setting<Long> IN_FLIGHT =
      KEYS.define(
          "in-flight",
          ValueTypes.number(1, Load.IN_FLIGHT_MAX),
          "1024",
          "Maximum number of statements in flight.");
  static final Setting<Long> WAITING =
      KEYS.define(
          "waiting",
          ValueTypes.number(0, Load.WAITING_MAX),
          "8192",
          "Maximum number of statements queued behind the in-flight limit. Further statements"
              + " are rejected.");
  static final Setting<Long> FAN_OUT =
      KEYS.define(
          "fan-out",
          ValueTypes.number(1, Load.IN_FLIGHT_MAX),
          "128",
          "Maximum number of statements in flight for a single request.");
  static final Setting<Long> PAGE_SIZE =
      KEYS.define(
          "page-size",
          ValueTypes.number(1, Load.PAGE_SIZE_MAX),
          "5000",
          "Maximum number of rows per result page.");

  static final Setting<Long> BREAKER_FAILURES =
      KEYS.define(
          "breaker.failures",
          ValueTypes.number(1, 1_000_000),
          "32",
          "Number of consecutive failed attempts required to open the circuit breaker.");
  static final Setting<Duration> BREAKER_SILENCE =
      wait(
          "breaker.silence",
          Duration.ZERO,
          "2s",
          "Time without any response required to open the circuit breaker.");
  static final Setting<Duration> BREAKER_PAUSE =
      wait(
          "breaker.pause",
          Patience.SHORTEST,
          "500ms",
          "How long the circuit breaker stays open. The time doubles whenever the next"
              + " attempt also fails.");
  static final Setting<Duration> BREAKER_PAUSE_LONGEST =
      wait(
          "breaker.pause-longest",
          Patience.SHORTEST,
          "5s",
          "Maximum time that the circuit breaker stays open.");

  static final Setting<@Nullable String> USER =
      KEYS.define(
          "user",
          ValueTypes.optional(ValueTypes.tag()),
          "null",
          "User name for authentication. null connects without authentication.");
  static final Setting<@Nullable Path> PASSWORD_FILE =
      KEYS.define(
          "password-file",
          ValueTypes.protecting(ValueTypes.file()),
          "null",
          "File with the password for cql.user.");
  static final Setting<Boolean> TLS_ENABLED =
      KEYS.define("tls.enabled", ValueTypes.flag(), "false", "Encrypt connections with TLS.");
  static final Setting<@Nullable Path> TLS_AUTHORITIES =
      KEYS.define(
          "tls.authorities-file",
          ValueTypes.protecting(ValueTypes.file()),
          "null",
          "PEM file with the CA certificates for verifying the nodes. null uses the JVM's"
              + " trust store.");
  static final Setting<@Nullable Path> TLS_CERTIFICATE =
      KEYS.define(
          "tls.certificate-file",
          ValueTypes.protecting(ValueTypes.file()),
          "null",
          "PEM file with the client certificate and its chain. null sends no client"
              + " certificate.");
  static final Setting<@Nullable Path> TLS_KEY =
      KEYS.define(
          "tls.key-file",
          ValueTypes.protecting(ValueTypes.file()),
          "null",
          "PEM file with the unencrypted private key of the client certificate.");
  static final Setting<Boolean> TLS_HOSTNAMES =
      KEYS.define(
          "tls.verify-hostnames",
          ValueTypes.flag(),
          "true",
          "Require each node's certificate to match its address.");

  static final Setting<Duration> SLOW_THRESHOLD =
      KEYS.define(
          "slow-threshold",
          ValueTypes.duration(Duration.ZERO, HOUR),
          "1s",
          "Latency at which a statement is logged as slow. Bound values are not logged. 0s"
              + " disables this log.");
  static final Setting<Double> TRACING =
      KEYS.define(
          "tracing",
          ValueTypes.share(),
          "0",
          "Fraction of statements that the cluster traces. The trace of a slow statement is"
              + " logged with it. Tracing causes extra writes on the cluster.");
  static final Setting<LogLevel> DRIVER_LOG =
      KEYS.define(
          "driver-log",
          ValueTypes.choice(LogLevel.class),
          "warn",
          "Log level of the CQL driver. It is never more verbose than log.level.");

  /// All keys, in the order of the reference.
  static final List<Setting<?>> ALL = List.copyOf(KEYS.all());

  /// Returns the key for a field name that a record's validation error reports.
  static Setting<?> named(String field) {
    for (Setting<?> setting : ALL) {
      if (setting.path().equals(PREFIX + field)) {
        return setting;
      }
    }
    throw new IllegalArgumentException("Unknown key " + PREFIX + field);
  }
}
