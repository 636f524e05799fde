package dev.pinfold.shards.leader;

import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.wire.Operation;
import java.util.List;

/// A prepared transaction as it is stored. Its locks have kept all that it has read as it was, so
/// its operations give the same locks and writes when they are done again.
///
/// @param decider the shard whose commit decides it
record Promise(long age, String label, Slots slots, int decider, List<Operation> operations) {}
