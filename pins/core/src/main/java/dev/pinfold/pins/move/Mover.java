package dev.pinfold.pins.move;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Clock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Manages a server's move between stores: starts it, resumes it at startup, and forwards operator
/// commands to it. A server runs at most one move.
///
/// Thread-safe.
public final class Mover implements AutoCloseable {

  private final Serving serving;
  private final Opener others;
  private final Clock clock;
  private @Nullable Move move;

  /// Opens stores other than the configured one.
  @FunctionalInterface
  public interface Opener {
    /// Opens the named store. Repeated calls return the same instance.
    ///
    /// @throws ProblemException if the name is unknown or the store cannot be opened
    Backend open(String name);
  }

  private Mover(Serving serving, Opener others, Clock clock) {
    this.serving = serving;
    this.others = others;
    this.clock = clock;
  }

  /// Selects the active store and resumes a move in progress.
  ///
  /// @param configured the store named in the configuration
  /// @throws ProblemException `store_moved` if its pins were moved to another store,
  ///     `store_incomplete` if a move to it was aborted, or any error of the opener
  public static Mover start(Backend configured, Opener others, Clock clock) {
    Mover mover = new Mover(new Serving(configured), others, clock);
    MoveState record = Move.onRecord(configured.registry());
    if (record == null) {
      return mover;
    }
    if (!record.phase().isOver()) {
      mover.resume(configured, record);
    } else if (!record.serving().equals(configured.name())) {
      throw record.phase() == Phase.FINALISED
          ? moved(record)
          : new ProblemException(
              Problem.of(
                      Problem.Kind.CONFLICT,
                      ErrorCodes.STORE_INCOMPLETE,
                      "this store is incomplete because a migration was aborted; change the"
                          + " configuration to use the store \""
                          + record.from()
                          + "\"")
                  .with("store", configured.name()));
    }
    return mover;
  }

  private static ProblemException moved(MoveState record) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.CONFLICT,
                ErrorCodes.STORE_MOVED,
                "all pins were moved out of this store; change the configuration to use the store \""
                    + record.to()
                    + "\"")
            .with("store", record.from())
            .with("to", record.to()));
  }

  private synchronized void resume(Backend configured, MoveState record) {
    boolean first = configured.name().equals(record.from());
    Backend other = others.open(first ? record.to() : record.from());
    Backend from = first ? configured : other;
    Backend to = first ? other : configured;
    MoveState ofFrom = Move.onRecord(from.registry());
    MoveState right = ofFrom == null ? record : Move.latest(ofFrom, Move.onRecord(to.registry()));
    if (right.phase() == Phase.FINALISED && first) {
      throw moved(right);
    }
    move = Move.resume(from, to, serving, clock, right);
  }

  /// The store that serves.
  public Serving serving() {
    return serving;
  }

  /// Begins to move all pins to another store.
  ///
  /// @param rate the most pins copied or compared per second; 0 for no limit
  /// @throws ProblemException `already_there`, `move_under_way`, `target_not_empty`, and what the
  ///     opener throws
  public synchronized MoveStatus begin(String to, int rate) {
    Backend other = other(to);
    Move before = move;
    if (before != null && before.status().state().phase().isOver()) {
      before.close();
    }
    Move begun = Move.begin(other, serving, rate, clock);
    move = begun;
    return begun.status();
  }

  /// Opens the other store and checks that the pins could be moved there; moves nothing.
  ///
  /// @return the number of pins to move
  /// @throws ProblemException as [#begin]
  public synchronized long check(String to) {
    Backend other = other(to);
    Move.checkIdle(serving.now(), other);
    Move.checkEmpty(serving.now(), other);
    return serving.pins().pinCount();
  }

  private Backend other(String to) {
    if (to.equals(serving.name())) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.ALREADY_THERE,
                  "the target store is already the active store")
              .with("store", to));
    }
    return others.open(to);
  }

  /// Progress of the present or last move; null if there was none since the server started.
  public synchronized @Nullable MoveStatus status() {
    return move == null ? null : move.status();
  }

  /// Runs a command on the current migration.
  ///
  /// @throws ProblemException `no_move`, and what the command throws
  public MoveStatus tell(Consumer<Move> command) {
    Move told;
    synchronized (this) {
      told = move;
    }
    if (told == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND, ErrorCodes.NO_MOVE, "no store migration is in progress"));
    }
    command.accept(told);
    return told.status();
  }

  /// Stops the move's thread. The move resumes at the next startup.
  @Override
  public synchronized void close() {
    if (move != null) {
      move.close();
    }
  }
}
