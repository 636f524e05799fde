package dev.pinfold.shards.map;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The part of the shard map that applies to one shard: its desired state.
///
/// @param catalog see [Header]
/// @param transfer the transfer that the shard takes part in, or null
public record ShardAssignment(long epoch, long catalog, Shard shard, @Nullable Transfer transfer) {
  /// Returns whether the shard must reject requests because it is the fenced source of a transfer.
  public boolean isFenced() {
    return transfer != null
        && transfer.source() == shard.id()
        && transfer.step() == Transfer.Step.FENCED;
  }

  public boolean saysTheSameAs(ShardAssignment other) {
    return catalog == other.catalog
        && shard.equals(other.shard)
        && Objects.equals(transfer, other.transfer);
  }
}
