package dev.pinfold.cql.pins.writers;

/// The progress of one or several writers.
///
/// @param horizon all changes below this number are settled
/// @param newest no settled change of a pin has a greater number, so an idle feed needs no read
public record Watermark(long horizon, long newest) {

  /// The progress of no writer.
  static final Watermark NONE = new Watermark(Long.MAX_VALUE, 0);

  /// Returns the progress of both.
  public Watermark and(Watermark other) {
    return new Watermark(Math.min(horizon, other.horizon), Math.max(newest, other.newest));
  }

  /// Returns a number above all settled changes of pins, and at most the horizon.
  public long end() {
    return Math.min(horizon - 1, newest) + 1;
  }
}
