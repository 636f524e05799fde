package dev.pinfold.pins.records;

import java.util.function.Supplier;

/// Marks the writes of records that a running server renews on a timer, such as heartbeats and
/// leases. They are as durable as any other. A restore does not need their latest values, so the
/// continuous backup uploads them only with other changes, or rarely.
public final class RoutineWrites {

  /// The counter of an embedded store that counts the commits of routine writes.
  public static final String COUNTER = "routine-commits";

  private static final ScopedValue<Boolean> ACTIVE = ScopedValue.newInstance();

  private RoutineWrites() {}

  /// Runs an action whose [puts][dev.pinfold.pins.Registry#put] and
  /// [updates][dev.pinfold.pins.Registry#update] are routine.
  public static void run(Runnable action) {
    ScopedValue.where(ACTIVE, true).run(action);
  }

  /// Like [#run], for an action with a result.
  public static <T> T get(Supplier<T> action) {
    return ScopedValue.where(ACTIVE, true).call(action::get);
  }

  /// Returns whether the calling thread is within [#run].
  public static boolean isActive() {
    return ACTIVE.isBound();
  }
}
