package dev.pinfold.cql.session;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.CqlSessionBuilder;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.InvalidKeyspaceException;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.Node;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Opens sessions.
public final class CqlSessions {

  /// The execution profile of schema changes, which may take long.
  public static final String SCHEMA_PROFILE = DriverOptions.SCHEMA;

  /// Hosts that are tried one after the other to tell why no session comes about.
  private static final int PROBED_MAX = 3;

  private static final int ATTEMPTS = 3;

  private CqlSessions() {}

  /// Connects to the keyspace of a store.
  ///
  /// @throws ProblemException `store_keyspace_missing`, `store_unavailable`, `store_denied`,
  ///     `store_local_dc_unclear`, `store_local_dc_unknown`
  public static DriverCql open(CqlConfig config, Observer observer) {
    return new DriverCql(session(config, true), config, observer);
  }

  /// Connects without a keyspace and without notifications of schema changes: for creating
  /// keyspaces and tables.
  ///
  /// @throws ProblemException as [#open]
  public static CqlSession administration(CqlConfig config) {
    return session(config, false);
  }

  /// Executes a statement about the cluster or the keyspace that may be repeated; up to three
  /// times, as while it is not yet known that a node is down.
  ///
  /// @throws ProblemException `store_denied`, `store_statement_refused`, `store_timeout`,
  ///     `store_unavailable`
  public static ResultSet execute(CqlSession session, Statement<?> statement) {
    for (int attempt = 1; ; attempt++) {
      try {
        return session.execute(statement);
      } catch (DriverException e) {
        Failure failure = Failure.of(e);
        if (!failure.repeatable() || attempt == ATTEMPTS) {
          throw new ProblemException(failure.problem(), e);
        }
      }
    }
  }

  /// Executes a statement that has no bound values.
  public static ResultSet execute(CqlSession session, String statement) {
    return execute(session, SimpleStatement.newInstance(statement));
  }

  private static CqlSession session(CqlConfig config, boolean keyspace) {
    CqlSessionBuilder builder =
        CqlSession.builder()
            .withConfigLoader(DriverOptions.of(config, keyspace))
            .addNodeStateListener(new NodeLog())
            .addContactPoints(config.hosts().stream().map(Contact::address).toList());
    if (keyspace) {
      builder = builder.withKeyspace(CqlIdentifier.fromInternal(config.keyspace()));
    }
    Credentials credentials = config.credentials();
    if (credentials != null) {
      builder = builder.withAuthCredentials(credentials.user(), credentials.password());
    }
    if (config.tls() != null) {
      builder = builder.withSslEngineFactory(new TlsEngines(config.tls()));
    }
    CqlSession session;
    try {
      session = builder.build();
    } catch (InvalidKeyspaceException e) {
      throw new ProblemException(
          Problem.of(
                  Kind.NOT_FOUND,
                  ErrorCodes.STORE_KEYSPACE_MISSING,
                  "The keyspace does not exist: create it with \"pinfold cql apply\".")
              .with("keyspace", config.keyspace()),
          e);
    } catch (RuntimeException e) {
      throw unreachable(config, e);
    }
    try {
      checkDataCentre(config, session);
      return session;
    } catch (RuntimeException e) {
      session.close();
      throw e;
    }
  }

  private static ProblemException unreachable(CqlConfig config, RuntimeException e) {
    Failure failure = Failure.of(e);
    boolean silent =
        !failure.answered()
            && config.hosts().stream()
                .limit(PROBED_MAX)
                .noneMatch(host -> listens(host, config.patience().connect()));
    Problem problem =
        silent
            ? Problem.of(
                Kind.UNAVAILABLE,
                ErrorCodes.STORE_UNREACHABLE,
                "Cannot connect to the database at the configured address: check cql.hosts, or start"
                    + " the database.")
            : failure.problem();
    return new ProblemException(
        problem.with(
            "hosts",
            config.hosts().stream().map(Contact::toString).collect(Collectors.joining(", "))),
        e);
  }

  /// The driver does not tell a closed port from a node that is busy.
  private static boolean listens(Contact host, Duration timeout) {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(host.host(), host.port()), Math.toIntExact(timeout.toMillis()));
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static void checkDataCentre(CqlConfig config, CqlSession session) {
    Set<String> known =
        session.getMetadata().getNodes().values().stream()
            .map(Node::getDatacenter)
            .filter(Objects::nonNull)
            .collect(Collectors.toCollection(TreeSet::new));
    @Nullable String local = config.localDc();
    if (local == null && known.size() > 1) {
      throw new ProblemException(
          Problem.of(
                  Kind.INVALID,
                  ErrorCodes.STORE_LOCAL_DC_UNCLEAR,
                  "The cluster has several data centres: select one with local-dc.")
              .with("data-centres", List.copyOf(known)));
    }
    if (local != null && !known.contains(local)) {
      throw new ProblemException(
          Problem.of(
                  Kind.INVALID,
                  ErrorCodes.STORE_LOCAL_DC_UNKNOWN,
                  "The cluster has no data centre with this name.")
              .with("local-dc", local)
              .with("data-centres", List.copyOf(known)));
    }
  }
}
