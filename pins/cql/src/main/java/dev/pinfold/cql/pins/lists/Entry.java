package dev.pinfold.cql.pins.lists;

import dev.pinfold.model.Cid;
import java.nio.ByteBuffer;

/// An entry in a list, pointing to a CID. It may be stale, so readers validate it.
public record Entry(ListKey list, Place place, Cid cid) {

  /// Returns an encoding of the list and the place, which sorts by list and then by place.
  public byte[] key() {
    ByteBuffer prefix = list.bytes();
    return ByteBuffer.allocate(prefix.remaining() + Long.BYTES + place.id().remaining())
        .put(prefix)
        .putLong(place.position())
        .put(place.id().duplicate())
        .array();
  }
}
