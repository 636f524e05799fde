package dev.pinfold.model;

import java.util.Optional;
import java.util.UUID;

/// The id of a pin request. It is a version 8 UUID (RFC 9562) that contains the creation time in
/// milliseconds, a tie-breaker and the owner's number, so an owner's ids sort by time.
///
/// ```
/// 48 bits milliseconds | 4 version | 12 tie, high | 2 variant | 32 owner | 30 tie, low
/// ```
public record RequestId(UUID uuid) implements Comparable<RequestId> {

  /// The reserved owner number of retentions. A retention is an internal request that keeps a
  /// replaced root pinned until its replacement is pinned.
  public static final int RETENTION_OWNER = Integer.MAX_VALUE;

  private static final long MILLIS_MAX = 1L << 48;

  /// An id of its parts.
  ///
  /// @param millis since 1970, from 0 to 2^48 - 1
  /// @param owner the number of the owner
  /// @param tie distinguishes requests of one millisecond; 42 bits of it count
  public static RequestId of(long millis, int owner, long tie) {
    if (millis < 0 || millis >= MILLIS_MAX) {
      throw new IllegalArgumentException("milliseconds out of range: " + millis);
    }
    long high = millis << 16 | 0x8000L | (tie >>> 30 & 0xFFF);
    long low = 1L << 63 | (owner & 0xFFFF_FFFFL) << 30 | (tie & 0x3FFF_FFFF);
    return new RequestId(new UUID(high, low));
  }

  /// The id that `text` is, or nothing if it is none.
  public static Optional<RequestId> parse(String text) {
    if (text.length() != 36) {
      return Optional.empty();
    }
    try {
      UUID uuid = UUID.fromString(text);
      return uuid.version() == 8 && uuid.variant() == 2
          ? Optional.of(new RequestId(uuid))
          : Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Returns this id with a different owner. The result has the same position in lists.
  public RequestId of(int owner) {
    long tie =
        (uuid.getMostSignificantBits() & 0xFFF) << 30
            | (uuid.getLeastSignificantBits() & 0x3FFF_FFFF);
    return of(millis(), owner, tie);
  }

  /// When the request was made, in milliseconds since 1970: its place in lists.
  public long millis() {
    return uuid.getMostSignificantBits() >>> 16;
  }

  /// The number of the owner.
  public int owner() {
    return (int) (uuid.getLeastSignificantBits() >>> 30);
  }

  /// Returns whether this is the id of a [retention][#RETENTION_OWNER].
  public boolean isRetention() {
    return owner() == RETENTION_OWNER;
  }

  /// By time, then by owner and tie.
  @Override
  public int compareTo(RequestId other) {
    int high =
        Long.compareUnsigned(uuid.getMostSignificantBits(), other.uuid.getMostSignificantBits());
    return high != 0
        ? high
        : Long.compareUnsigned(
            uuid.getLeastSignificantBits(), other.uuid.getLeastSignificantBits());
  }

  @Override
  public String toString() {
    return uuid.toString();
  }
}
