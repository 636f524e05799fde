package dev.pinfold.shards;

import dev.pinfold.base.Disk;
import dev.pinfold.shards.map.MapUpdate;
import dev.pinfold.shards.wire.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The content of a node's `map.json`.
///
/// @param node the node's name
record SavedMap(String node, MapUpdate map) {

  static final String NAME = "map.json";

  static Path file(NodeOptions options) {
    return options.directory().resolve(NAME);
  }

  /// Returns null if the node has not saved a map.
  static @Nullable SavedMap read(NodeOptions options) throws IOException {
    Path file = file(options);
    return Files.exists(file) ? Json.decode(Files.readAllBytes(file), SavedMap.class) : null;
  }

  static void write(NodeOptions options, MapUpdate map) throws IOException {
    Disk.replace(file(options), Json.encode(new SavedMap(options.self().name(), map.stored())));
  }
}
