package dev.pinfold.replication;

import dev.pinfold.replication.log.Charter;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A member's report of its own status.
///
/// @param reason why it is in that state; empty for a leader or follower
/// @param cluster its cluster id, or empty if it has no cluster
/// @param voter its voter id: its name plus a suffix that distinguishes it from earlier members
///     with that name
/// @param holds the data that it has, which matters while it has no cluster
/// @param format the newest database format that it supports and accepts, see [Tenant]
/// @param charter the cluster configuration that it has applied or, before it joins, the one from
///     its options
/// @param progress its replication progress, or null while it is outside the Raft group
public record Report(
    String name,
    State state,
    String reason,
    String cluster,
    String voter,
    Holds holds,
    int format,
    Charter charter,
    @Nullable Progress progress) {

  /// The state of a member. The constant names are part of the wire format.
  public enum State {
    LEADER,
    FOLLOWER,
    /// The member is waiting for other members, or to become a voter.
    JOINING,
    /// The member is receiving a checkpoint.
    COPYING,
    /// The member has left the Raft group because of a failure or a shutdown.
    OUT,
    REMOVED;

    /// Returns the name that users see.
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// The content of a member's database directory.
  public enum Holds {
    NOTHING,
    DATABASE,
    REPLICA
  }

  /// The replication progress of a member in the Raft group.
  ///
  /// @param database the identity of its database
  /// @param index the index of the last Raft log entry that it has applied
  /// @param commit its last commit number
  /// @param compared the start time of its last comparison, as in [Charter#compared]
  /// @param fingerprint its fingerprint in that comparison, or empty if none is available
  public record Progress(
      String database,
      long term,
      long index,
      long commit,
      long logBytes,
      Set<String> voters,
      long compared,
      String fingerprint) {}

  /// Returns the member name in a voter id.
  static String nameOf(String voter) {
    return voter.substring(0, voter.indexOf('.'));
  }

  /// Returns whether the member's cluster configuration lists an address.
  boolean lists(String address) {
    return !cluster.isEmpty() && charter.members().containsValue(address);
  }

  /// Returns the addresses of the voters that the member knows. Unlike a member that was only
  /// added, a voter has once joined the cluster from its address.
  Stream<String> voterAddresses() {
    return progress == null
        ? Stream.empty()
        : progress.voters().stream()
            .flatMap(id -> Stream.ofNullable(charter.members().get(nameOf(id))));
  }

  /// Returns the member as `NAME=HOST:PORT`, for messages.
  String label() {
    return name + "=" + charter.members().getOrDefault(name, "?");
  }

  long index() {
    return progress == null ? -1 : progress.index();
  }

  long term() {
    return progress == null ? -1 : progress.term();
  }
}
