package dev.pinfold.cql.session;

/// Is notified when each statement completes. Implementations must be fast and thread-safe.
@FunctionalInterface
public interface Observer {

  /// Ignores everything.
  Observer NONE = (operation, table, outcome, nanos, retries, speculations) -> {};

  /// Kinds of statements.
  enum Operation {
    READ,
    SERIAL_READ,
    WRITE,
    DECIDE,
    PREPARE
  }

  /// Outcomes of statements.
  enum Outcome {
    DONE,
    /// The condition did not hold.
    REFUSED,
    /// Possibly applied.
    UNKNOWN,
    TIMEOUT,
    UNAVAILABLE,
    OVERLOADED,
    FAILED
  }

  /// Reports the end of a statement.
  ///
  /// @param table the first one in the statement
  /// @param nanos from the call until the answer, with all attempts and waits
  /// @param retries number of retries
  /// @param speculations number of further nodes asked because the first was slow
  void ended(
      Operation operation,
      String table,
      Outcome outcome,
      long nanos,
      int retries,
      int speculations);
}
