package dev.pinfold.cql.capacity;

/// A recurring task, with the statements that the store sends for it.
///
/// @param name the display name
/// @param perSecond the frequency
/// @param reads the read statements per execution
/// @param rows the unconditionally written rows per execution
/// @param conditional the conditional statements per execution
public record Work(String name, double perSecond, double reads, double rows, double conditional) {

  /// Rows that a replica writes for one conditional write: the promise, the proposal, and the
  /// decision.
  static final int ROWS_OF_CONDITIONAL = 3;

  /// Statements each second.
  public double statements() {
    return perSecond * (reads + rows + conditional);
  }

  /// Rows written a second in a local data centre.
  ///
  /// @param replication replicas of each row
  public double replicaRows(double replication) {
    return perSecond * replication * (rows + ROWS_OF_CONDITIONAL * conditional);
  }
}
