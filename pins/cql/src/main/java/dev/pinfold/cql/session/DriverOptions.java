package dev.pinfold.cql.session;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.DefaultProtocolVersion;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.config.OptionsMap;
import com.datastax.oss.driver.api.core.config.TypedDriverOption;
import java.time.Duration;
import java.util.List;

/// Configures the driver: its built-in defaults with the changes below.
final class DriverOptions {

  /// Reads; may ask a second node if the first is slow.
  static final String READ = "read";

  /// Serial reads, which settle conditional writes in progress.
  static final String SERIAL = "serial";

  /// Idempotent writes.
  static final String WRITE = "write";

  /// Conditional writes, which are not idempotent.
  static final String DECIDE = "decide";

  /// Schema changes.
  static final String SCHEMA = "schema";

  private static final Duration SCHEMA_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration RECONNECT_FIRST = Duration.ofMillis(500);
  private static final Duration RECONNECT_LONGEST = Duration.ofSeconds(10);
  private static final Duration HEARTBEAT = Duration.ofSeconds(10);
  private static final Duration SCHEMA_WINDOW = Duration.ofMillis(20);
  private static final Duration TICK = Duration.ofMillis(10);
  private static final int PREPARED_PARALLEL = 32;
  private static final int REQUESTS_OF_CONNECTION = 2_048;

  private DriverOptions() {}

