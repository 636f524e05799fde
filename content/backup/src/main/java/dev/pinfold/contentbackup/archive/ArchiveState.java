package dev.pinfold.contentbackup.archive;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.time.Clock;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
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
  static final class Progress {
    /// The location and the restore id for which the index was built.
    String location;
    String restore;

    boolean ready;
    long generation;
    boolean syncRequested;
    boolean reviewRequested;

    /// No retention period starts before this retention time.
    long retentionFloor;

    /// The last pack of the running review pass: empty at its start, and null between passes.
    @Nullable String reviewed;

    /// The last pack that was sampled.
    String sampled;

    private Progress(JsonNode json) {
      location = json.path("location").asText();
      restore = json.path("restore").asText();
      ready = json.path("ready").asBoolean();
      generation = json.path("generation").asLong();
      syncRequested = json.path("sync_requested").asBoolean();
      reviewRequested = json.path("review_requested").asBoolean();
      retentionFloor = json.path("retention_floor").asLong();
      reviewed = json.path("reviewed").textValue();
      sampled = json.path("sampled").asText();
    }

    private void write(ObjectNode json) {
      json.put("location", location)
          .put("restore", restore)
          .put("ready", ready)
          .put("generation", generation)
          .put("sync_requested", syncRequested)
          .put("review_requested", reviewRequested)
          .put("retention_floor", retentionFloor)
          .put("reviewed", reviewed)
          .put("sampled", sampled);
    }
  }

  private final Registry registry;
  private final Clock clock;

  ArchiveState(Registry registry, Clock clock) {
    this.registry = registry;
    this.clock = clock;
  }

  Progress progress() {
    return new Progress(read(PROGRESS));
  }

  void changeProgress(Consumer<Progress> change) {
    edit(
        PROGRESS,
        json -> {
          Progress progress = new Progress(json);
          change.accept(progress);
          progress.write(json);
        });
  }

  /// Starts a generation. The time keeps it distinct from those of a lost or migrated store.
  void nextGeneration() {
    changeProgress(
        progress -> progress.generation = Math.max(progress.generation + 1, clock.millis()));
  }

  Totals totals() {
    return Totals.read(read(TOTALS));
  }

  void changeTotals(UnaryOperator<Totals> change) {
    edit(TOTALS, json -> change.apply(Totals.read(json)).write(json));
  }

  SequencedSet<String> items(WorkList list) {
    return items(read(list.id));
  }

  private static SequencedSet<String> items(JsonNode json) {
    SequencedSet<String> items = new LinkedHashSet<>();
    json.path("items").forEach(item -> items.add(item.asText()));
    return items;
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
    return items(
        edit(
            list.id,
            json -> {
              Set<String> items = items(json);
              change.accept(items);
              ArrayNode stored = json.putArray("items");
              items.stream().limit(LIST_MAX).forEach(stored::add);
            }));
  }

  ObjectNode read(String id) {
    return RecordJson.readOrEmpty(RecordKind.CONTENT_ARCHIVE.get(registry, id));
  }

  /// Changes a record atomically, and returns the result. The change may run more than once.
  ObjectNode edit(String id, Consumer<ObjectNode> change) {
    return RecordJson.readOrEmpty(
        RecordKind.CONTENT_ARCHIVE.update(
            registry,
            id,
            stored -> {
              ObjectNode json = RecordJson.readOrEmpty(stored);
              change.accept(json);
              return RecordJson.write(json);
            }));
  }
}
