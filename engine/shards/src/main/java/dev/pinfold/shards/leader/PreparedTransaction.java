package dev.pinfold.shards.leader;

import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.wire.Operation;
import java.util.List;

/// The stored form of a prepared transaction. Its locks kept everything that it read unchanged, so
/// replaying its operations produces the same locks and writes.
///
/// @param decider the shard whose commit decides the outcome
record PreparedTransaction(
    long age, String label, Slots slots, int decider, List<Operation> operations) {}
