package dev.pinfold.pins.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.pins.Registry;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The wait for peers that imported pins name, and that have never joined. Agents are started one
/// by one: the first must not be given the pins of all others.
///
/// It is on record, for restarts and other servers. Safe for use by many threads.
final class Latecomers {

  private static final String KIND = "server";
  private static final String ID = "latecomers";

  private static final Duration PATIENCE = Duration.ofHours(1);

  private final Registry registry;
  private final Clock clock;

  /// When the last of those peers joined; null if there is no wait.
  private volatile @Nullable Instant since;

  Latecomers(Registry registry, Clock clock) {
    this.registry = registry;
    this.clock = clock;
    refresh();
  }

  /// Reads what other servers have recorded.
  synchronized void refresh() {
    byte[] record = registry.get(KIND, ID);
    since = record == null ? null : Instant.ofEpochMilli(Long.parseLong(new String(record, UTF_8)));
  }

  /// Begins the wait anew, as one of those peers has joined.
  synchronized void expect() {
    Instant now = clock.instant();
    registry.put(KIND, ID, Long.toString(now.toEpochMilli()).getBytes(UTF_8));
    since = now;
  }

  boolean areAwaited() {
    Instant begun = since;
    // It may have been noted by a clock that was ahead.
    return begun != null && Duration.between(begun, clock.instant()).abs().compareTo(PATIENCE) < 0;
  }

  /// If the wait is over, runs `sequel` and then forgets the wait.
  synchronized void whenOver(Runnable sequel) {
    if (isOver()) {
      // Another server may have begun it anew.
      refresh();
    }
    if (isOver()) {
      sequel.run();
      registry.remove(KIND, ID);
      since = null;
    }
  }

  private boolean isOver() {
    return since != null && !areAwaited();
  }
}
