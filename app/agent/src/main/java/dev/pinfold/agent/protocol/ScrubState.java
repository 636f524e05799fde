package dev.pinfold.agent.protocol;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The progress of a peer's scrub, which the server stores.
///
/// @param requested whether an operator has asked for a pass; ignored in a report
/// @param verified the start of the last complete pass; ignored in a report
/// @param running whether a pass has started and is not complete
/// @param cursor the last CID that the running pass has checked, or null
/// @param pins the pins checked in all passes
/// @param bytes the bytes read in all passes
/// @param repaired the replicas repaired so far
/// @param damaged the CIDs of replicas that are damaged now
/// @param corrupt the blocks that the daemon has and cannot return intact
/// @param wanted the corrupt blocks of other peers; ignored in a report
public record ScrubState(
    boolean requested,
    @Nullable Instant verified,
    boolean running,
    @Nullable String cursor,
    long pins,
    long bytes,
    long repaired,
    List<String> damaged,
    List<String> corrupt,
    List<String> wanted) {}
