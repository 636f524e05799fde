package dev.pinfold.http;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Reads the lines of a request body in batches. A batch has the lines that arrived while the
/// previous one was processed, so a single line never waits and a burst shares one commit.
/// A dedicated thread reads at most one batch ahead.
public final class LineBatches implements AutoCloseable {

  /// The maximum number of lines per batch.
  public static final int LINES_MAX = 256;

  /// A batch accepts no more lines once it reaches this size.
  private static final int BYTES_MAX = 256 << 10;

  /// A line and its number.
  public static final class Line {

    private final long number;
    private final byte[] bytes;
    private final @Nullable Problem problem;

    private Line(long number, byte[] bytes, @Nullable Problem problem) {
      this.number = number;
      this.bytes = bytes;
      this.problem = problem;
    }

    /// Returns the 1-based line number, counting empty lines.
    public long number() {
      return number;
    }

    /// Returns the line's content.
    /// @throws ProblemException `line_too_long` if the line was discarded
    public byte[] bytes() {
      if (problem != null) {
        throw new ProblemException(problem);
      }
      return bytes;
    }
  }

  private final int linesMax;
  private final Thread reader;

  /* Guarded by this. */
  private List<Line> arrived = new ArrayList<>();
  private int arrivedBytes;
  private boolean ended;
  private @Nullable RuntimeException failure;

  private LineBatches(Lines lines, int linesMax) {
    this.linesMax = linesMax;
    reader = Thread.ofVirtual().name("bulk-reader").unstarted(() -> read(lines));
  }

  /// Starts reading.
  public static LineBatches of(Lines lines) {
    return of(lines, LINES_MAX);
  }

  /// Starts reading in smaller batches, for lines whose lookups may be large.
  public static LineBatches of(Lines lines, int linesMax) {
    LineBatches batches = new LineBatches(lines, linesMax);
    batches.reader.start();
    return batches;
  }

  /// Returns the lines that arrived since the last call, waiting for at least one. Returns an empty
  /// list at the end of the body.
  /// @throws RuntimeException if reading failed, after all complete lines were returned
  public synchronized List<Line> next() {
    awaitWhile(() -> arrived.isEmpty() && !ended);
    if (arrived.isEmpty() && failure != null) {
      throw failure;
    }
    List<Line> batch = arrived;
    arrived = new ArrayList<>();
    arrivedBytes = 0;
    notifyAll();
    return batch;
  }

  private void read(Lines lines) {
    RuntimeException why = new IllegalStateException("The body reader terminated unexpectedly");
    try {
      for (Line line = next(lines); line != null; line = next(lines)) {
        put(line);
      }
      why = null;
    } catch (RuntimeException e) {
      why = e;
    } finally {
      end(why);
    }
  }

  private static @Nullable Line next(Lines lines) {
    try {
      if (!lines.hasNext()) {
        return null;
      }
      byte[] bytes = lines.next();
      return new Line(lines.number(), bytes, null);
    } catch (FailureException e) {
      Failure failure = e.failure();
      if (!failure.code().equals(Lines.TOO_LONG)) {
        throw e;
      }
      return new Line(
          lines.number(),
          new byte[0],
          new Problem(failure.code(), Problem.Kind.LIMIT, failure.message(), failure.details()));
    }
  }

  private synchronized void put(Line line) {
    awaitWhile(() -> arrived.size() >= linesMax || arrivedBytes >= BYTES_MAX);
    arrived.add(line);
    arrivedBytes += line.bytes.length;
    notifyAll();
  }

  private synchronized void end(@Nullable RuntimeException why) {
    failure = why;
    ended = true;
    notifyAll();
  }

  private synchronized void awaitWhile(BooleanSupplier condition) {
    try {
      while (condition.getAsBoolean()) {
        wait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(Problem.Kind.CANCELLED, "interrupted", "The request was interrupted."), e);
    }
  }

  /// Stops the reader thread and waits for it.
  @Override
  public void close() {
    reader.interrupt();
    Threads.join(reader);
  }
}
