package dev.pinfold.shards.map;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What a map says to the leader of one shard.
///
/// @param catalog see [Header]
/// @param transfer that it has part in; null if none
public record Orders(long epoch, long catalog, Shard shard, @Nullable Transfer transfer) {
  /// Whether it must take no request.
  public boolean isFenced() {
    return transfer != null
        && transfer.source() == shard.id()
        && transfer.step() == Transfer.Step.FENCED;
  }

  public boolean saysTheSameAs(Orders other) {
    return catalog == other.catalog
        && shard.equals(other.shard)
        && Objects.equals(transfer, other.transfer);
  }
}
