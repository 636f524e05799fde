package dev.pinfold.feeds.databases;

import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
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

/// Stores pins as a graph in a Neo4j database:
///
/// ```
/// (:Owner {name})-[:WANTS {id, name}]->(:Pin {cid, status, size})-[:ON {status}]->(:Peer {id})
///                                      (:Pin)-[:TAGGED]->(:Tag {name})
/// ```
///
/// Each batch is a transaction that first raises the fencing token on `(:PinfoldFeed)`, which locks
/// out older writers. Relationships and properties added by others remain as long as their nodes
/// do.
public record Neo4jSink(Remote remote, String database) implements Sink {
  private static final Pace PACE =
      new Pace(100, 2_000, Duration.ofMillis(500), Duration.ofSeconds(10));
  private static final Map<String, String> KEYS =
      Map.of("Pin", "cid", "Owner", "name", "Peer", "id", "Tag", "name", "PinfoldFeed", "id");

  /// The first SET takes the lock.
  private static final String FENCE =
      "MERGE (f:PinfoldFeed {id: 1}) SET f.id = 1 WITH f WHERE coalesce(f.stamp, 0) <= $stamp SET f.stamp = $stamp RETURN 1";

  private static final String UNLINK =
      "UNWIND $keys AS key MATCH (:Pin {cid: key})-[r:WANTS|ON|TAGGED]-(n) DELETE r RETURN DISTINCT elementId(n)";
  private static final String REMOVE =
      "UNWIND $keys AS key MATCH (p:Pin {cid: key}) DETACH DELETE p";
  private static final String ORPHANS =
      "UNWIND $ids AS id MATCH (n) WHERE elementId(n) = id AND NOT (n)--() DELETE n";

  private static final String WRITE =
      """
      UNWIND $rows AS row MERGE (p:Pin {cid: row.cid}) SET p.status = row.status, p.size = row.size
      FOREACH (r IN row.requests | MERGE (o:Owner {name: r[0]}) CREATE (o)-[:WANTS {id: r[1], name: r[2]}]->(p))
      FOREACH (r IN row.placements | MERGE (e:Peer {id: r[0]}) CREATE (p)-[:ON {status: r[1]}]->(e))
      FOREACH (name IN row.tags | MERGE (t:Tag {name: name}) CREATE (p)-[:TAGGED]->(t))
      """;

  private static final String SAME =
      """
      UNWIND $rows AS row MATCH (p:Pin {cid: row.cid}) WHERE p.status = row.status AND p.size = row.size
      WITH p, row.requests + row.placements + row.tags AS wanted,
        [(o:Owner)-[r:WANTS]->(p) | [o.name, r.id, r.name]] + [(p)-[r:ON]->(e:Peer) | [e.id, r.status]]
          + [(p)-[:TAGGED]->(t:Tag) | t.name] AS found
      WHERE size(found) = size(wanted) AND all(each IN wanted WHERE each IN found)
      RETURN p.cid
      """;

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
            database);
    try {
      for (Map.Entry<String, String> key : KEYS.entrySet()) {
        graph.column(
            "CREATE CONSTRAINT IF NOT EXISTS FOR (n:"
                + key.getKey()
                + ") REQUIRE n."
                + key.getValue()
                + " IS UNIQUE",
            Map.of());
      }
      return graph;
    } catch (IOException e) {
      graph.close();
      throw e;
    }
  }

  @Override
  public void close() {}

  private static Map<String, Object> parameters(List<Row> rows) {
    return Map.of("rows", rows.stream().map(row -> parameter((PinRow) row)).toList());
  }

  private static Map<String, Object> parameter(PinRow row) {
    return Map.of(
        "cid", row.key(),
        "status", row.pin().status().word(),
        "size", row.pin().size(),
        "requests",
            row.requests().stream()
                .map(
                    request ->
                        List.of(
                            row.owners().apply(request.owner()),
                            request.id().toString(),
                            request.spec().name()))
                .toList(),
        "placements",
            row.pin().placements().entrySet().stream()
                .map(placed -> List.of(placed.getKey(), placed.getValue().status().word()))
                .toList(),
        "tags",
            row.requests().stream()
                .flatMap(request -> request.spec().tags().stream())
                .distinct()
                .toList());
  }

  private record Graph(Driver driver, String database) implements Copy {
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

    List<String> column(String query, Map<String, Object> parameters) throws IOException {
      return transact(
          transaction -> transaction.run(query, parameters).list(row -> row.get(0).asString()));
    }

    private void fenced(long stamp, Consumer<Transaction> work) throws IOException {
      boolean done =
          transact(
              transaction -> {
                boolean leads = transaction.run(FENCE, Map.of("stamp", stamp)).hasNext();
                if (leads) {
                  work.accept(transaction);
                }
                return leads;
              });
      if (!done) {
        throw new IOException(
            "write rejected: another server has written to the sink with a newer fencing token");
      }
    }

    @Override
    public @Nullable String progress() throws IOException {
      return column(
              "MATCH (f:PinfoldFeed {id: 1}) WHERE f.progress IS NOT NULL RETURN f.progress",
              Map.of())
          .stream()
          .findAny()
          .orElse(null);
    }

    @Override
    public void save(String progress, long stamp) throws IOException {
      fenced(
          stamp,
          transaction ->
              transaction.run(
                  "MATCH (f:PinfoldFeed {id: 1}) SET f.progress = $progress",
                  Map.of("progress", progress)));
    }

    @Override
    public Map<String, Refusal> write(Batch batch) throws IOException {
      fenced(
          batch.stamp(),
          transaction -> {
            List<String> neighbours =
                transaction
                    .run(UNLINK, Map.of("keys", batch.keys()))
                    .list(row -> row.get(0).asString());
            transaction
                .run(REMOVE, Map.of("keys", List.copyOf(batch.removed().keySet())))
                .consume();
            transaction.run(WRITE, parameters(batch.rows())).consume();
            transaction.run(ORPHANS, Map.of("ids", neighbours)).consume();
          });
      return Map.of();
    }

    @Override
    public List<Row> differing(List<Row> rows) throws IOException {
      Set<String> same = new HashSet<>(column(SAME, parameters(rows)));
      return rows.stream().filter(row -> !same.contains(row.key())).toList();
    }

    @Override
    public Page<String> keys(@Nullable String after, int max) throws IOException {
      return Page.ofKeys(
          column(
              "MATCH (p:Pin) WHERE p.cid > $after RETURN p.cid ORDER BY p.cid LIMIT $max",
              Map.of("after", after == null ? "" : after, "max", max)),
          max);
    }

    @Override
    public void close() {
      driver.close();
    }
  }
}
