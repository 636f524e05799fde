package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.lists.Forgettable;
import dev.pinfold.cql.pins.lists.Lists;
import dev.pinfold.cql.pins.rows.PrimaryRowReader;
import dev.pinfold.cql.pins.writers.Numbers;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Decided;
import dev.pinfold.cql.session.Decision;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PastOperation;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Makes operations idempotent. It claims an operation's id before the change, and stores the
/// outcome of an operation that changes nothing.
///
/// Safe for use by many threads.
final class OperationClaims {

  private final Cql cql;
  private final Operations operations;
  private final Batches batches;
  private final PrimaryRowReader truth;
  private final Lists lists;
  private final Numbers numbers;

  OperationClaims(
      Cql cql,
      Operations operations,
      Batches batches,
      PrimaryRowReader truth,
      Lists lists,
      Numbers numbers) {
    this.cql = cql;
    this.operations = operations;
    this.batches = batches;
    this.truth = truth;
    this.lists = lists;
    this.numbers = numbers;
  }

  /// Claims the ids of all attempts with an operation. Answers those whose id is taken.
  void claim(List<Attempt> attempts, Instant now) {
    List<Attempt> named = attempts.stream().filter(attempt -> attempt.operation != null).toList();
    if (named.isEmpty()) {
      return;
    }
    // First of all, so that a claim is forgotten some day, whatever happens next.
    long moment = numbers.moment();
    List<Statement<?>> puts = new ArrayList<>();
    for (Attempt attempt : named) {
      Operation operation = Objects.requireNonNull(attempt.operation);
      Forgettable done = new Forgettable.Done(operation.owner(), operation.id(), attempt.cid, now);
      puts.addAll(lists.forgettable(done, moment));
    }
    cql.write(puts);
    List<Attempt> unclaimed = named;
    for (int tried = 0; !unclaimed.isEmpty(); tried++) {
      if (tried > 0) {
        Tries.pause(tried);
      }
      unclaimed = claimAll(unclaimed, now, tried == Tries.MAX);
    }
  }

  /// @return those to retry; none if this is the last time
  private List<Attempt> claimAll(List<Attempt> attempts, Instant now, boolean last) {
    List<Statement<?>> claims = new ArrayList<>();
    for (Attempt attempt : attempts) {
      Operation operation = Objects.requireNonNull(attempt.operation);
      claims.add(operations.claiming(operation, attempt.cid, now));
    }
    List<Decided> decisions = Decided.all(cql, claims);
    List<Attempt> again = new ArrayList<>();
    for (int i = 0; i < attempts.size(); i++) {
      Attempt attempt = attempts.get(i);
      Operation operation = Objects.requireNonNull(attempt.operation);
      try {
        switch (operations.claimed(operation, attempt.cid, now, decisions.get(i).orThrow())) {
          case Operations.Claimed.Claim claim -> attempt.claim = claim;
          case Operations.Claimed.Reused _ -> attempt.refuse(Operations.reused(operation));
          case Operations.Claimed.Again(Problem problem) -> {
            if (last) {
              attempt.refuse(problem);
            } else {
              again.add(attempt);
            }
          }
        }
      } catch (ProblemException e) {
        attempt.refuse(e.problem());
      }
    }
    return again;
  }

  /// Releases the claims of refused attempts. If an operation succeeded under another request's
  /// claim, claims it again: the other request may have released it.
  void settle(List<Attempt> attempts) {
    List<Statement<?>> statements = new ArrayList<>();
    for (Attempt attempt : attempts) {
      Operation operation = attempt.operation;
      Operations.Claimed.Claim claim = attempt.claim;
      if (operation != null && claim != null) {
        switch (Objects.requireNonNull(attempt.outcome)) {
          case Outcome.Refused _, Outcome.Stale _ -> {
            if (claim.made()) {
              statements.add(
                  operations.freeing(operation.owner(), operation.id(), attempt.cid, claim.at()));
            }
          }
          case Outcome.Done done -> {
            if (!claim.made() && !done.repeated()) {
              statements.add(operations.claiming(operation, attempt.cid, claim.at()));
            }
          }
          case Outcome.Unknown _ -> {}
        }
      }
    }
    // A claim that stays only blocks its id for other commands until it is forgotten.
    List<Decided> _ = Decided.all(cql, statements);
  }

  /// The answer to a repeated operation: its first outcome.
  static Outcome repeat(Operation operation, PrimaryRowReader.First first) {
    return first.hash().equals(ByteBuffer.wrap(operation.hash()))
        ? first.done()
        : new Outcome.Refused(Operations.reused(operation));
  }

  /// Stores the outcome of an operation without a change.
  Outcome remember(Attempt attempt, Outcome.Done done) {
    return switch (Tries.decide(cql, batches.outcome(attempt, done))) {
      case Decision.Applied _ -> done;
      case Decision.Refused _ -> {
        PrimaryRowReader.First first = truth.read(List.of(attempt.wanted())).getFirst().first();
        yield first == null ? done : repeat(Objects.requireNonNull(attempt.operation), first);
      }
      case Decision.Unknown unknown -> new Outcome.Unknown(unknown.problem());
    };
  }

  /// Imports an operation, unless its id is taken. Its retention entry exists already.
  void remember(PastOperation past) {
    Operation operation = past.operation();
    Decision decision = cql.decide(operations.claiming(operation, past.cid(), past.at()));
    switch (operations.claimed(operation, past.cid(), past.at(), decision)) {
      case Operations.Claimed.Claim claim -> {
        PastOperation claimed =
            new PastOperation(operation, claim.at(), past.cid(), past.outcome());
        boolean _ = cql.decide(batches.outcome(claimed)).orThrow();
      }
      case Operations.Claimed.Reused _ -> {}
      case Operations.Claimed.Again(Problem problem) -> throw new ProblemException(problem);
    }
  }
}
