package dev.pinfold.shards;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.replication.link.MutualTls;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.plan.Overview;
import dev.pinfold.shards.plan.Plan;
import dev.pinfold.shards.router.Router;
import dev.pinfold.shards.router.ShardedDatabase;
import dev.pinfold.shards.wire.Connections;
import dev.pinfold.shards.wire.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The nodes that keep documents together, as a program or an operator uses them.
///
/// ```java
/// try (Cluster cluster = Cluster.connect(List.of("10.0.0.1:9200"), tls)) {
///   Database database = cluster.database();
///   database.collection("orders").put("{alice}17", json);
/// }
/// ```
///
/// Safe for use by many threads. What needs a shard that takes no requests waits for half a minute,
/// and fails as `shard_unavailable`.
public final class Cluster implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(30);

  private final Router router;
  private final Runnable close;

  Cluster(Router router, Runnable close) {
    this.router = router;
    this.close = close;
  }

  /// Takes the map from any of some nodes. Requests go straight to the leaders of their shards.
  ///
  /// @param nodes `HOST:PORT` each
  /// @param tls null for none
  /// @throws ProblemException `cluster_unreachable`
  public static Cluster connect(List<String> nodes, @Nullable MutualTls tls) {
    ShardMap map = new ShardMap();
    Connections connections = new Connections("client", tls, () -> map.header().cluster());
    List<String> failures = new ArrayList<>();
    for (String node : nodes) {
      try {
        connections.discover(node).forEach(map::apply);
      } catch (ProblemException e) {
        failures.add(node + ": " + e.problem().message());
        continue;
      }
      if (map.epoch() > 0) {
        return new Cluster(new Router(map, connections, PATIENCE), connections::close);
      }
      failures.add(node + ": it is in no cluster yet");
    }
    connections.close();
    throw new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            "cluster_unreachable",
            "no node has given its map: " + String.join("; ", failures)));
  }

  /// Its documents. Closing them closes this.
  public Database database() {
    return new ShardedDatabase(router, close);
  }

  /// How it is.
  ///
  /// @param from the least id of the shards that are listed
  public Overview overview(int from, int limit) {
    return router.insist(() -> ask(new Request.Survey(from, limit), Overview.class));
  }

  /// What the planner would begin now.
  public Plan plan() {
    return router.insist(() -> ask(new Request.MakePlan(false), Plan.class));
  }

  /// Begins that. The nodes carry it out, also if the caller ends.
  public Plan apply() {
    return router.insist(() -> ask(new Request.MakePlan(true), Plan.class));
  }

  /// Begins to split a shard.
  ///
  /// @param tier of the new one; null for the same
  /// @throws ProblemException `shard_not_found`, `shard_busy`, `no_room`
  public Plan split(int shard, @Nullable String tier) {
    return router.insist(() -> ask(new Request.Divide(shard, tier), Plan.class));
  }

  /// Begins to merge a shard into its neighbour.
  ///
  /// @throws ProblemException `shard_not_found`, `shard_busy`, `invalid_merge`
  public void merge(int shard, int into) {
    router.insistOn(new Event.Merge(shard, into));
  }

  /// Has all copies move away from a node, or ends that. One that has none and is stopped is
  /// forgotten.
  ///
  /// @throws ProblemException `node_not_found`
  public void drain(String node, boolean draining) {
    router.insistOn(new Event.SetDraining(node, draining));
  }

  private <T> T ask(Request request, Class<T> reply) {
    return router.ask(Shard.DIRECTORY, request, reply);
  }

  @Override
  public void close() {
    close.run();
  }
}
