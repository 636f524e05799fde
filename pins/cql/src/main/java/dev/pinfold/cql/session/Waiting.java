package dev.pinfold.cql.session;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/// Blocks on asynchronous responses.
public final class Waiting {

  private Waiting() {}

  /// Returns the result of a future.
  ///
  /// @throws ProblemException the cause of the future's failure; `interrupted`
  public static <T> T on(CompletableFuture<T> future) {
    try {
      return future.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw interrupted(e);
    } catch (ExecutionException e) {
      throw thrown(cause(e));
    }
  }

  public static ProblemException interrupted(InterruptedException e) {
    return new ProblemException(
        Problem.of(
            Kind.CANCELLED, ErrorCodes.INTERRUPTED, "Interrupted while waiting for the database."),
        e);
  }

  /// Rethrows a failure of another thread, with the stacks of both.
  static RuntimeException thrown(Throwable cause) {
    return cause instanceof ProblemException problem
        ? new ProblemException(problem.problem(), problem)
        : new IllegalStateException("Internal error while executing a statement", cause);
  }

  static Throwable cause(Throwable e) {
    return (e instanceof CompletionException || e instanceof ExecutionException)
            && e.getCause() != null
        ? cause(e.getCause())
        : e;
  }
}