  /// @param schema whether the driver loads the schema of the keyspace, as needed to route
  ///     statements to replicas
  static DriverConfigLoader of(CqlConfig config, boolean schema) {
    Patience patience = config.patience();
    Load load = config.load();
    OptionsMap options = OptionsMap.driverDefaults();
    // Version 5 fails with the fields that Cassandra adds to time-outs of conditional writes: the
    // driver closes the connection with all statements in flight. ScyllaDB has version 4.
    options.put(TypedDriverOption.PROTOCOL_VERSION, DefaultProtocolVersion.V4.name());
    options.put(TypedDriverOption.SESSION_NAME, "pinfold");
    options.put(TypedDriverOption.CONFIG_RELOAD_INTERVAL, Duration.ZERO);
    options.put(
        TypedDriverOption.LOAD_BALANCING_POLICY_CLASS,
        config.localDc() == null ? "DcInferringLoadBalancingPolicy" : "DefaultLoadBalancingPolicy");
    if (config.localDc() != null) {
      options.put(TypedDriverOption.LOAD_BALANCING_LOCAL_DATACENTER, config.localDc());
    }
    options.put(TypedDriverOption.CONNECTION_CONNECT_TIMEOUT, patience.connect());
    options.put(TypedDriverOption.CONNECTION_INIT_QUERY_TIMEOUT, patience.connect());
    options.put(TypedDriverOption.CONNECTION_SET_KEYSPACE_TIMEOUT, patience.connect());
    options.put(TypedDriverOption.CONTROL_CONNECTION_TIMEOUT, patience.connect());
    // NodeLog tells once what the driver would tell at each attempt.
    options.put(TypedDriverOption.CONNECTION_WARN_INIT_ERROR, false);
    options.put(TypedDriverOption.CONNECTION_POOL_LOCAL_SIZE, load.connections());
    options.put(TypedDriverOption.CONNECTION_MAX_REQUESTS, REQUESTS_OF_CONNECTION);
    options.put(TypedDriverOption.CONNECTION_MAX_ORPHAN_REQUESTS, REQUESTS_OF_CONNECTION / 4);
    options.put(TypedDriverOption.HEARTBEAT_INTERVAL, HEARTBEAT);
    options.put(TypedDriverOption.HEARTBEAT_TIMEOUT, patience.connect());
    options.put(TypedDriverOption.RECONNECTION_BASE_DELAY, RECONNECT_FIRST);
    options.put(TypedDriverOption.RECONNECTION_MAX_DELAY, RECONNECT_LONGEST);
    // The schema package asks each node itself.
    options.put(TypedDriverOption.CONTROL_CONNECTION_AGREEMENT_TIMEOUT, Duration.ZERO);
    options.put(TypedDriverOption.CONTROL_CONNECTION_AGREEMENT_WARN, false);
    // Finds a cluster again after all its nodes changed their addresses.
    options.put(TypedDriverOption.CONTROL_CONNECTION_RECONNECT_CONTACT_POINTS, true);
    options.put(TypedDriverOption.RESOLVE_CONTACT_POINTS, false);
    options.put(TypedDriverOption.METADATA_SCHEMA_ENABLED, schema);
    // The driver waits for this window after each schema change; a second by default.
    options.put(TypedDriverOption.METADATA_SCHEMA_WINDOW, SCHEMA_WINDOW);
    options.put(TypedDriverOption.METADATA_SCHEMA_REFRESHED_KEYSPACES, List.of(config.keyspace()));
    options.put(TypedDriverOption.REPREPARE_MAX_PARALLELISM, PREPARED_PARALLEL);
    options.put(TypedDriverOption.NETTY_DAEMON, true);
    // A session that is closed has nothing left to say: the default waits two seconds.
    options.put(TypedDriverOption.NETTY_IO_SHUTDOWN_QUIET_PERIOD, 0);
    options.put(TypedDriverOption.NETTY_ADMIN_SHUTDOWN_QUIET_PERIOD, 0);
    options.put(TypedDriverOption.NETTY_TIMER_TICK_DURATION, TICK);
    options.put(TypedDriverOption.MONITOR_REPORTING_ENABLED, false);
    // Writes without a timestamp get that of the coordinator, not of this node.
    options.put(TypedDriverOption.TIMESTAMP_GENERATOR_CLASS, "ServerSideTimestampGenerator");
    options.put(TypedDriverOption.RETRY_POLICY_CLASS, NoRetries.class.getName());
    options.put(TypedDriverOption.REQUEST_PAGE_SIZE, load.pageSize());
    options.put(TypedDriverOption.REQUEST_TIMEOUT, patience.attempt());
    options.put(TypedDriverOption.REQUEST_SERIAL_CONSISTENCY, config.serial().level().name());
    options.put(TypedDriverOption.REQUEST_CONSISTENCY, config.consistency().read().name());
    profile(options, READ, config.consistency().read(), true, patience.attempt());
    if (!patience.speculate().isZero()) {
      options.put(
          READ,
          TypedDriverOption.SPECULATIVE_EXECUTION_POLICY_CLASS,
          "ConstantSpeculativeExecutionPolicy");
      // The limit includes the first attempt.
      options.put(READ, TypedDriverOption.SPECULATIVE_EXECUTION_MAX, 2);
      options.put(READ, TypedDriverOption.SPECULATIVE_EXECUTION_DELAY, patience.speculate());
    }
    profile(options, SERIAL, config.serial().level(), true, patience.attempt());
    // DriverCql sets the page size of each read, because a statement cannot disable paging.
    options.put(READ, TypedDriverOption.REQUEST_PAGE_SIZE, Cql.UNPAGED);
    options.put(SERIAL, TypedDriverOption.REQUEST_PAGE_SIZE, Cql.UNPAGED);
    profile(options, WRITE, config.consistency().write(), true, patience.attempt());
    // Not retried, so one attempt may take the whole time.
    profile(options, DECIDE, config.consistency().write(), false, patience.request());
    profile(options, SCHEMA, config.consistency().read(), false, SCHEMA_TIMEOUT);
    return DriverConfigLoader.fromMap(options);
  }

  private static void profile(
      OptionsMap options,
      String name,
      ConsistencyLevel consistency,
      boolean repeatable,
      Duration timeout) {
    options.put(name, TypedDriverOption.REQUEST_CONSISTENCY, consistency.name());
    options.put(name, TypedDriverOption.REQUEST_DEFAULT_IDEMPOTENCE, repeatable);
    options.put(name, TypedDriverOption.REQUEST_TIMEOUT, timeout);
    // The driver would log a line for each, see SlowStatements.
    options.put(name, TypedDriverOption.REQUEST_LOG_WARNINGS, false);
  }
}
