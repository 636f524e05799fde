package dev.pinfold.pins.background;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PinDigests;
import java.util.BitSet;
import java.util.Objects;

/// A range of the key space of pins, in [buckets][PinDigests#bucket].
///
/// @param end the first bucket after the range
public record KeyRange(int first, int end) {

  public static final KeyRange ALL = new KeyRange(0, PinDigests.BUCKETS);

  public KeyRange {
    Objects.checkFromToIndex(first, end, PinDigests.BUCKETS);
  }

  public boolean contains(Cid cid) {
    if (equals(ALL)) {
      return true;
    }
    int bucket = PinDigests.bucket(cid);
    return first <= bucket && bucket < end;
  }

  BitSet buckets() {
    BitSet buckets = new BitSet();
    buckets.set(first, end);
    return buckets;
  }

  @Override
  public String toString() {
    return first + "-" + end;
  }
}
