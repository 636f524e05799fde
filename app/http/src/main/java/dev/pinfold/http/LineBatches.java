package dev.pinfold.http;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Threads;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.http.limit.RequestPermit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Reads the lines of a request body in batches. A batch has the lines that arrived while the
/// previous one was processed, so a single line never waits and a burst shares one commit.
/// A dedicated thread reads at most one batch ahead.
///
/// The memory for processing a batch is reserved when the batch is returned, and released at the
/// next call, so a stream that waits for its client holds only the bytes that have arrived.
public final class LineBatches implements AutoCloseable {

  /// The maximum number of lines per batch.
  public static final int LINES_MAX = 256;

  /// A batch accepts no more lines once it reaches this size.
  private static final int BYTES_MAX = 256 << 10;

  /// The memory for the stored data that one line may read and write.
  private static final int WORK_BYTES_PER_LINE = 256 << 10;

  /// The memory for parsing, per byte of a line.
  private static final int WORK_BYTES_PER_BYTE = 64;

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
  private final long workBytesMax;
  private final RequestPermit permit;
  private final Thread reader;

  /// The bytes reserved for the batch that was returned last.
  private long reserved;

  /* Guarded by this. */
  private List<Line> arrived = new ArrayList<>();
  private int arrivedBytes;
  private boolean ended;
  private @Nullable RuntimeException failure;

  private LineBatches(Lines lines, int linesMax, long workBytesMax) {
    this.linesMax = linesMax;
    this.workBytesMax = workBytesMax;
    this.permit = lines.permit();
    reader = Thread.ofVirtual().name("bulk-reader").unstarted(() -> read(lines));
  }

  /// Starts reading.
  /// @param linesMax the maximum number of lines per batch
  /// @param workBytesMax the most memory that processing one batch needs
  public static LineBatches of(Lines lines, int linesMax, long workBytesMax) {
    LineBatches batches = new LineBatches(lines, linesMax, workBytesMax);
    batches.reader.start();
    return batches;
  }

  /// Returns the lines that arrived since the last call, waiting for at least one. Returns an empty
  /// list at the end of the body.
  /// @throws RuntimeException if reading failed, after all complete lines were returned
  public List<Line> next() {
    permit.release(reserved);
    reserved = 0;
    List<Line> batch = take();
    long bytes = batch.stream().mapToLong(line -> line.bytes.length).sum();
    long work =
        Math.min(
            workBytesMax, (long) WORK_BYTES_PER_LINE * batch.size() + WORK_BYTES_PER_BYTE * bytes);
    permit.hold(work);
    reserved = bytes + work;
    return batch;
  }

  private synchronized List<Line> take() {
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
      if (!failure.code().equals(ErrorCodes.LINE_TOO_LONG)) {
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
          Problem.of(
              Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The request was interrupted."),
          e);
    }
  }

  /// Stops the reader thread and waits for it.
  @Override
  public void close() {
    reader.interrupt();
    Threads.join(reader);
  }
}
