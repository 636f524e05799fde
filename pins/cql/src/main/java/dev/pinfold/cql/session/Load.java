package dev.pinfold.cql.session;

/// Limits on the load sent to the cluster.
///
/// @param connections the connections per node; with ScyllaDB, ideally one per shard
/// @param inFlight the maximum number of statements in flight
/// @param waiting the maximum number of queued statements; further ones are rejected
/// @param fanOut the maximum number of statements in flight for one call
/// @param pageSize the rows per result page
public record Load(int connections, int inFlight, int waiting, int fanOut, int pageSize) {

  /// Suitable for a few nodes that each handle a few thousand statements per second.
  public static final Load DEFAULT = new Load(2, 1_024, 8_192, 128, 5_000);

  public static final int CONNECTIONS_MAX = 128;
  public static final int IN_FLIGHT_MAX = 100_000;
  public static final int WAITING_MAX = 1_000_000;
  public static final int PAGE_SIZE_MAX = 100_000;

  public Load {
    Unsuitable.check("connections", connections, 1, CONNECTIONS_MAX);
    Unsuitable.check("in-flight", inFlight, 1, IN_FLIGHT_MAX);
    Unsuitable.check("waiting", waiting, 0, WAITING_MAX);
    Unsuitable.check("fan-out", fanOut, 1, IN_FLIGHT_MAX);
    Unsuitable.check("page-size", pageSize, 1, PAGE_SIZE_MAX);
  }
}
