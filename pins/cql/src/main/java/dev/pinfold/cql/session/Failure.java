package dev.pinfold.cql.session;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.DriverTimeoutException;
import com.datastax.oss.driver.api.core.NoNodeAvailableException;
import com.datastax.oss.driver.api.core.NodeUnavailableException;
import com.datastax.oss.driver.api.core.RequestThrottlingException;
import com.datastax.oss.driver.api.core.auth.AuthenticationException;
import com.datastax.oss.driver.api.core.connection.BusyConnectionException;
import com.datastax.oss.driver.api.core.connection.FrameTooLongException;
import com.datastax.oss.driver.api.core.servererrors.BootstrappingException;
import com.datastax.oss.driver.api.core.servererrors.CASWriteUnknownException;
import com.datastax.oss.driver.api.core.servererrors.DefaultWriteType;
import com.datastax.oss.driver.api.core.servererrors.FunctionFailureException;
import com.datastax.oss.driver.api.core.servererrors.OverloadedException;
import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import com.datastax.oss.driver.api.core.servererrors.ReadFailureException;
import com.datastax.oss.driver.api.core.servererrors.ReadTimeoutException;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
import com.datastax.oss.driver.api.core.servererrors.UnavailableException;
import com.datastax.oss.driver.api.core.servererrors.WriteTimeoutException;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/// Classifies a driver error.
///
/// @param outcome the outcome for metrics
/// @param problem the problem for the caller
/// @param repeatable whether another attempt may succeed
/// @param answered whether the cluster was reachable
/// @param unsent whether a conditional statement was definitely not applied and never will be. It
///     is false when in doubt, which costs a serial read.
record Failure(
    Observer.Outcome outcome,
    Problem problem,
    boolean repeatable,
    boolean answered,
    boolean unsent) {

  /// The problem of an unavailable cluster.
  static Problem unavailable(String reason) {
    return Problem.of(
            Kind.UNAVAILABLE,
            ErrorCodes.STORE_UNAVAILABLE,
            "Too few database nodes are available: retry later.")
        .with("reason", reason);
  }

  static Problem overloaded(String reason) {
    return Problem.of(
            Kind.BUSY, ErrorCodes.STORE_OVERLOADED, "The database is overloaded: retry later.")
        .with("reason", reason);
  }

  static Problem timeout(String reason) {
    return Problem.of(
            Kind.UNAVAILABLE, ErrorCodes.STORE_TIMEOUT, "The database request timed out: retry it.")
        .with("reason", reason);
  }

  /// Version 4 of the protocol does not carry the replica's reason.
  private static Problem aborted(ReadFailureException e) {
    return Problem.of(
            Kind.UNAVAILABLE,
            ErrorCodes.STORE_READ_ABORTED,
            "A database node aborted a read, probably because of too many tombstones or a corrupt"
                + " SSTable: check the node's log.")
        .with("reason", text(e));
  }

  /// Returns the number of retries that may help. A read that is aborted twice is expensive and
  /// will probably be aborted again.
  int retries(Patience patience) {
    return problem.code().equals(ErrorCodes.STORE_READ_ABORTED)
        ? Math.min(1, patience.retries())
        : patience.retries();
  }

  static Failure of(Throwable error) {
    Throwable e =
        error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
    return switch (e) {
      case NoNodeAvailableException _ -> unavailable("no node is connected", true);
      case AllNodesFailedException all -> ofNodes(all);
      case UnavailableException un ->
          // Conditional statements need replicas twice: for the agreement, and for the commit. Only
          // the first failure is certainly before the decision.
          new Failure(
              Observer.Outcome.UNAVAILABLE,
              unavailable(
                  "%s needs %d replicas, %d are alive"
                      .formatted(un.getConsistencyLevel(), un.getRequired(), un.getAlive())),
              true,
              false,
              un.getConsistencyLevel().isSerial());
      case NodeUnavailableException _ -> unavailable("the node is not connected", true);
      case BootstrappingException _ -> unavailable("the node is still joining", true);
      case BusyConnectionException _ -> overloaded("all connections are saturated", true);
      case RequestThrottlingException _ -> overloaded("the driver's request queue is full", true);
      // A node may report this in the middle of a conditional statement, after the agreement.
      case OverloadedException o -> overloaded(text(o), false);
      case WriteTimeoutException w ->
          new Failure(
              Observer.Outcome.TIMEOUT,
              timeout(text(w)),
              true,
              w.getWriteType() == DefaultWriteType.CAS,
              false);
      case CASWriteUnknownException c ->
          new Failure(Observer.Outcome.TIMEOUT, timeout(text(c)), true, true, false);
      case ReadTimeoutException r ->
          new Failure(
              Observer.Outcome.TIMEOUT,
              timeout(text(r)),
              true,
              r.getConsistencyLevel().isSerial(),
              false);
      case ReadFailureException r ->
          new Failure(Observer.Outcome.FAILED, aborted(r), true, true, false);
      case DriverTimeoutException t ->
          new Failure(Observer.Outcome.TIMEOUT, timeout(text(t)), true, false, false);
      case UnauthorizedException u ->
          refused(
              ErrorCodes.STORE_DENIED,
              "The database denied access: check the user's permissions.",
              u);
      case AuthenticationException a ->
          refused(
              ErrorCodes.STORE_DENIED,
              "Database authentication failed: check cql.user and cql.password-file.",
              a);
      case QueryValidationException q ->
          refused(
              ErrorCodes.STORE_STATEMENT_REFUSED,
              "The database rejected a statement: check that its schema matches this version of Pinfold.",
              q);
      case FunctionFailureException f ->
          refused(
              ErrorCodes.STORE_STATEMENT_REFUSED,
              "The database rejected a statement: check that its schema matches this version of Pinfold.",
              f);
      case FrameTooLongException f ->
          refused(
              ErrorCodes.STORE_STATEMENT_REFUSED, "A statement is too long for the database.", f);
      // Other errors: closed connections, internal errors of a node, failures of replicas.
      default -> new Failure(Observer.Outcome.FAILED, unavailable(text(e)), true, false, false);
    };
  }

  private static Failure unavailable(String reason, boolean unsent) {
    return new Failure(Observer.Outcome.UNAVAILABLE, unavailable(reason), true, false, unsent);
  }

  private static Failure overloaded(String reason, boolean unsent) {
    return new Failure(Observer.Outcome.OVERLOADED, overloaded(reason), true, unsent, unsent);
  }

  private static Failure refused(String code, String message, Throwable e) {
    return new Failure(
        Observer.Outcome.FAILED,
        Problem.of(Kind.INTERNAL, code, message).with("reason", text(e)),
        false,
        true,
        true);
  }

  /// Combines the errors of several nodes. The driver tries the next node only after an attempt
  /// that certainly had no effect. An error that every node would return is not repeatable.
  private static Failure ofNodes(AllNodesFailedException all) {
    List<Failure> failures =
        all.getAllErrors().values().stream().flatMap(List::stream).map(Failure::of).toList();
    boolean unsent = failures.stream().allMatch(Failure::unsent);
    if (!failures.isEmpty() && failures.stream().noneMatch(Failure::repeatable)) {
      return failures.getFirst();
    }
    return !failures.isEmpty()
            && failures.stream().allMatch(one -> one.outcome() == Observer.Outcome.OVERLOADED)
        ? overloaded("all connections are saturated", unsent)
        : unavailable(nodes(all.getAllErrors()), unsent);
  }

  private static String nodes(Map<?, ? extends List<Throwable>> errors) {
    return errors.size()
        + " nodes failed, one with: "
        + errors.values().stream().flatMap(List::stream).map(Failure::text).findFirst().orElse("");
  }

  private static String text(Throwable e) {
    String name = e.getClass().getSimpleName();
    return e.getMessage() == null ? name : name + ": " + e.getMessage();
  }
}
