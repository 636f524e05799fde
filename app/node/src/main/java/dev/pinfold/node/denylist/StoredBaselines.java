package dev.pinfold.node.denylist;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Keeps the [Baseline] of each denylist file in the store, so that a truncation is also detected
/// after a restart or failover. Not thread-safe.
final class StoredBaselines {

  private static final String ID = "denylist";

  private record Stored(@JsonValue Map<String, Baseline> files) {}

  private static final RecordTable<Stored> TABLE = RecordTable.of(RecordKind.SERVER, Stored.class);

  private final Registry registry;
  private final List<Path> paths;
  private Map<String, Baseline> stored;

  StoredBaselines(Registry registry, List<Path> paths) {
    this.registry = registry;
    this.paths = paths;
    this.stored = TABLE.getOrDefault(registry, ID).files();
  }

  Baseline get(Path path) {
    return stored.getOrDefault(key(path), Baseline.NONE);
  }

  /// Writes the baselines if they have changed.
  void save(Map<Path, Baseline> baselines) {
    Map<String, Baseline> next = new TreeMap<>();
    baselines.forEach((path, baseline) -> next.put(key(path), baseline));
    if (!next.equals(stored)) {
      TABLE.put(registry, ID, new Stored(next));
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
