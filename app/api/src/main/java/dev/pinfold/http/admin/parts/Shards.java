package dev.pinfold.http.admin.parts;

import dev.pinfold.http.json.JsonWriter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The sharded document cluster that this server belongs to. All methods call the
/// directory and may throw problems. The returned consumers write the response.
public interface Shards {
  /// Returns all nodes and a page of shards, starting at an ID.
  Consumer<JsonWriter> status(int from, int limit);

  /// Returns the moves, splits and merges that are currently needed.
  /// @param begin whether to also start them
  Consumer<JsonWriter> plan(boolean begin);

  /// Starts splitting a shard.
  /// @param tier the new shard's tier; null to keep the current one
  Consumer<JsonWriter> split(int shard, @Nullable String tier);

  void drain(String node, boolean draining);

  Homes homes();
}
