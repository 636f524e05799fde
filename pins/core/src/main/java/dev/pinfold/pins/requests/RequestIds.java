package dev.pinfold.pins.requests;

import dev.pinfold.model.Cid;
import dev.pinfold.model.RequestId;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/// Generates request ids.
///
/// Each request of an owner gets its own millisecond, because clients paginate by `created`. Under
/// load, the timestamps therefore run ahead of the clock by up to [#LEAD_MAX_MILLIS]. Only beyond
/// that limit do requests share a millisecond.
///
/// Thread-safe.
public final class RequestIds {

  private static final int STRIPES = 4_096;
  private static final int IMPORT_STRIPES = 1 << 16;
  private static final long LEAD_MAX_MILLIS = 60_000;
  private static final long MILLIS_MAX = (1L << 48) - 1;

  private final Clock clock;
  private final SecureRandom random;
  private final AtomicLongArray last = new AtomicLongArray(STRIPES);

  /// Ties of imported requests count up from here. Random ones would repeat among millions of pins
  /// with one time, as a list without times has them.
  private final long firstTie;

  /// How many were imported, by the low bits of their milliseconds. So ties differ little, and
  /// compress: a store has an id three times and more.
  private final AtomicLongArray imported = new AtomicLongArray(IMPORT_STRIPES);

  public RequestIds(Clock clock, SecureRandom random) {
    this.clock = clock;
    this.random = random;
    this.firstTie = random.nextLong();
  }

  /// An id for a new request.
  public RequestId next(int owner) {
    long now = clock.millis();
    long millis =
        last.updateAndGet(
            owner & (STRIPES - 1),
            before -> Math.min(Math.max(now, before + 1), now + LEAD_MAX_MILLIS));
    return RequestId.of(millis, owner, random.nextLong() | PinImport.NOT_IMPORTED);
  }

  /// Returns the 42 bits that distinguish an owner's IDs of one millisecond.
  public static long tie(RequestId id) {
    return (id.uuid().getMostSignificantBits() & 0xFFF) << 30
        | (id.uuid().getLeastSignificantBits() & 0x3FFF_FFFF);
  }

  /// An id for a request that was made before. IPFS Cluster stores whole seconds, in which hundreds
  /// of pins may have been made: those are spread over their second.
  public RequestId at(int owner, Instant created, Cid cid) {
    long millis = created.toEpochMilli();
    if (created.equals(created.truncatedTo(ChronoUnit.SECONDS))) {
      millis += Math.floorMod(cid.hashCode(), 1_000);
    }
    millis = Math.clamp(millis, 0, MILLIS_MAX);
    PinImport running = PinImport.current();
    if (running != null) {
      return running.nextId(owner, millis);
    }
    long before = imported.getAndIncrement((int) millis & (IMPORT_STRIPES - 1));
    return RequestId.of(millis, owner, (firstTie + before) | PinImport.NOT_IMPORTED);
  }
}
