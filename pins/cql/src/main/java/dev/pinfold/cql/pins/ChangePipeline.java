package dev.pinfold.cql.pins;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.changes.Unfinished;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.pins.writers.Writers;
import dev.pinfold.pins.Outcome;
import java.lang.System.Logger;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The write path, which applies commands in these stages:
///
/// ```
/// OperationClaims   claim the id of the operation
/// ChangePlanner     read the pin or take it from the cache; apply the rules; reserve a number
/// ChangeDecider     write the intent and the new list entries      nothing is decided yet
///                   execute the conditional batch                  this decides
/// Completion        delete old entries, write events and counts    secondary data, retried
/// ```
///
/// Concurrent callers share their first round through these stages ([RoundCombiner]). Each retries
/// by itself, so that a contended pin or an unavailable partition fails only its own caller.
///
/// A change refused by its condition is aborted and retried with a read and a new number. So is an
/// answer without a decision if the pin came from the cache ([KnownPins]).
///
/// Safe for use by many threads.
final class ChangePipeline {

  private static final Logger LOG = System.getLogger(ChangePipeline.class.getName());

  /// A round with this many changes does not wait for its predecessor.
  private static final int ROUND_FULL = 128;

  /// Limits how long a stalled round delays the next one.
  private static final Duration ROUND_WAIT_MAX = Duration.ofMillis(500);

  private final Clock clock;
  private final Slots slots;
  private final Writers writers;
  private final Unfinished unfinished;
  private final OperationClaims claims;
  private final ChangePlanner planning;
  private final ChangeDecider deciding;
  private final Completion completion;
  private final SlotLocks locks = new SlotLocks();
  private final RoundCombiner<List<Attempt>> rounds =
      new RoundCombiner<>(this::firstRound, List::size, ROUND_FULL, ROUND_WAIT_MAX);
  private volatile @Nullable Error abortedBy;

  ChangePipeline(
      Clock clock,
      Slots slots,
      Writers writers,
      Unfinished unfinished,
      OperationClaims claims,
      ChangePlanner planning,
      ChangeDecider deciding,
      Completion completion) {
    this.clock = clock;
    this.slots = slots;
    this.writers = writers;
    this.unfinished = unfinished;
    this.claims = claims;
    this.planning = planning;
    this.deciding = deciding;
    this.completion = completion;
  }

  /// Applies proposals for different CIDs.
  List<Outcome> apply(List<Attempt> attempts) {
    try (SlotLocks.Held _ =
        locks.lock(attempts.stream().map(attempt -> slots.of(attempt.cid)).toList())) {
      Instant now = Instant.ofEpochMilli(clock.millis());
      try {
        Problem failure = failure();
        if (failure != null) {
          throw new ProblemException(failure);
        }
        writers.awaitLease();
        unfinished.checkRoom();
        claims.claim(attempts, now);
        attempts.forEach(attempt -> attempt.now = now);
        // The slot locks guarantee that the CIDs of a round are distinct.
        rounds.run(left(attempts));
        for (int tried = 1; tried < Tries.MAX; tried++) {
          List<Attempt> left = left(attempts);
          if (left.isEmpty()) {
            break;
          }
          if (left.stream().anyMatch(attempt -> attempt.overtaken)) {
            Tries.pause(tried);
          }
          left.forEach(attempt -> attempt.overtaken = false);
          commit(planning.plan(left));
        }
        refuse(left(attempts), busy());
      } catch (ProblemException e) {
        // Thrown while no decision of an unanswered attempt is in flight.
        refuse(left(attempts), e.problem());
      } catch (RuntimeException | Error e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
          if (cause instanceof Error error) {
            abortedBy = error;
          }
        }
        throw e;
      }
      claims.settle(attempts);
    }
    return attempts.stream().map(attempt -> Objects.requireNonNull(attempt.outcome)).toList();
  }

  /// Returns a problem once an [Error] has interrupted a change, or else null. The change's number
  /// stays open and blocks the change feed, until the store is closed and its writer is recovered.
  @Nullable Problem failure() {
    Error cause = abortedBy;
    return cause == null
        ? null
        : Problem.of(
                Problem.Kind.UNAVAILABLE,
                ErrorCodes.CHANGE_ABORTED,
                "a fatal error interrupted a change; restart the server")
            .with("error", cause.toString());
  }

  private static List<Attempt> left(List<Attempt> attempts) {
    return attempts.stream().filter(attempt -> attempt.outcome == null).toList();
  }

  private static void refuse(List<Attempt> attempts, Problem problem) {
    attempts.forEach(attempt -> attempt.refuse(problem));
  }

  private static Problem busy() {
    return Problem.of(
            Problem.Kind.BUSY,
            ErrorCodes.PIN_BUSY,
            "The pin could not be updated because of concurrent changes; retry the request.")
        .with("tries", Tries.MAX);
  }

  /// Makes the first attempt for one or more callers. If a shared round fails before its decisions,
  /// the callers repeat it separately, and only those that cause the failure receive it.
  private void firstRound(List<List<Attempt>> callers) {
    List<Attempt> attempts = callers.stream().flatMap(List::stream).toList();
    List<Attempt> planned = null;
    try {
      planned = planning.plan(attempts);
      commit(planned);
    } catch (RuntimeException e) {
      boolean undecided = planned == null || e instanceof ProblemException;
      if (undecided && callers.size() > 1) {
        LOG.log(Logger.Level.DEBUG, "a shared round failed; retrying its changes separately", e);
      } else {
        throw e;
      }
    }
  }

  private void commit(List<Attempt> planned) {
    if (planned.isEmpty()) {
      return;
    }
    deciding.prepare(planned);
    ChangeDecider.Results results = deciding.decide(planned);
    completion.abort(results.aborted());
    completion.finish(results.applied());
    results.aborted().forEach(attempt -> attempt.overtaken = !attempt.guessed);
  }
}
