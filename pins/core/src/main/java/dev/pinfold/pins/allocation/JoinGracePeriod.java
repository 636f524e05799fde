package dev.pinfold.pins.allocation;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The grace period for peers that imported pins refer to but that have never joined. Agents start
/// one at a time, and the first one must not be assigned the pins of all the others.
///
/// The deadline is persisted for restarts and other servers. Thread-safe.
public final class JoinGracePeriod {

  private static final String ID = "latecomers";

  private static final Duration PATIENCE = Duration.ofHours(1);

  private final Registry registry;
  private final Clock clock;

  /// When the last of those peers joined; null if there is no wait.
  private volatile @Nullable Instant since;

  public JoinGracePeriod(Registry registry, Clock clock) {
    this.registry = registry;
    this.clock = clock;
    refresh();
  }

  /// Reads what other servers have recorded.
  public synchronized void refresh() {
    byte[] record = RecordKind.SERVER.get(registry, ID);
    since = record == null ? null : Instant.ofEpochMilli(Long.parseLong(new String(record, UTF_8)));
  }

  /// Restarts the grace period, because one of the expected peers has joined.
  public synchronized void expect() {
    Instant now = clock.instant();
    RecordKind.SERVER.put(registry, ID, Long.toString(now.toEpochMilli()).getBytes(UTF_8));
    since = now;
  }

  public boolean areAwaited() {
    Instant begun = since;
    // It may have been noted by a clock that was ahead.
    return begun != null && Duration.between(begun, clock.instant()).abs().compareTo(PATIENCE) < 0;
  }

  /// If the wait is over, runs `sequel` and then forgets the wait.
  public synchronized void whenOver(Runnable sequel) {
    if (isOver()) {
      // Another server may have restarted the grace period.
      refresh();
    }
    if (isOver()) {
      sequel.run();
      RecordKind.SERVER.remove(registry, ID);
      since = null;
    }
  }

  private boolean isOver() {
    return since != null && !areAwaited();
  }
}
