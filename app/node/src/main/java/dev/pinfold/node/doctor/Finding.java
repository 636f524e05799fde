package dev.pinfold.node.doctor;

/// The result of one check.
/// @param subject the checked component
/// @param found a description of the result
/// @param advice the recommended action; empty if no action is needed
public record Finding(Status status, String subject, String found, String advice) {

  /// The severity of a finding.
  public enum Status {
    /// No action is needed.
    OK,
    /// The server can run, but needs attention.
    WARNING,
    /// The server cannot start or cannot work.
    FAILED
  }

  public static Finding ok(String subject, String found) {
    return new Finding(Status.OK, subject, found, "");
  }

  public static Finding warning(String subject, String found, String advice) {
    return new Finding(Status.WARNING, subject, found, advice);
  }

  public static Finding failed(String subject, String found, String advice) {
    return new Finding(Status.FAILED, subject, found, advice);
  }
}
