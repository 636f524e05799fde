package dev.pinfold.feeds.databases;

import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.neo4j.driver.AuthTokens;
import org.neo4j.driver.Config;
import org.neo4j.driver.Driver;
import org.neo4j.driver.GraphDatabase;
import org.neo4j.driver.Session;
import org.neo4j.driver.SessionConfig;
import org.neo4j.driver.Transaction;
import org.neo4j.driver.TransactionConfig;
import org.neo4j.driver.exceptions.Neo4jException;

/// Stores pins or documents as a graph in a Neo4j database. Each batch is a transaction that first
/// raises the fencing token on the feed's node `(:PinfoldFeed)`, which locks out older writers.
public final class Neo4jSink implements Sink {
  private static final Pace PACE =
      new Pace(100, 2_000, Duration.ofMillis(500), Duration.ofSeconds(10));

  /// The first SET takes the lock.
  private static final String FENCE =
      "MERGE (f:PinfoldFeed {id: $feed}) SET f.id = $feed WITH f WHERE coalesce(f.stamp, 0) <= $stamp SET f.stamp = $stamp RETURN 1";

  private final Remote remote;
  private final String database;
  private final GraphModel model;

  /// Creates a sink for pins.
  public Neo4jSink(Remote remote, String database) {
    this(remote, database, new PinGraph());
  }

  /// Creates a sink for documents.
  public Neo4jSink(
      Remote remote, String database, GraphMapping mapping, List<DocumentField> properties) {
    this(remote, database, DocumentGraph.of(mapping, properties));
  }

  private Neo4jSink(Remote remote, String database, GraphModel model) {
    this.remote = remote;
    this.database = database;
    this.model = model;
  }

  @Override
  public Pace pace() {
    return PACE;
  }

  @Override
  public Copy open() throws IOException {
    Config.ConfigBuilder config =
        Config.builder()
            .withConnectionTimeout(Remote.CONNECTING.toSeconds(), TimeUnit.SECONDS)
            .withEventLoopThreads(1)
            .withTelemetryDisabled(true);
    URI url = remote.url();
    if (remote.authorities() != null) {
      // The driver accepts custom CAs only with a URL scheme that does not specify TLS.
      url = URI.create(url.toString().replaceFirst("\\+s:", ":"));
      config
          .withEncryption()
          .withTrustStrategy(
              Config.TrustStrategy.trustCustomCertificateSignedBy(remote.authorities().toFile()));
    }
    Graph graph =
        new Graph(
            GraphDatabase.driver(
                url,
                remote.user() == null
                    ? AuthTokens.none()
                    : AuthTokens.basic(
                        remote.user(), Objects.requireNonNullElse(remote.secret(), "")),
                config.build()),
            database,
            model);
    try {
      graph.constrain("(n:PinfoldFeed) REQUIRE n.id IS UNIQUE");
      for (String constraint : model.constraints()) {
        graph.constrain(constraint);
      }
      return graph;
    } catch (IOException e) {
      graph.close();
      throw e;
    }
  }

  @Override
  public void close() {}

  private record Graph(Driver driver, String database, GraphModel model) implements Copy {
    private <T> T transact(Function<Transaction, T> work) throws IOException {
      try (Session session = driver.session(SessionConfig.forDatabase(database));
          Transaction transaction =
              session.beginTransaction(
                  TransactionConfig.builder().withTimeout(Remote.CALLING).build())) {
        T result = work.apply(transaction);
        transaction.commit();
        return result;
      } catch (Neo4jException e) {
        String reason = "Neo4j: " + e.getMessage();
        throw e.code().endsWith("ConstraintValidationFailed")
            ? new RefusedException(reason, e)
            : new IOException(reason, e);
      }
    }

    private List<String> column(String query, Map<String, Object> parameters) throws IOException {
      return transact(transaction -> GraphModel.column(transaction, query, parameters));
    }

    void constrain(String constraint) throws IOException {
      column("CREATE CONSTRAINT IF NOT EXISTS FOR " + constraint, Map.of());
    }

    private <T> T fenced(long stamp, Function<Transaction, T> work) throws IOException {
      Map<String, Object> fence = Map.of("feed", model.feedId(), "stamp", stamp);
      Optional<T> result =
          transact(
              transaction ->
                  transaction.run(FENCE, fence).hasNext()
                      ? Optional.of(work.apply(transaction))
                      : Optional.empty());
      return result.orElseThrow(
          () ->
              new IOException(
                  "write rejected: another server has written to the sink with a newer fencing token"));
    }

    @Override
    public @Nullable String progress() throws IOException {
      return column(
              "MATCH (f:PinfoldFeed {id: $feed}) WHERE f.progress IS NOT NULL RETURN f.progress",
              Map.of("feed", model.feedId()))
          .stream()
          .findAny()
          .orElse(null);
    }

    @Override
    public void save(String progress, long stamp) throws IOException {
      fenced(
          stamp,
          transaction ->
              transaction
                  .run(
                      "MATCH (f:PinfoldFeed {id: $feed}) SET f.progress = $progress",
                      Map.of("feed", model.feedId(), "progress", progress))
                  .consume());
    }

    @Override
    public Map<String, Refusal> write(Batch batch) throws IOException {
      return fenced(batch.stamp(), transaction -> model.write(transaction, batch));
    }

    @Override
    public List<Row> differing(List<Row> rows) throws IOException {
      Set<String> same = transact(transaction -> Set.copyOf(model.same(transaction, rows)));
      return rows.stream().filter(row -> !same.contains(row.key())).toList();
    }

    @Override
    public Page<String> keys(@Nullable String after, int max) throws IOException {
      return Page.ofKeys(
          column(model.keysQuery(), Map.of("after", after == null ? "" : after, "max", max)), max);
    }

    @Override
    public void close() {
      driver.close();
    }
  }
}
