package dev.pinfold.http.admin;

import dev.pinfold.http.json.JsonWriter;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The shards of documents that this server is a node of. All but [#alerts] asks their directory,
/// and throws problems; what is returned writes the answer.
public interface Shards {
  /// All nodes, and shards from an id on.
  Consumer<JsonWriter> status(int from, int limit);

  /// What should be moved, split and merged now.
  ///
  /// @param begin whether its steps are begun too
  Consumer<JsonWriter> plan(boolean begin);

  /// Begins to split a shard.
  ///
  /// @param tier of the new shard; null for the same
  Consumer<JsonWriter> split(int shard, @Nullable String tier);

  void drain(String node, boolean draining);

  /// What needs somebody, by names that are never changed.
  Map<String, String> alerts();
}
