package dev.pinfold.agent;

import dev.pinfold.systems.Poll;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Waits for conditions. The bound only keeps a broken test from hanging.
final class Await {

  private static final Duration BOUND = Duration.ofMinutes(3);

  private Await() {}

  static void until(String what, BooleanSupplier condition) {
    Poll.every(5, BOUND).until(what, condition::getAsBoolean);
  }
}
