package dev.pinfold.cql.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.base.Backoff;
import java.time.Duration;
import java.util.function.LongSupplier;

/// A circuit breaker that stops sending to an unresponsive cluster and probes it periodically.
///
/// ```
/// CLOSED --failures in a row, none answered for a while--> OPEN --pause is over--> one attempt
///    ^---------------------------- it was answered ------------------------------------|
///                                       OPEN, for twice as long <---- it failed -------|
/// ```
///
/// Safe for use by many threads.
final class Breaker {

  private final Breaking rules;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private int failures;

  /// Time of the first failure in a row.
  @GuardedBy("this")
  private long failingSince;

  @GuardedBy("this")
  private boolean open;

  @GuardedBy("this")
  private boolean probing;

  @GuardedBy("this")
  private long opensUntil;

  @GuardedBy("this")
  private Duration pause;

  @GuardedBy("this")
  private long openings;

  Breaker(Breaking rules, LongSupplier nanoTime) {
    this.rules = rules;
    this.nanoTime = nanoTime;
    this.pause = rules.pause();
  }

  /// Returns whether an attempt may be sent. If so, [#ended] must report its end.
  synchronized boolean admits() {
    if (!open) {
      return true;
    }
    if (probing || nanoTime.getAsLong() - opensUntil < 0) {
      return false;
    }
    probing = true;
    return true;
  }

  /// Returns whether any attempt would be refused now. Admits nothing.
  synchronized boolean refuses() {
    return open && (probing || nanoTime.getAsLong() - opensUntil < 0);
  }

  /// Reports the end of an admitted attempt.
  ///
  /// @param answered whether the cluster answered, even with a refusal
  synchronized void ended(boolean answered) {
    long now = nanoTime.getAsLong();
    if (answered) {
      failures = 0;
      open = false;
      probing = false;
      pause = rules.pause();
      return;
    }
    if (failures++ == 0) {
      failingSince = now;
    }
    if (open) {
      // Either the probe, or an attempt sent before the breaker opened.
      if (probing && now - opensUntil >= 0) {
        probing = false;
        pause = Backoff.delay(pause, rules.pauseLongest(), 1);
        opensUntil = now + pause.toNanos();
      }
    } else if (failures >= rules.failures() && now - failingSince >= rules.silence().toNanos()) {
      open = true;
      openings++;
      opensUntil = now + pause.toNanos();
    }
  }

  /// Remaining time without attempts; zero if they are admitted.
  synchronized Duration remaining() {
    return open ? Duration.ofNanos(Math.max(1, opensUntil - nanoTime.getAsLong())) : Duration.ZERO;
  }

  synchronized boolean isOpen() {
    return open;
  }

  /// Number of times the breaker opened.
  synchronized long openings() {
    return openings;
  }
}
