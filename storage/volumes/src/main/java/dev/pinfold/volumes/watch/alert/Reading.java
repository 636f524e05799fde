package dev.pinfold.volumes.watch.alert;

/// One measured value from one monitoring round.
///
/// @param measure what was measured
/// @param subject the pool, dataset or replica
/// @param value the value, as defined by the [Measure]
public record Reading(Measure measure, String subject, double value) {}
