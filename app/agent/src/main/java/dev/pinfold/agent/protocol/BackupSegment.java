package dev.pinfold.agent.protocol;

/// A part of a pin's content from the content backup, as a CAR file.
///
/// @param segments the number of parts
/// @param pinBytes the approximate size of all parts
@SuppressWarnings("ArrayRecordComponent") // A copy would double the memory.
public record BackupSegment(byte[] car, int segments, long pinBytes) {}
