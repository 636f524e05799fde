package dev.pinfold.cql.capacity;

import java.util.List;

/// The load of background tasks that grows with a keyspace.
///
/// @param tasks the names in the status and the metrics
/// @param unit what the tasks process
/// @param perSecond the items that the whole keyspace needs
/// @param capacity the assumed items per second of one server
/// @param busiest the fraction of that capacity which the busiest server needs
/// @param remedy what helps if that is above 1
public record TaskLoad(
    List<String> tasks,
    Scope scope,
    String unit,
    double perSecond,
    double capacity,
    double busiest,
    String remedy) {
  /// The servers that do the work.
  public enum Scope {
    /// Each does that of its ranges, or of its own requests.
    DIVIDED,
    ONE_SERVER,
    /// Each does all of it.
    EVERY_SERVER
  }

  public TaskLoad {
    tasks = List.copyOf(tasks);
  }
}
