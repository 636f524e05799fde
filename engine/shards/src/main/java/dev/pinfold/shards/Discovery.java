package dev.pinfold.shards;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.wire.Connections;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The shard maps of several nodes, fetched in parallel.
///
/// @param maps the map of each node that is in a cluster, by address
/// @param failures why each unresponsive node did not respond, by address
record Discovery(Map<String, ShardMap> maps, Map<String, String> failures) {

  private record Response(String address, ShardMap map, @Nullable String failure) {}

  static Discovery of(Collection<String> addresses, Connections connections) {
    List<CompletableFuture<Response>> responses =
        addresses.stream()
            .map(
                address ->
                    CompletableFuture.supplyAsync(
                        () -> ask(address, connections), Thread::startVirtualThread))
            .toList();
    Discovery found = new Discovery(new LinkedHashMap<>(), new LinkedHashMap<>());
    for (CompletableFuture<Response> pending : responses) {
      Response response = pending.join();
      if (response.failure() != null) {
        found.failures.put(response.address(), response.failure());
      } else if (response.map().epoch() > 0) {
        found.maps.put(response.address(), response.map());
      }
    }
    return found;
  }

  private static Response ask(String address, Connections connections) {
    ShardMap map = new ShardMap();
    try {
      connections.discover(address).forEach(map::apply);
      return new Response(address, map, null);
    } catch (ProblemException e) {
      return new Response(address, map, e.problem().message());
    } catch (UncheckedIOException _) {
      return new Response(address, map, "its response is not that of a shard node");
    }
  }

  /// Returns the most recent map, or null if no node is in a cluster.
  ///
  /// @throws ProblemException `clusters_differ` if the nodes are in different clusters
  @Nullable ShardMap newest() {
    if (maps.values().stream().map(map -> map.header().cluster()).distinct().count() > 1) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.CLUSTERS_DIFFER,
              "the nodes belong to different clusters ("
                  + maps.entrySet().stream()
                      .map(node -> node.getKey() + " to " + node.getValue().header().cluster())
                      .collect(Collectors.joining(", "))
                  + "): list the nodes of only one cluster"));
    }
    return maps.values().stream().max(Comparator.comparingLong(ShardMap::epoch)).orElse(null);
  }
}
