package dev.pinfold.cli.command;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/// The output of a command. Results go to standard output as text or JSON lines, and notes go to
/// standard error. A failure to write a result aborts the command.
///
/// Not thread-safe.
public final class Output {

  private final PrintWriter out;
  private final PrintWriter err;
  private final Format format;

  public Output(PrintWriter out, PrintWriter err, Format format) {
    this.out = out;
    this.err = err;
    this.format = format;
  }

  /// Whether JSON output was requested.
  public boolean isJson() {
    return format == Format.JSON;
  }

  /// Whether the format is full human-readable text, rather than JSON or names only.
  public boolean isText() {
    return format != Format.JSON && format != Format.NAME;
  }

  /// Whether the default format is being written to a pipe or file, where a script may parse it.
  public boolean isForScripts() {
    return format == Format.TEXT && Terminal.columns() == 0;
  }

  Format format() {
    return format;
  }

  /// Starts a table, which the caller must close.
  public Table table(Column... columns) {
    return new Table(this, Terminal.columns(), columns);
  }

  /// Prints a single result.
  ///
  /// @param value the JSON form
  /// @param name the form for `-o name`
  /// @param text the human-readable form
  public void thing(Object value, String name, String text) {
    line(
        switch (format) {
          case JSON -> Json.text(value);
          case NAME -> name;
          case TEXT, TABLE, WIDE -> text;
        });
  }

  /// Formats a time as relative, or as exact with `-o wide`.
  ///
  /// @param time in RFC 3339
  public String time(String time) {
    return format == Format.WIDE ? TimeText.exact(time) : TimeText.relative(time, Instant.now());
  }

  /// Clears the screen if the output is a terminal.
  void clear() {
    if (!isJson() && Terminal.columns() > 0) {
      TerminalStream.control(out, "\u001b[H\u001b[2J");
    }
  }

  /// Prints a result line. In text formats, [control characters][PlainText] are escaped.
  ///
  /// @throws ProblemException `output_failed`, `output_closed`
  public void line(String line) {
    print(isJson() ? PlainText.ofJson(line) : PlainText.of(line));
  }

  private void print(String line) {
    out.print(line);
    out.print('\n');
    if (out instanceof StandardOutput checked) {
      checked.check();
    }
  }

  /// Prints a UTF-8 result line, such as a document. It is escaped only on a
  /// [terminal][TerminalStream].
  ///
  /// @throws ProblemException `output_failed`, `output_closed`
  public void line(byte[] utf8) {
    print(new String(utf8, StandardCharsets.UTF_8));
  }

  /// Prints a value of the result as a line of JSON.
  ///
  /// @throws ProblemException `output_failed`, `output_closed`
  public void json(Object value) {
    line(Json.text(value));
  }

  /// Prints a status message to standard error. Does nothing in JSON mode.
  public void note(String text) {
    if (!isJson()) {
      Progress.clear(err);
      err.println(PlainText.of(text));
    }
  }

  /// Prints a message to standard error, as JSON or as text.
  public void note(Object value, String text) {
    err.println(isJson() ? Json.text(value) : PlainText.of(text));
  }

  /// Starts a progress indicator, which is visible only on a terminal.
  ///
  /// @param what the unit that is counted
  /// @param total the total amount of work, or 0 if it is unknown
  public Progress progress(String what, long total) {
    return new Progress(err, what, total);
  }

  /// Flushes standard output.
  ///
  /// @throws ProblemException `output_failed`, `output_closed`
  public void flush() {
    boolean failed = out.checkError();
    if (out instanceof StandardOutput checked) {
      checked.check();
    } else if (failed) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.OUTPUT_FAILED,
              "cannot write to standard output"));
    }
  }
}
