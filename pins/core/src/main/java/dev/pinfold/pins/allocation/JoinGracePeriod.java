package dev.pinfold.pins.allocation;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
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

  private record Start(@JsonValue Instant since) {}

  private static final RecordTable<Start> START = RecordTable.of(RecordKind.SERVER, Start.class);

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
    Start start = START.get(registry, ID);
    since = start == null ? null : start.since;
  }

  /// Restarts the grace period, because one of the expected peers has joined.
  public synchronized void expect() {
    Instant now = clock.instant();
    START.put(registry, ID, new Start(now));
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
      START.remove(registry, ID);
      since = null;
    }
  }

  private boolean isOver() {
    return since != null && !areAwaited();
  }
}
