package dev.pinfold.contentbackup.archive;

import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// Deletes objects without a manifest, which a crash during an upload leaves behind. They must stay
/// unchanged for the retention period and at least a day, because their upload may still be
/// running.
///
/// Not thread-safe.
final class Orphans {

  private static final Duration WAIT_MIN = Duration.ofDays(1);

  /// @param since the retention time at which the pack was first seen with these objects
  private record Orphan(String pack, int objects, long since) {}

  private record Stored(List<Orphan> packs) {}

  private static final RecordTable<Stored> TABLE =
      RecordTable.of(RecordKind.CONTENT_ARCHIVE, Stored.class);

  private final ArchiveParts parts;

  private final String id;

  Orphans(ArchiveParts parts, PackRange range) {
    this.id = "orphans" + (range.keys().level() == 0 ? "" : " " + range.keys());
    this.parts = parts;
  }

  /// Records the orphans that a full listing has found, and deletes the expired ones.
  ///
  /// @param found the number of objects by pack id
  /// @param now the retention time at the start of the listing
  void collect(SortedMap<String, Integer> found, long now) {
    long wait = Math.max(WAIT_MIN.toMillis(), parts.options().keep().toMillis());
    List<Orphan> before = TABLE.getOrDefault(parts.state().registry(), id).packs();
    Map<String, Long> since = new HashMap<>();
    for (Orphan orphan : before) {
      if (found.getOrDefault(orphan.pack, -1) == orphan.objects) {
        since.put(orphan.pack, orphan.since);
      }
    }
    List<Orphan> waiting = new ArrayList<>();
    found.forEach((pack, objects) -> {
      long start = since.getOrDefault(pack, now);
      if (now - start < wait) {
        waiting.add(new Orphan(pack, objects, start));
      } else if (parts.store().manifest(pack) == null) {
        parts.ownership().requireDeletion();
        parts.store().delete(pack, objects);
        parts.index().forget(pack);
      }
    });
    if (!before.isEmpty() || !waiting.isEmpty()) {
      TABLE.edit(parts.state().registry(), id, _ -> new Stored(waiting));
    }
  }
}
