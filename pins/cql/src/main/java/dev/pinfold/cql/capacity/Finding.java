package dev.pinfold.cql.capacity;

/// A limit that a capacity plan exceeds.
///
/// @param subject the affected table or other part of the plan
/// @param found the planned value
/// @param bound the limit
/// @param advice the recommended action
public record Finding(
    Severity severity, String subject, String found, String bound, String advice) {

  /// Severities of findings.
  public enum Severity {
    /// Works, slower than it might.
    WARNING,
    /// Fails before long: do not build it like this.
    BROKEN
  }
}
