package dev.pinfold.http.cluster;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.hosts.PeerSpace;
import java.time.Clock;
import java.util.concurrent.atomic.AtomicLong;

/// Stops an upload that does not fit on the receiving daemon. Only an agent measures that space, so
/// a daemon that is not a peer has no limit. Not thread-safe.
final class UploadSpace implements AutoCloseable {
  private final PeerSpace space;
  private final AtomicLong running;
  private final Clock clock;
  private long own;

  /// @param running the bytes of all running uploads of this server
  UploadSpace(PeerSpace space, AtomicLong running, Clock clock) {
    this.clock = clock;
    this.space = space;
    this.running = running;
  }

  /// Returns whether an upload of this size would now fit beside the others.
  boolean fits(long bytes) {
    long free = space.unusedBytes();
    return free == PeerSpace.UNKNOWN || running.get() - own + bytes <= free;
  }

  /// Grows the upload to at least this size.
  ///
  /// @throws ProblemException `disk_full`
  void growTo(long bytes) {
    long free = space.unusedBytes();
    if (bytes <= own || free == PeerSpace.UNKNOWN) {
      return;
    }
    long all = running.addAndGet(bytes - own);
    own = bytes;
    if (all > free) {
      // Release at once, so that competing uploads do not all fail.
      close();
      if (bytes > space.capacityBytes()) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.UNAVAILABLE,
                ErrorCodes.DISK_FULL,
                "The upload is larger than the IPFS daemon's whole disk space. Split it, or ask the operator for more space."));
      }
      space.reject(clock.instant());
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.DISK_FULL,
              "The IPFS daemon has too little disk space for the upload. Retry later."));
    }
  }

  @Override
  public void close() {
    running.addAndGet(-own);
    own = 0;
  }
}
