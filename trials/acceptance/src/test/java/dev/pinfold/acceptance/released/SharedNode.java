package dev.pinfold.acceptance.released;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import dev.pinfold.cassandra.Ring;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The node of Cassandra that tests share, as a session and as options of a server.
public final class SharedNode {

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private SharedNode() {}

  static CqlSession session() {
    return session(Ring.shared(1));
  }

  /// Connects to a test's own ring.
  public static CqlSession session(Ring ring) {
    return CqlSession.builder()
        .addContactPoints(ring.contactPoints())
        .withLocalDatacenter(ring.dataCentre())
        .withConfigLoader(
            DriverConfigLoader.programmaticBuilder()
                .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, PATIENCE)
                .withDuration(DefaultDriverOption.CONNECTION_INIT_QUERY_TIMEOUT, PATIENCE)
                .build())
        .build();
  }

  /// Options of `pinfold serve` for the pins in a keyspace.
  static String[] options(String keyspace, String... more) {
    InetSocketAddress at = Ring.shared(1).contactPoints().iterator().next();
    String host = at.getAddress().getHostAddress() + ":" + at.getPort();
    List<String> options = new ArrayList<>(List.of("--store", "cql", "--cql-hosts", host));
    for (String setting :
        List.of(
            "keyspace=" + keyspace,
            "development=true",
            "connect-timeout=1m",
            "request-timeout=1m",
            "attempt-timeout=30s")) {
      options.addAll(List.of("--set", "cql." + setting));
    }
    options.addAll(List.of(more));
    return options.toArray(String[]::new);
  }
}
