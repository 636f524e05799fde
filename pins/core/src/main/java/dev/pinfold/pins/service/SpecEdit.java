package dev.pinfold.pins.service;

import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Priority;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A partial update of a spec. Null or empty components leave their option unchanged.
///
/// @param keep whether to remove the expiry
/// @param metadata the entries to add or replace
public record SpecEdit(
    @Nullable String name,
    @Nullable Instant expireAt,
    boolean keep,
    @Nullable Replication replication,
    @Nullable Priority priority,
    @Nullable List<String> origins,
    List<String> addTags,
    List<String> removeTags,
    Map<String, String> metadata,
    List<String> removeMetadata) {

  /// Changes nothing.
  public static final SpecEdit NONE =
      new SpecEdit(null, null, false, null, null, null, List.of(), List.of(), Map.of(), List.of());

  /// Factors as a spec has them.
  public record Replication(int min, int max) {}

  public PinSpec apply(PinSpec spec) {
    Set<String> tags = new LinkedHashSet<>(spec.tags());
    removeTags.forEach(tags::remove);
    tags.addAll(addTags);
    Map<String, String> entries = new LinkedHashMap<>(spec.metadata());
    removeMetadata.forEach(entries::remove);
    entries.putAll(metadata);
    PinSpec.Builder changed =
        spec.toBuilder()
            .name(name == null ? spec.name() : name)
            .priority(priority == null ? spec.priority() : priority)
            .origins(origins == null ? spec.origins() : origins)
            .tags(tags)
            .metadata(entries);
    if (keep || expireAt != null) {
      changed.expireAt(expireAt);
    }
    if (replication != null) {
      changed.replication(replication.min(), replication.max());
    }
    return changed.build();
  }
}
