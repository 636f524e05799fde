package dev.pinfold.cql.session;

import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.base.ProblemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// The outcome of a conditional statement, or the reason why the statement was not sent.
public sealed interface Decided {

  record Was(Decision decision) implements Decided {}

  record Unsent(ProblemException problem) implements Decided {}

  /// Executes conditional statements concurrently; results in their order.
  static List<Decided> all(Cql cql, List<? extends Statement<?>> statements) {
    List<CompletableFuture<Decided>> futures = new ArrayList<>(statements.size());
    for (Statement<?> statement : statements) {
      CompletableFuture<Decided> decided =
          cql.decideAsync(statement)
              .<Decided>handle((decision, error) ->
                  decision != null
                      ? new Was(decision)
                      : new Unsent(problem(Objects.requireNonNull(error))))
              .toCompletableFuture();
      futures.add(decided);
    }
    return futures.stream().map(CompletableFuture::join).toList();
  }

  /// The problem behind the failure of a future.
  static ProblemException problem(Throwable error) {
    Throwable cause = error instanceof CompletionException ? error.getCause() : error;
    if (cause instanceof ProblemException problem) {
      return problem;
    }
    throw new IllegalStateException(cause);
  }

  default Decision orThrow() {
    return switch (this) {
      case Was(Decision decision) -> decision;
      case Unsent(ProblemException problem) -> throw problem;
    };
  }
}
