package dev.pinfold.pins.state;

import dev.pinfold.base.Interval;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Share;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps the machines of a divided import in step. Each records the last stage that it has
/// finished, waits for the others, and skips that stage after a restart. An undivided import stores
/// nothing.
///
/// Not thread-safe.
final class ImportStages {
  enum Stage {
    NONE,
    /// The pins and records of a share's parts.
    PARTS,
    /// The archived changes, which are divided differently from the parts.
    CHANGES,
    /// The usage of open days, which depends on all pins.
    USAGE
  }

  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration REMINDER = Duration.ofMinutes(1);

  /// @param state identifies the import
  private record Reached(String state, Stage stage) {}

  private static final RecordTable<Reached> TABLE =
      RecordTable.of(RecordKind.RESTORE_SHARES, Reached.class);

  private final Registry registry;
  private final Share share;
  private final String state;
  private final BooleanSupplier isComplete;
  private final Runnable waiting;
  private final Consumer<String> notes;
  private final Stage resumed;

  /// @param isComplete whether the first share has completed the import
  /// @param waiting runs with each poll; may throw to cancel
  ImportStages(
      Registry registry,
      Share share,
      String state,
      BooleanSupplier isComplete,
      Runnable waiting,
      Consumer<String> notes) {
    this.notes = notes;
    this.registry = registry;
    this.share = share;
    this.state = state;
    this.isComplete = isComplete;
    this.waiting = waiting;
    this.resumed = share.isWhole() ? Stage.NONE : stage(TABLE.get(registry, share.toString()));
  }

  private Stage stage(@Nullable Reached reached) {
    return reached == null || !reached.state().equals(state) ? Stage.NONE : reached.stage();
  }

  /// Returns whether no earlier attempt has finished a stage. Repeating it could overwrite what
  /// another machine has written since.
  boolean isDue(Stage stage) {
    return stage.compareTo(resumed) > 0;
  }

  /// Records the end of a stage, and waits until all shares have reached it.
  void finish(Stage stage) {
    if (share.isWhole()) {
      return;
    }
    if (isDue(stage)) {
      TABLE.put(registry, share.toString(), new Reached(state, stage));
    }
    await(() -> {
      Map<String, Reached> all = TABLE.list(registry, "", Integer.MAX_VALUE);
      return share.allNames().stream()
          .filter(other -> stage(all.get(other)).compareTo(stage) < 0)
          .toList();
    });
  }

  /// Waits until the first share has completed the import.
  void awaitCompletion() {
    await(() -> share.allNames().subList(0, 1));
  }

  private void await(Supplier<List<String>> awaited) {
    Interval reminder = new Interval(InstantSource.system(), REMINDER);
    for (List<String> late = awaited.get();
        !late.isEmpty() && !isComplete.getAsBoolean();
        late = awaited.get()) {
      if (reminder.take()) {
        notes.accept(
            "waiting for the shares "
                + String.join(", ", late)
                + "; run the command again for any that has failed");
      }
      waiting.run();
      LockSupport.parkNanos(POLL.toNanos());
      if (Thread.currentThread().isInterrupted()) {
        throw new CancellationException();
      }
    }
  }

  /// Deletes the records of a completed import.
  void clear() {
    if (!share.isWhole()) {
      share.allNames().forEach(id -> TABLE.remove(registry, id));
    }
  }
}
