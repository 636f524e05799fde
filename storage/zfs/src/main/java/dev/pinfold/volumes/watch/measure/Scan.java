package dev.pinfold.volumes.watch.measure;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The last scrub or resilver of a pool.
///
/// @param kind the kind of scan
/// @param state its state
/// @param at its end time, or its start time if it is unfinished; null if no scan has run
/// @param errors the number of errors that it could not repair
public record Scan(Kind kind, State state, @Nullable Instant at, long errors) {

  /// There was none.
  public static final Scan NONE = new Scan(Kind.NONE, State.NONE, null, 0);

  /// What was done.
  public enum Kind {
    NONE,
    SCRUB,
    RESILVER
  }

  /// How far it is.
  public enum State {
    NONE,
    RUNNING,
    PAUSED,
    CANCELED,
    FINISHED
  }

  /// Whether all blocks were read, at [#at].
  public boolean isFinished() {
    return state == State.FINISHED;
  }
}
