package dev.pinfold.cli.command;

import java.io.PrintWriter;
import java.time.Duration;

/// A progress line with count, rate and estimated time remaining. Prints nothing unless standard
/// error is a terminal.
public final class Progress implements AutoCloseable {

  private static final long EVERY_NANOS = Duration.ofMillis(200).toNanos();

  /// Set by the launcher if standard error is a terminal, which Java cannot detect.
  static final String TERMINAL = "pinfold.stderr.terminal";

  private static final String CLEAR_LINE = "\r\u001b[K";

  private static final int BAR = 16;
  private static final String BYTES = "bytes";

  private final PrintWriter err;
  private final String what;
  private final long total;
  private final boolean visible;
  private final long start = System.nanoTime();
  private long shown = start - EVERY_NANOS;

  /// Starts a progress line.
  ///
  /// @param what the unit that is counted. Bytes are shown with a binary prefix
  /// @param total the total amount of work, or 0 if it is unknown
  public Progress(PrintWriter err, String what, long total) {
    this(err, what, total, Boolean.getBoolean(TERMINAL));
  }

  Progress(PrintWriter err, String what, long total, boolean visible) {
    this.err = err;
    this.what = what;
    this.total = total;
    this.visible = visible;
  }

  /// Updates the progress.
  ///
  /// @param done the work done, in the displayed unit
  public void at(long done) {
    at(done, done, total);
  }

  /// Updates the progress, estimating the remaining time in a different unit.
  ///
  /// @param done the work done, in the displayed unit
  /// @param part the completed part of `whole`
  public void at(long done, long part, long whole) {
    long now = System.nanoTime();
    if (!visible || now - shown < EVERY_NANOS) {
      return;
    }
    shown = now;
    double seconds = Math.max(1e-3, (now - start) / 1e9);
    StringBuilder line = new StringBuilder();
    line.append(
        what.startsWith(BYTES)
            ? SizeText.of(done)
                + what.substring(BYTES.length())
                + ", "
                + SizeText.of((long) (done / seconds))
                + "/s"
            : String.format("%,d %s, %,.0f/s", done, what, done / seconds));
    if (whole > 0 && part > 0 && part <= whole) {
      long left = (long) (seconds * (whole - part) / part);
      line.append(String.format(", %d %%, %d:%02d left", 100 * part / whole, left / 60, left % 60));
      int filled = (int) (BAR * part / whole);
      line.insert(0, "[" + "#".repeat(filled) + "-".repeat(BAR - filled) + "] ");
    }
    TerminalStream.control(err, CLEAR_LINE);
    err.print(line);
    err.flush();
  }

  /// Erases a progress line, if one may be visible, so that a message can take its place.
  static void clear(PrintWriter err) {
    if (Boolean.getBoolean(TERMINAL)) {
      TerminalStream.control(err, CLEAR_LINE);
    }
  }

  @Override
  public void close() {
    if (visible) {
      TerminalStream.control(err, CLEAR_LINE);
    }
  }
}
