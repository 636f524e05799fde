package dev.pinfold.pins.service;

import java.time.Duration;
import java.util.List;

/// The configuration of the pin service.
///
/// @param replicationMin the default minimum replication factor; -1 for all peers
/// @param replicationMax the default maximum replication factor; -1 for all peers
/// @param allocateBy the tags to balance allocations over, most important first
/// @param heartbeat the heartbeat interval; a peer is down after three missed heartbeats
/// @param reallocateAfter how long a peer's agent or daemon may be down before other peers take
///     over its pins; zero disables reallocation
/// @param lease how long a peer may go without reporting on work before it is handed out again
/// @param operationsKept the retention period of idempotency keys
public record ServiceSettings(
    int replicationMin,
    int replicationMax,
    List<String> allocateBy,
    Duration heartbeat,
    Duration reallocateAfter,
    Duration lease,
    Duration operationsKept) {

  public static final ServiceSettings DEFAULT =
      new ServiceSettings(
          -1,
          -1,
          List.of(),
          Duration.ofSeconds(10),
          Duration.ofMinutes(30),
          Duration.ofMinutes(5),
          Duration.ofDays(7));

  public ServiceSettings {
    allocateBy = List.copyOf(allocateBy);
  }
}
