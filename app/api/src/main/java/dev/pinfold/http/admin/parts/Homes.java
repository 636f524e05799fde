package dev.pinfold.http.admin.parts;

import dev.pinfold.http.json.JsonWriter;
import java.util.Map;
import java.util.function.Consumer;

/// The homes and shares of the sharded cluster that this server belongs to. All methods may throw
/// problems. The returned consumers write the response.
public interface Homes {
  /// Returns all homes and regions.
  Consumer<JsonWriter> status();

  void add(String name, String region);

  void move(String name, String region);

  void share(Map<String, Integer> shares);

  String tag(String key, String home);

  Consumer<JsonWriter> locate(String id);

  /// Gives all documents of a hash tag a tag in a home.
  Moved moveTag(String tag, String home);

  /// The new hash tag, and the number of documents that received it.
  record Moved(String tag, int documents) {}
}
