package dev.pinfold.contentbackup.archive;

import org.jspecify.annotations.Nullable;

/// The state of a [ContentArchive]. The totals include unpinned content that is still kept.
///
/// @param ready whether the index has caught up with the manifests
/// @param missing whether the target has none of the packs that the index lists
/// @param obstacle the reason why this server may not write; null if it may, or is starting
/// @param objects the number of CAR files
/// @param damagedPacks the number of packs with known damage, counted up to 1,000
/// @param verifiedBytes the bytes that this process has read back as samples
public record ArchiveStatus(
    String location,
    boolean ready,
    boolean missing,
    boolean writable,
    @Nullable String obstacle,
    long pins,
    long bytes,
    long objects,
    int damagedPacks,
    long verifiedBytes) {}
