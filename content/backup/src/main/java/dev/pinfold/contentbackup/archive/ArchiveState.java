package dev.pinfold.contentbackup.archive;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Clock;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The records in which the servers of one store share the totals, the progress and the pending
/// work of the archive.
///
/// Thread-safe.
final class ArchiveState {

  static final int LIST_MAX = 1_000;

  private static final String PROGRESS = "progress";
  private static final String TOTALS = "totals";
  private static final String RANGE = "range ";

  /// A stored set of at most [#LIST_MAX] items, in the order of insertion.
  enum WorkList {
    /// The CIDs that need a new export.
    EXPORTS("exports"),
    /// The packs with a damaged file or pin.
    DAMAGED("damaged"),
    /// The packs to review ahead of the next pass.
    DUE("due");

    private final String id;

    WorkList(String id) {
      this.id = id;
    }
  }

  /// The progress of the maintenance. A new holder of the lease resumes from it.
  @JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
  static final class Progress {
    /// The location and the restore id for which the index was built.
    String location = "";

    String restore = "";

    boolean ready;
    long generation;
    boolean syncRequested;
    boolean reviewRequested;

    /// No retention period starts before this retention time.
    long retentionFloor;

    /// The numbers of the latest passes, which each range has to finish.
    long syncPass;

    long reviewPass;

    /// The end of each of these passes, in milliseconds since 1970; 0 while it runs.
    long syncEnded;

    long reviewEnded;
  }

  /// The progress in the packs of one range.
  @JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
  static final class RangeProgress {
    /// The last finished sync, the packs that it found, and whether the index lacked any.
    long synced;

    @Nullable Totals counted;
    boolean added;

    /// The last review that has started, and its last pack; null once it has finished.
    long reviewPass;

    @Nullable String reviewed;

    /// The last pack that was sampled; empty between two rounds.
    String sampled = "";

    /// When the last round of samples started.
    long sampleStarted;
  }

  private record Items(List<String> items) {}

  private static final RecordTable<Progress> PROGRESS_TABLE =
      RecordTable.of(RecordKind.CONTENT_ARCHIVE, Progress.class);
  private static final RecordTable<RangeProgress> RANGES =
      RecordTable.of(RecordKind.CONTENT_ARCHIVE, RangeProgress.class);
  private static final RecordTable<Totals> TOTALS_TABLE =
      RecordTable.of(RecordKind.CONTENT_ARCHIVE, Totals.class);
  private static final RecordTable<Items> LISTS =
      RecordTable.of(RecordKind.CONTENT_ARCHIVE, Items.class);

  private final Registry registry;
  private final Clock clock;

  ArchiveState(Registry registry, Clock clock) {
    this.registry = registry;
    this.clock = clock;
  }

  Registry registry() {
    return registry;
  }

  Progress progress() {
    return PROGRESS_TABLE.getOrDefault(registry, PROGRESS);
  }

  void changeProgress(Consumer<Progress> change) {
    PROGRESS_TABLE.edit(
        registry,
        PROGRESS,
        progress -> {
          change.accept(progress);
          return progress;
        });
  }

  RangeProgress progress(KeyRange range) {
    return RANGES.getOrDefault(registry, RANGE + range);
  }

  List<RangeProgress> progress(List<KeyRange> ranges) {
    Map<String, RangeProgress> stored = RANGES.list(registry, RANGE, "", Integer.MAX_VALUE);
    return ranges.stream().map(range -> RANGES.orDefault(stored.get(RANGE + range))).toList();
  }

  /// Changes the progress of a range, and returns the result.
  RangeProgress changeProgress(KeyRange range, Consumer<RangeProgress> change) {
    return RANGES.edit(
        registry,
        RANGE + range,
        progress -> {
          change.accept(progress);
          return progress;
        });
  }

  /// Starts a generation. The time keeps it distinct from those of a lost or migrated store.
  void nextGeneration() {
    changeProgress(
        progress -> progress.generation = Math.max(progress.generation + 1, clock.millis()));
  }

  Totals totals() {
    return TOTALS_TABLE.getOrDefault(registry, TOTALS);
  }

  void changeTotals(UnaryOperator<Totals> change) {
    TOTALS_TABLE.edit(registry, TOTALS, change);
  }

  SequencedSet<String> items(WorkList list) {
    return new LinkedHashSet<>(LISTS.getOrDefault(registry, list.id).items());
  }

  /// Adds items. If they do not fit, it requests the full pass that finds them again.
  void add(WorkList list, List<String> added) {
    if (added.isEmpty()
        || items(list).containsAll(added)
        || change(list, items -> items.addAll(added)).containsAll(added)) {
      return;
    }
    if (list == WorkList.EXPORTS) {
      nextGeneration();
    } else {
      changeProgress(progress -> progress.reviewRequested = true);
    }
  }

  void remove(WorkList list, List<String> removed) {
    if (!removed.isEmpty() && !Collections.disjoint(items(list), removed)) {
      change(list, items -> removed.forEach(items::remove));
    }
  }

  private Set<String> change(WorkList list, Consumer<Set<String>> change) {
    return Set.copyOf(
        LISTS
            .edit(
                registry,
                list.id,
                old -> {
                  Set<String> items = new LinkedHashSet<>(old.items());
                  change.accept(items);
                  return new Items(items.stream().limit(LIST_MAX).toList());
                })
            .items());
  }
}
