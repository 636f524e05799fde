package dev.pinfold.volumes.watch.alert;

/// The urgency of an alert.
public enum Severity {
  /// Some day.
  INFO,
  /// Today.
  WARNING,
  /// Now.
  CRITICAL
}
