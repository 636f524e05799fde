package dev.pinfold.volumes.watch.tune;

/// A recommendation that only an operator can act on.
///
/// @param subject the pool
/// @param text the finding and the recommended action
public record Advice(String subject, String text) {}
