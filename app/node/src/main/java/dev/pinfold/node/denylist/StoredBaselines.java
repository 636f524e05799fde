package dev.pinfold.node.denylist;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Keeps the [Baseline] of each denylist file in the store, so that a truncation is also detected
/// after a restart or failover. Not thread-safe.
final class StoredBaselines {

  private static final String ID = "denylist";

  private final Registry registry;
  private final List<Path> paths;
  private ObjectNode stored;

  StoredBaselines(Registry registry, List<Path> paths) {
    this.registry = registry;
    this.paths = paths;
    this.stored = RecordJson.readOrEmpty(RecordKind.SERVER.get(registry, ID));
  }

  Baseline get(Path path) {
    JsonNode file = stored.path(key(path));
    return new Baseline(file.path("rules").asInt(), file.path("last_rule").asInt());
  }

  /// Writes the baselines if they have changed.
  void save(Map<Path, Baseline> baselines) {
    ObjectNode next = JsonNodeFactory.instance.objectNode();
    baselines.forEach(
        (path, baseline) ->
            next.putObject(key(path))
                .put("rules", baseline.rules())
                .put("last_rule", baseline.lastRule()));
    if (!next.equals(stored)) {
      RecordKind.SERVER.put(registry, ID, RecordJson.write(next));
      stored = next;
    }
  }

  /// Directories differ between members, so a file is identified by its name and by the number of
  /// earlier files with that name.
  private String key(Path path) {
    return path.getFileName()
        + "/"
        + paths.subList(0, paths.indexOf(path)).stream()
            .filter(other -> Objects.equals(other.getFileName(), path.getFileName()))
            .count();
  }
}
