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

  /// Replication factors, of which one may be [#UNCHANGED].
  public record Replication(int min, int max) {

    /// Keeps a request's factor. It is not a valid factor, so release 1.0.0 rejects such an edit.
    public static final int UNCHANGED = -2;

    /// A factor that the spec lacks takes the value of the other, and -1 applies to both.
    public Replication of(PinSpec spec) {
      return new Replication(
          factor(min, max, spec.replicationMin()), factor(max, min, spec.replicationMax()));
    }

    private static int factor(int given, int other, int stored) {
      if (given != UNCHANGED) {
        return given;
      }
      return stored == 0 || other == -1 ? other : stored;
    }
  }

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
      Replication factors = replication.of(spec);
      changed.replication(factors.min(), factors.max());
    }
    return changed.build();
  }
}
