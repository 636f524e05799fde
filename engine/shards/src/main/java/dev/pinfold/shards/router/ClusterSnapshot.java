package dev.pinfold.shards.router;

import dev.pinfold.documents.ReadView;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import dev.pinfold.shards.wire.RetryableErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A consistent snapshot of a set of shards: each transaction is visible completely or not at all.
/// See docs/locking/shards.md.
///
/// Guarded by the lock of its view.
final class ClusterSnapshot implements AutoCloseable {
  private final List<ShardConnection> connections = new ArrayList<>();

  /// Takes the snapshot.
  ///
  /// @param age the view's timestamp, which is kept across attempts so that transactions cannot
  ///     starve it
  ClusterSnapshot(Router router, List<Route> routes, long age) {
    try {
      routes.forEach(route -> connections.add(router.open(route)));
      RetryBackoff backoff = router.backoff();
      while (!take(age)) {
        backoff.after(
            RetryableErrors.elsewhere(
                "a cross-shard transaction is waiting for its commit decision"));
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private boolean take(long age) {
    boolean alone = connections.size() == 1;
    List<Reply.Seen> seen =
        ShardConnection.askAll(
            connections,
            connection -> new Request.Look(connection.route(), age, alone),
            Reply.Seen.class,
            () -> {});
    Set<String> held =
        seen.stream().flatMap(each -> each.held().stream()).collect(Collectors.toSet());
    return alone
        || (seen.stream().allMatch(each -> held.containsAll(each.pending()))
            && !ShardConnection.askAll(
                    connections, _ -> new Request.Confirm(), Boolean.class, () -> {})
                .contains(false));
  }

  /// Returns the connections to the owners of the given slots (all slots if null), or null if the
  /// snapshot does not cover them.
  @Nullable List<ShardConnection> connections(@Nullable Set<Integer> slots) {
    if (slots == null) {
      return connections.stream().mapToLong(connection -> connection.route().slots().size()).sum()
              == ReadView.SLOTS
          ? connections
          : null;
    }
    List<ShardConnection> owners =
        connections.stream()
            .filter(connection -> slots.stream().anyMatch(connection.route().slots()::has))
            .toList();
    return slots.stream()
            .allMatch(
                slot ->
                    owners.stream().anyMatch(connection -> connection.route().slots().has(slot)))
        ? owners
        : null;
  }

  boolean has(ShardConnection connection) {
    return connections.contains(connection);
  }

  @Override
  public void close() {
    connections.forEach(ShardConnection::end);
  }
}
