package dev.pinfold.contentbackup.archive;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;

/// Deletes objects without a manifest, which a crash during an upload leaves behind. They
/// must stay unchanged for the retention period and at least a day, because their upload may still
/// be running.
///
/// Not thread-safe.
final class Orphans {

  private static final String ID = "orphans";
  private static final Duration WAIT_MIN = Duration.ofDays(1);

  private final ArchiveParts parts;

  Orphans(ArchiveParts parts) {
    this.parts = parts;
  }

  /// Records the orphans that a full listing has found, and deletes the expired ones.
  ///
  /// @param found the number of objects by pack id
  /// @param now the retention time at the start of the listing
  void collect(SortedMap<String, Integer> found, long now) {
    long wait = Math.max(WAIT_MIN.toMillis(), parts.options().keep().toMillis());
    JsonNode before = parts.state().read(ID).path("packs");
    Map<String, Long> since = new HashMap<>();
    for (JsonNode orphan : before) {
      String pack = orphan.path("pack").asText();
      if (found.getOrDefault(pack, -1) == orphan.path("objects").asInt()) {
        since.put(pack, orphan.path("since").asLong());
      }
    }
    ArrayNode waiting = JsonNodeFactory.instance.arrayNode();
    found.forEach(
        (pack, objects) -> {
          long start = since.getOrDefault(pack, now);
          if (now - start < wait) {
            waiting.addObject().put("pack", pack).put("objects", objects).put("since", start);
          } else if (parts.store().manifest(pack) == null) {
            parts.ownership().requireDeletion();
            parts.store().delete(pack, objects);
            parts.index().forget(pack);
          }
        });
    if (!before.isEmpty() || !waiting.isEmpty()) {
      parts.state().edit(ID, json -> json.set("packs", waiting));
    }
  }
}
