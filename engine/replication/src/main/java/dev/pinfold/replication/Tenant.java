package dev.pinfold.replication;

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

  /// Returns whether the application manages membership itself. If so, a member that is not in the
  /// member list does not log a request to add it.
  default boolean keepsMembers() {
    return false;
  }
}
