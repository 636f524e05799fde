package dev.pinfold.replication.log;

import java.util.SortedMap;

/// A position in the Raft log, with the cluster state at that position. Together with a database
/// that includes its journal entry, it forms a Raft snapshot.
///
/// @param index the log index, or -1 before the first entry
/// @param entry the number of the last journal entry
/// @param voters the voters' addresses by id
public record Position(
    long term, long index, long entry, SortedMap<String, String> voters, Charter charter) {}
