package dev.pinfold.replication.log;

import java.util.SortedMap;

/// A place in the log, and all that holds there. With a database that has at least its entry, it is
/// a Raft snapshot.
///
/// @param index -1 before the first entry
/// @param entry the number of the journal's last entry
/// @param voters their addresses by their ids
public record Position(
    long term, long index, long entry, SortedMap<String, String> voters, Charter charter) {}
