package dev.pinfold.model;

import java.util.Optional;
import java.util.UUID;

/// The id of a pin request. It is a version 8 UUID (RFC 9562) that contains the creation time in
/// milliseconds, a tie-breaker and the owner's number, so an owner's ids sort by time.
///
/// ```
/// 48 bits milliseconds | 4 version | 12 tie, high | 2 variant | 32 owner | 30 tie, low
/// ```
///
/// An internal request of [#RETENTION_OWNER] has no time. Its 48 bits contain what the usage
/// counters need, which see only the ids of a pin's requests:
///
/// ```
/// retention     2^46 + (31 payer | 16 bucket)
/// quota check   the value before the first block size
/// block size    26 ones | 22 bytes
/// ```
public record RequestId(UUID uuid) implements Comparable<RequestId> {

  /// The reserved owner number of retentions. A retention is an internal request that keeps a
  /// replaced root pinned until its replacement is pinned.
  public static final int RETENTION_OWNER = Integer.MAX_VALUE;

  /// The largest size in a [block size][#ofBlockSize] id. Daemons exchange blocks of up to 2 MiB.
  public static final long BLOCK_BYTES_MAX = (1 << 22) - 1;

  private static final long MILLIS_MAX = 1L << 48;
  private static final long RETENTIONS = 1L << 46;
  private static final long BLOCK_SIZES = MILLIS_MAX - 1 - BLOCK_BYTES_MAX;
  private static final long QUOTA_CHECK = BLOCK_SIZES - 1;
  private static final int BUCKET_BITS = 16;

  /// Returns the id of a retention that counts for an owner.
  ///
  /// @param bucket its low 16 bits order the retentions of one owner
  public static RequestId ofRetention(int payer, int bucket, long tie) {
    return of(RETENTIONS + ((long) payer << BUCKET_BITS) + (bucket & 0xFFFF), RETENTION_OWNER, tie);
  }

  /// Returns the id of the internal request that records the size of a pin's root block.
  public static RequestId ofBlockSize(long bytes, long tie) {
    return of(BLOCK_SIZES + bytes, RETENTION_OWNER, tie);
  }

  /// Returns the id of the internal request that schedules the check of a pin's
  /// [unchecked][RequestRef#unchecked] requests.
  public static RequestId ofQuotaCheck(long tie) {
    return of(QUOTA_CHECK, RETENTION_OWNER, tie);
  }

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

  /// Returns whether the request is internal: a [retention][#RETENTION_OWNER] or a marker.
  public boolean isRetention() {
    return owner() == RETENTION_OWNER;
  }

  /// Returns whether the request keeps no content: it is a block size or a quota check.
  public boolean isMarker() {
    return isRetention() && millis() >= QUOTA_CHECK;
  }

  /// Returns whether [#ofQuotaCheck] created this id.
  public boolean isQuotaCheck() {
    return isRetention() && millis() == QUOTA_CHECK;
  }

  /// Returns whether [#ofBlockSize] created this id.
  public boolean isBlockSize() {
    return isRetention() && millis() >= BLOCK_SIZES;
  }

  /// Returns the size in a [block size][#isBlockSize] id; 0 if it is not measured yet.
  public long blockBytes() {
    return millis() - BLOCK_SIZES;
  }

  /// Returns the owner for whose quota and bill the request counts. It is [#RETENTION_OWNER] for a
  /// marker, and for a retention that an earlier release stored.
  public int payer() {
    return isRetention() && millis() >= RETENTIONS && !isMarker()
        ? (int) ((millis() - RETENTIONS) >>> BUCKET_BITS)
        : owner();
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
