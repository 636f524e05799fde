package dev.pinfold.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.SipHash;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// The hash functions with which a server and an agent compare a peer's pins without listing them.
///
/// Each CID belongs to one of [#BUCKETS] buckets. The digest of a bucket is the sum, modulo 2^64,
/// of the [terms][#term] of the pins that a peer stores. The agent protocol and the CQL store's
/// placement index depend on these functions, so they must never change.
public final class PinDigests {

  /// The number of buckets.
  public static final int BUCKETS = 256;

  private static final long BUCKET_KEY = 0;
  private static final long RECURSIVE_KEY = 1;
  private static final long DIRECT_KEY = 2;

  /// Receives the change of one digest.
  public interface Delta {
    void add(String peer, int bucket, long delta);
  }

  private PinDigests() {}

  /// Returns a new set of all buckets.
  public static BitSet allBuckets() {
    BitSet all = new BitSet(BUCKETS);
    all.set(0, BUCKETS);
    return all;
  }

  /// Returns the bucket of a CID.
  public static int bucket(Cid cid) {
    return bucket(cid.toString());
  }

  /// Returns the bucket of a CID in its canonical form.
  public static int bucket(String cid) {
    return (int) (hash(BUCKET_KEY, cid) & (BUCKETS - 1));
  }

  /// Returns the value that a pin adds to its bucket's digest.
  ///
  /// @param cid the CID in its canonical form
  public static long term(String cid, boolean recursive) {
    return hash(recursive ? RECURSIVE_KEY : DIRECT_KEY, cid);
  }

  private static long hash(long key, String cid) {
    byte[] bytes = cid.getBytes(UTF_8);
    return SipHash.hash(key, 0, bytes, 0, bytes.length);
  }

  /// Computes how a change of one pin changes the digests of its peers. A digest covers the
  /// placements with the status [PlacementStatus#PINNED].
  ///
  /// @param before null if there was no pin
  /// @param after null if the pin is removed
  public static void differences(@Nullable Pin before, @Nullable Pin after, Delta delta) {
    addUnshared(before, after, -1, delta);
    addUnshared(after, before, 1, delta);
  }

  private static void addUnshared(@Nullable Pin pin, @Nullable Pin other, int sign, Delta delta) {
    if (pin == null) {
      return;
    }
    for (String peer : pin.placements().keySet()) {
      if (isPinned(pin, peer)
          && !(other != null && isPinned(other, peer) && other.mode() == pin.mode())) {
        String cid = pin.cid().toString();
        delta.add(peer, bucket(cid), sign * term(cid, pin.mode() == PinMode.RECURSIVE));
      }
    }
  }

  private static boolean isPinned(Pin pin, String peer) {
    Placement placement = pin.placements().get(peer);
    return placement != null && placement.status() == PlacementStatus.PINNED;
  }
}
