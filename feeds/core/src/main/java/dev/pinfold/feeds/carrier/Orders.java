package dev.pinfold.feeds.carrier;

import dev.pinfold.feeds.RowJson;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// What the operator wants of a feed. An order is known by the millisecond in which it was given.
///
/// @param check the last order to check; 0 for none
/// @param rebuild the order to rebuild that is not fulfilled; 0 for none
/// @param mayEmpty whether the next copy may remove all that the sink has
record Orders(boolean paused, long check, long rebuild, boolean mayEmpty) {
  static final Orders NONE = new Orders(false, 0, 0, false);
  private static final String KIND = "orders";

  static Orders in(Notes notes) {
    return parse(notes.get(KIND));
  }

  static Orders change(Notes notes, UnaryOperator<Orders> change) {
    return parse(notes.update(KIND, json -> RowJson.write(change.apply(parse(json)))));
  }

  private static Orders parse(byte @Nullable [] json) {
    return json == null ? NONE : RowJson.read(json, Orders.class);
  }

  Orders withPaused(boolean value) {
    return new Orders(value, check, rebuild, mayEmpty);
  }

  Orders withCheck(long now) {
    return new Orders(paused, Math.max(check + 1, now), rebuild, mayEmpty);
  }

  Orders withRebuild(long order) {
    return new Orders(paused, check, order, mayEmpty);
  }

  Orders withMayEmpty(boolean value) {
    return new Orders(paused, check, rebuild, value);
  }
}
