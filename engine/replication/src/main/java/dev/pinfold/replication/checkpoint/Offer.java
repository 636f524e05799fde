package dev.pinfold.replication.checkpoint;

import dev.pinfold.replication.log.Position;
import java.util.SortedMap;

/// A checkpoint that is ready to be sent.
///
/// @param position that it has at least
/// @param files their sizes by their names
record Offer(Position position, SortedMap<String, Long> files) {}
