package dev.pinfold.replication.checkpoint;

import dev.pinfold.replication.log.Position;
import java.util.SortedMap;

/// Describes a checkpoint that is ready to be sent.
///
/// @param position a log position that the checkpoint includes
/// @param files the file sizes by name
record Offer(Position position, SortedMap<String, Long> files) {}
