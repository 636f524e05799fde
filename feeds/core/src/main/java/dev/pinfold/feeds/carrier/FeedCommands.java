package dev.pinfold.feeds.carrier;

import dev.pinfold.pins.records.CamelCase;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The operator's commands for a feed. A command's id is the millisecond in which it was issued.
///
/// @param check the id of the last check command, or 0
/// @param rebuild the id of the pending rebuild command, or 0
/// @param mayEmpty whether the next full copy may delete all rows in the sink
/// @param cancelled whether the last rebuild was cancelled
@CamelCase
record FeedCommands(boolean paused, long check, long rebuild, boolean mayEmpty, boolean cancelled) {
  static final FeedCommands NONE = new FeedCommands(false, 0, 0, false, false);

  private static final RecordTable<FeedCommands> TABLE =
      RecordTable.of(RecordKind.FEED_ORDERS, FeedCommands.class);

  static FeedCommands in(Notes notes) {
    return parse(notes.get(Notes.Kind.COMMANDS));
  }

  static FeedCommands change(Notes notes, UnaryOperator<FeedCommands> change) {
    return parse(
        notes.update(Notes.Kind.COMMANDS, json -> TABLE.encode(change.apply(parse(json)), json)));
  }

  private static FeedCommands parse(byte @Nullable [] json) {
    return json == null ? NONE : TABLE.decode(json);
  }

  FeedCommands withPaused(boolean value) {
    return new FeedCommands(value, check, rebuild, mayEmpty, cancelled);
  }

  FeedCommands withCheck(long now) {
    return new FeedCommands(paused, Math.max(check + 1, now), rebuild, mayEmpty, cancelled);
  }

  FeedCommands withRebuild(long order) {
    return new FeedCommands(paused, check, order, mayEmpty, false);
  }

  /// Completes a rebuild, unless it was cancelled or replaced meanwhile.
  FeedCommands withRebuildDone(long order) {
    return rebuild == order ? withRebuild(0) : this;
  }

  FeedCommands withRebuildCancelled() {
    return rebuild == 0 ? this : new FeedCommands(paused, check, 0, mayEmpty, true);
  }

  FeedCommands withMayEmpty(boolean value) {
    return new FeedCommands(paused, check, rebuild, value, cancelled);
  }
}
