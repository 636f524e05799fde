package dev.pinfold.shards;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.replication.link.MutualTls;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.plan.Overview;
import dev.pinfold.shards.plan.Plan;
import dev.pinfold.shards.router.Homes;
import dev.pinfold.shards.router.RestoreMarker;
import dev.pinfold.shards.router.Router;
import dev.pinfold.shards.router.ScheduledRestore;
import dev.pinfold.shards.router.ShardedDatabase;
import dev.pinfold.shards.wire.Connections;
import dev.pinfold.shards.wire.Request;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A client of a sharded cluster, for applications and for administration.
///
/// ```java
/// try (Cluster cluster = Cluster.connect(List.of("10.0.0.1:9200"), tls)) {
///   Database database = cluster.database();
///   database.collection("orders").put("{alice}17", json);
/// }
/// ```
///
/// Safe for use by many threads. A request for an unavailable shard is retried for 30 seconds and
/// then fails with `shard_unavailable`.
public final class Cluster implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Router router;
  private final Runnable close;

  Cluster(Router router, Runnable close) {
    this.router = router;
    this.close = close;
  }

  /// Connects to a cluster by fetching the shard map from all given nodes that respond. Later
  /// requests go directly to the shard leaders.
  ///
  /// @param nodes the seed nodes, each as `HOST:PORT`
  /// @param tls the client's certificates, or null to connect without TLS
  /// @throws ProblemException `cluster_unreachable`, `clusters_differ`
  public static Cluster connect(List<String> nodes, @Nullable MutualTls tls) {
    ShardMap map = new ShardMap();
    Connections connections = new Connections("client", tls, () -> map.header().cluster());
    try {
      Discovery found = discover(nodes, connections);
      ShardMap newest = found.newest();
      if (newest == null) {
        throw unreachable(nodes, found);
      }
      map.apply(newest.whole());
      return new Cluster(new Router(map, connections, TIMEOUT), connections::close);
    } catch (RuntimeException e) {
      connections.close();
      throw e;
    }
  }

  /// Retries while no node provides a map and requests time out. The first attempt also loads the
  /// network and TLS classes, which can use up its timeout on a busy host.
  private static Discovery discover(List<String> nodes, Connections connections) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      long start = System.nanoTime();
      Discovery found = Discovery.of(nodes, connections);
      long end = System.nanoTime();
      boolean timedOut = end - start >= Connections.TIMEOUT.toNanos();
      if (!found.maps().isEmpty() || !timedOut || end - deadline >= 0) {
        return found;
      }
    }
  }

  private static ProblemException unreachable(List<String> nodes, Discovery found) {
    String unjoined = "the node has not joined a cluster yet";
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            ErrorCodes.CLUSTER_UNREACHABLE,
            "cannot fetch the shard map from any node: "
                + nodes.stream()
                    .map(node -> node + ": " + found.failures().getOrDefault(node, unjoined))
                    .collect(Collectors.joining("; "))));
  }

  /// Returns the cluster's documents as one database. Closing the database closes this client.
  public Database database() {
    return new ShardedDatabase(router, close);
  }

  /// Fills the cluster from a backup or another database, completely or not at all. Until `body`
  /// has returned, no node is ready and other clients get `restore_unfinished`. If `body` fails or
  /// the process is killed, the cluster stays in that state, and the next call deletes the partial
  /// data and starts over.
  ///
  /// @param merge whether the cluster may already have documents; those are never deleted
  /// @param body writes the documents to the database that it receives
  /// @throws ProblemException `shards_not_empty`, `restore_concurrent`
  public <T> T fill(boolean merge, Function<Database, T> body) {
    return new RestoreMarker(router).fill(merge, body);
  }

  /// Returns the hash tag, with its braces, that keeps a key's documents in a home's region. Use it
  /// as the start of their ids. The result for a key and a home never changes.
  ///
  /// @throws ProblemException `home_not_found`, `home_not_ready`, `invalid_id`
  public String homeTag(String key, String home) {
    return homes().tag(key, home);
  }

  /// Returns the administration of homes and shares.
  public Homes homes() {
    return new Homes(router);
  }

  /// Returns the restore that the cluster's own servers run.
  public ScheduledRestore scheduledRestore() {
    return new ScheduledRestore(router);
  }

  /// Gives up an unfinished restore or load, and serves the documents that it has written.
  ///
  /// @return false if no restore or load was unfinished
  public boolean acceptPartial() {
    return new RestoreMarker(router).remove();
  }

  /// Returns the status of the nodes and of one page of shards.
  ///
  /// @param from the lowest shard id to list
  public Overview overview(int from, int limit) {
    return router.retry(() -> ask(new Request.Survey(from, limit), Overview.class));
  }

  /// Returns the steps that the planner would start now, without starting them.
  public Plan plan() {
    return router.retry(() -> ask(new Request.MakePlan(false), Plan.class));
  }

  /// Makes a plan and starts its steps. The nodes complete them even if the caller exits.
  public Plan apply() {
    return router.retry(() -> ask(new Request.MakePlan(true), Plan.class));
  }

  /// Starts to split a shard.
  ///
  /// @param tier the storage tier of the new shard, or null for the tier of the split shard
  /// @throws ProblemException `shard_not_found`, `shard_busy`, `no_room`
  public Plan split(int shard, @Nullable String tier) {
    return router.retry(() -> ask(new Request.Divide(shard, tier), Plan.class));
  }

  /// Starts to merge a shard into an adjacent one.
  ///
  /// @throws ProblemException `shard_not_found`, `shard_busy`, `invalid_merge`
  public void merge(int shard, int into) {
    router.amendWithRetry(new Event.Merge(shard, into));
  }

  /// Starts or cancels moving all replicas off a node. A drained node is removed from the cluster
  /// once it stops.
  ///
  /// @throws ProblemException `node_not_found`
  public void drain(String node, boolean draining) {
    router.amendWithRetry(new Event.SetDraining(node, draining));
  }

  private <T> T ask(Request request, Class<T> reply) {
    return router.ask(Shard.DIRECTORY, request, reply);
  }

  @Override
  public void close() {
    close.run();
  }
}
