package dev.pinfold.agent.verify;

import dev.pinfold.agent.protocol.Digests;
import dev.pinfold.model.PinDigests;
import java.util.BitSet;

/// Remembers the digest buckets in which a comparison found no drift, so that later verifications
/// can skip them.
///
/// For each such bucket it keeps the *offset*: the daemon's digest minus the server's. Pins and
/// unpins change both digests equally, so the offset stays constant until the two sides disagree.
/// It is not zero, because the server's digest starts anywhere, and because the daemon may have
/// pins that Pinfold did not make.
///
/// Thread-safe.
public final class VerifiedBuckets {

  /// A queue of this length may stem from an import of pins that the daemon already has.
  public static final int BACKLOG = 1_000;

  /// One measurement of the offsets. The server's digests must be read first, and then each of the
  /// daemon's pins added. Not thread-safe.
  static final class Sample {
    private final long[] offsets;
    private final boolean backlog;

    Sample(Digests server) {
      this.offsets = server.sums().stream().mapToLong(sum -> -sum).toArray();
      this.backlog = server.queued() >= BACKLOG;
    }

    void add(String cid, boolean recursive) {
      offsets[PinDigests.bucket(cid)] += PinDigests.term(cid, recursive);
    }
  }

  private final long[] offsets = new long[PinDigests.BUCKETS];
  private final BitSet verified = new BitSet();
  private final BitSet withForeignPins = new BitSet();
  private final BitSet comparing = new BitSet();

  /// Returns the verified buckets whose offsets are unchanged. While the peer has a backlog, those
  /// with foreign pins are excluded, because a comparison may adopt these pins.
  synchronized BitSet unchanged(Sample sample) {
    BitSet unchanged = new BitSet();
    verified.stream().filter(at -> offsets[at] == sample.offsets[at]).forEach(unchanged::set);
    if (sample.backlog) {
      unchanged.andNot(withForeignPins);
    }
    return unchanged;
  }

  /// Returns whether another sample could show one of these buckets to be unchanged.
  synchronized boolean hasAny(BitSet buckets) {
    return verified.intersects(buckets);
  }

  /// Starts a comparison of buckets.
  synchronized void begin(BitSet buckets) {
    verified.andNot(buckets);
    withForeignPins.andNot(buckets);
    comparing.clear();
    comparing.or(buckets);
  }

  /// Makes the next verification compare the bucket of a CID.
  public synchronized void invalidate(String cid) {
    int bucket = PinDigests.bucket(cid);
    verified.clear(bucket);
    comparing.clear(bucket);
  }

  /// Records that the daemon has a pin without a placement.
  synchronized void foreign(String cid) {
    withForeignPins.set(PinDigests.bucket(cid));
  }

  /// Ends a comparison. Its buckets are verified, except for those invalidated meanwhile.
  ///
  /// @param sample a sample from before the comparison read any placement
  synchronized void end(Sample sample) {
    comparing.stream().forEach(at -> offsets[at] = sample.offsets[at]);
    verified.or(comparing);
  }
}
