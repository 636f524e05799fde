package dev.pinfold.replication;

import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.replication.link.Link;

/// The role listener: the application that uses a member's database. It is notified when the member
/// takes on a role.
public interface Tenant {

  /// Starts the application's work for a role. If this fails with an error other than `not_leader`,
  /// the member leaves the Raft group.
  ///
  /// @return an action that stops the work. It runs after the role has ended, possibly while the
  ///     next role starts
  Runnable begin(Tenure tenure);

  /// Serves a link that the application on another member opened with [Member#open].
  void answer(Link link);

  /// Runs before this member bootstraps a cluster with an empty database. If it throws a
  /// `ProblemException`, for example because a backup shows that the cluster already exists, the
  /// member reports the message and retries later. It may also restore the database, from which the
  /// member then bootstraps.
  default void verifyNewCluster() {}

  /// Returns the database format to which this member agrees to upgrade. The cluster allows a
  /// format once all members agree, and the leader's application can then upgrade the database.
  default int acceptedFormat() {
    return Engine.FORMAT;
  }

  /// Returns a problem that does not stop this member but needs an operator, or an empty string.
  /// All members show it in their status. Must not block.
  default String warning() {
    return "";
  }

  /// Returns a short string that the application on other members can read with [Member#metadata].
  /// It is sent with every status report, but is not part of [ClusterStatus]. Must not block.
  default String metadata() {
    return "";
  }

  /// Returns whether the application manages membership itself. If so, a member that is not in the
  /// member list does not log a request to add it, and members do not watch for other clusters.
  default boolean keepsMembers() {
    return false;
  }

  /// Returns whether the process runs many members, so that an idle one must use little CPU. If so,
  /// followers poll the other members less often, and measure their staleness only on demand.
  default boolean sharesProcess() {
    return false;
  }
}
