package dev.pinfold.contentbackup.archive;

import java.util.List;
import java.util.stream.IntStream;

/// Detects a backup that has vanished: the index lists packs, and the target has none. An unmounted
/// share looks like that, so the index must survive it, and nothing may be written.
///
/// Thread-safe.
final class Presence {

  /// The number of indexed packs that are looked for before the whole target is listed.
  private static final int SAMPLE = 8;

  private final PackStore store;
  private final ContentIndex index;
  private volatile boolean missing;

  Presence(PackStore store, ContentIndex index) {
    this.store = store;
    this.index = index;
  }

  /// Returns the result of the last [#check].
  boolean isMissing() {
    return missing;
  }

  /// Returns whether the backup is missing. That usually takes one read of the target.
  ///
  /// @param rebuilding whether the target is claimed, and the index is being rebuilt from it
  /// @param claimed whether the target has the file that names its cluster
  boolean check(boolean rebuilding, boolean claimed) {
    boolean wasMissing = missing;
    if (claimed) {
      missing =
          !rebuilding
              && sample().stream().noneMatch(store::exists)
              // A review may have deleted the last pack meanwhile.
              && !sample().isEmpty()
              && (wasMissing || isTargetEmpty());
    } else {
      // An export that was running when the backup vanished may have written a pack in its place.
      missing = !sample().stream().allMatch(store::exists);
    }
    if (wasMissing && !missing) {
      // An export that was running may have written its pack to the wrong disk.
      index.requestSync();
    }
    return missing;
  }

  private List<String> sample() {
    return index.packs("", SAMPLE).stream()
        .filter(ContentIndex.Pack::indexed)
        .map(ContentIndex.Pack::id)
        .toList();
  }

  private boolean isTargetEmpty() {
    return IntStream.range(0, PackStore.FOLDERS).allMatch(folder -> store.list(folder).isEmpty());
  }
}
