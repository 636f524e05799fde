package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.counts.CountDeltas;
import dev.pinfold.cql.pins.counts.Counts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// A committed change whose secondary data is not yet durable. Used by one thread at a time.
final class Applied {

  private final long number;
  private final List<Statement<?>> writes;
  private final CountDeltas deltas;
  private @Nullable CompletableFuture<@Nullable Void> counted;

  /// @param writes idempotent
  Applied(long number, List<Statement<?>> writes, CountDeltas deltas) {
    this.number = number;
    this.writes = List.copyOf(writes);
    this.deltas = deltas;
  }

  long number() {
    return number;
  }

  List<Statement<?>> writes() {
    return writes;
  }

  boolean isCounted() {
    return counted != null;
  }

  /// Adds the change to the counts, once.
  void count(Counts counts) {
    if (counted == null) {
      counts.add(number, deltas);
      counted = counts.flushed().toCompletableFuture();
    }
  }

  /// Waits until the counts include the change durably.
  ///
  /// @throws ProblemException on a time-out, while the write is still retried; or after a permanent
  ///     failure: then the number must stay open
  void awaitCounts(Duration longest) {
    CompletableFuture<@Nullable Void> written = counted;
    if (written == null) {
      throw new IllegalStateException("the change is not counted yet: " + number);
    }
    try {
      written.get(longest.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException _) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.STORE_TIMEOUT,
              "Timed out waiting for the counts to be written."));
    } catch (ExecutionException e) {
      throw e.getCause() instanceof ProblemException problem
          ? problem
          : new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CANCELLED,
              ErrorCodes.INTERRUPTED,
              "Interrupted while waiting for the database."));
    }
  }
}
