package dev.pinfold.agent.session;

import dev.pinfold.agent.protocol.Heartbeat;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A snapshot of an agent's state and metrics.
///
/// @param daemonUp whether the last call reached the daemon
/// @param inFlight the work in progress
/// @param counts the totals since the agent started
/// @param lastHeartbeat the time of the last successful heartbeat, or null
/// @param lastVerification the time at which the last verification finished, or null
public record AgentFigures(
    boolean daemonUp,
    Heartbeat.InFlight inFlight,
    Counts counts,
    @Nullable Instant lastHeartbeat,
    @Nullable Instant lastVerification) {

  /// Counters that only increase.
  ///
  /// @param received work items received
  /// @param known duplicate work items
  /// @param cancelled pins that were cancelled because a later item superseded them
  /// @param acknowledged acknowledgements delivered to the server
  /// @param stale acknowledgements with an outdated epoch
  /// @param dropped acknowledgements that did not fit in the outbox or that the server rejected
  /// @param serverFailures failed calls to the server
  /// @param daemonOutages outages of the daemon
  /// @param verifications completed verifications
  /// @param missing missing pins that a verification found and queued
  /// @param extra unwanted pins that a verification found and queued for removal
  public record Counts(
      long received,
      long known,
      long pinned,
      long unpinned,
      long failed,
      long cancelled,
      long acknowledged,
      long stale,
      long dropped,
      long serverFailures,
      long daemonOutages,
      long verifications,
      long missing,
      long extra) {}
}
