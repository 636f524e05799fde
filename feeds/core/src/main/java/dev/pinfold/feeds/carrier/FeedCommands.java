package dev.pinfold.feeds.carrier;

import dev.pinfold.feeds.RowJson;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The operator's commands for a feed. A command's id is the millisecond in which it was issued.
///
/// @param check the id of the last check command, or 0
/// @param rebuild the id of the pending rebuild command, or 0
/// @param mayEmpty whether the next full copy may delete all rows in the sink
record FeedCommands(boolean paused, long check, long rebuild, boolean mayEmpty) {
  static final FeedCommands NONE = new FeedCommands(false, 0, 0, false);
  private static final String KIND = "orders";

  static FeedCommands in(Notes notes) {
    return parse(notes.get(KIND));
  }

  static FeedCommands change(Notes notes, UnaryOperator<FeedCommands> change) {
    return parse(notes.update(KIND, json -> RowJson.write(change.apply(parse(json)))));
  }

  private static FeedCommands parse(byte @Nullable [] json) {
    return json == null ? NONE : RowJson.read(json, FeedCommands.class);
  }

  FeedCommands withPaused(boolean value) {
    return new FeedCommands(value, check, rebuild, mayEmpty);
  }

  FeedCommands withCheck(long now) {
    return new FeedCommands(paused, Math.max(check + 1, now), rebuild, mayEmpty);
  }

  FeedCommands withRebuild(long order) {
    return new FeedCommands(paused, check, order, mayEmpty);
  }

  FeedCommands withMayEmpty(boolean value) {
    return new FeedCommands(paused, check, rebuild, value);
  }
}
