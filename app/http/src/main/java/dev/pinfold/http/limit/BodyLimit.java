package dev.pinfold.http.limit;

/// How a route reads the request body, and how much of it. `Exchange` enforces the declaration.
/// @param bytesMax the maximum size of a whole body or of one line; 0 if the route sets none
/// @param linesMax the maximum number of lines, for a handler that collects them; otherwise 0
public record BodyLimit(Form form, int bytesMax, int linesMax) {

  /// The way in which the handler reads the body.
  public enum Form {
    IGNORED,
    WHOLE,
    LINES,
    STREAMED
  }

  /// The route ignores any body.
  public static final BodyLimit NONE = new BodyLimit(Form.IGNORED, 0, 0);

  /// A whole body, up to the listener's size limit.
  public static final BodyLimit CONFIGURED = kib(0);

  /// A stream of any length, which is never held in memory.
  public static final BodyLimit STREAM = new BodyLimit(Form.STREAMED, 0, 0);

  /// A whole body of at most `size` KiB, regardless of the listener's limit.
  public static BodyLimit kib(int size) {
    return new BodyLimit(Form.WHOLE, size << 10, 0);
  }

  /// A stream of any number of lines, each of at most `kib` KiB.
  public static BodyLimit lines(int kib) {
    return new BodyLimit(Form.LINES, kib << 10, 0);
  }
}
