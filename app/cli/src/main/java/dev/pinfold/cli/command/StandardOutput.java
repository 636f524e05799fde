package dev.pinfold.cli.command;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Standard output that records write failures. A plain `PrintWriter` discards them, so a command
/// would exit with 0 even if a full disk had truncated its output.
///
/// Not thread-safe.
public final class StandardOutput extends PrintWriter {

  private final Sink sink;

  public StandardOutput(OutputStream out) {
    this(new Sink(out));
  }

  private StandardOutput(Sink sink) {
    super(sink, false, StandardCharsets.UTF_8);
    this.sink = sink;
  }

  /// Throws if an earlier write failed. Flush first, because buffered output may still fail.
  ///
  /// @throws ProblemException `output_failed`, or `output_closed`
  public void check() {
    IOException failure = sink.failure;
    if (failure == null) {
      return;
    }
    throw new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            isBrokenPipe(failure) ? ErrorCodes.OUTPUT_CLOSED : ErrorCodes.OUTPUT_FAILED,
            "cannot write to standard output: " + failure.getMessage()),
        failure);
  }

  /// The JDK has no type for EPIPE.
  private static boolean isBrokenPipe(IOException failure) {
    return String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT).contains("broken pipe");
  }

  /// Forwards bytes and records the first failure.
  private static final class Sink extends OutputStream {
    private final OutputStream out;
    private @Nullable IOException failure;

    Sink(OutputStream out) {
      this.out = out;
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      try {
        out.write(bytes, from, length);
      } catch (IOException e) {
        throw first(e);
      }
    }

    @Override
    public void flush() throws IOException {
      try {
        out.flush();
      } catch (IOException e) {
        throw first(e);
      }
    }

    private IOException first(IOException e) {
      failure = failure == null ? e : failure;
      return failure;
    }
  }
}
