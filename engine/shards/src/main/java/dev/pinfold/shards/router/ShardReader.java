package dev.pinfold.shards.router;

import dev.pinfold.shards.wire.Request;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Read access to the shards within a view or transaction.
interface ShardReader {
  /// Returns the connections to the owners of the given slots, or to all shards if null.
  List<ShardConnection> connections(@Nullable Set<Integer> slots);

  /// Sends requests to several shards in parallel.
  <T> List<T> ask(
      List<ShardConnection> connections,
      Function<ShardConnection, Request> request,
      Class<T> reply);

  /// Allocates a cursor number.
  int cursor();

  /// Runs a read. If a shard is lost and the read may continue on a later snapshot, retries it.
  <T extends @Nullable Object> T reading(Supplier<T> read);

  /// Closes a cursor on the shards where it is still open.
  void close(List<ShardConnection> connections, int cursor);
}
