package dev.pinfold.cql.schema;

/// The result of one cluster check.
///
/// @param subject the checked property
/// @param found a description of the result
/// @param advice the recommended action; empty if none is needed
public record Checked(String subject, Verdict verdict, String found, String advice) {

  /// The consequence for a store.
  public enum Verdict {
    FINE,
    /// The store works, but not as well or as safely as it could.
    WARNING,
    /// The store would break a promise, sooner or later.
    FAULT
  }

  static Checked fine(String subject, String found) {
    return new Checked(subject, Verdict.FINE, found, "");
  }

  static Checked warning(String subject, String found, String advice) {
    return new Checked(subject, Verdict.WARNING, found, advice);
  }

  static Checked fault(String subject, String found, String advice) {
    return new Checked(subject, Verdict.FAULT, found, advice);
  }
}
