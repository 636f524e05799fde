package dev.pinfold.replication;

import dev.pinfold.replication.log.Charter;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// How a member is, in its own words.
///
/// @param reason why it is in that state; empty if it leads or follows
/// @param cluster the id of the one it belongs to; empty if none
/// @param voter its id there: its name, and what tells it from earlier members of that name
/// @param holds what it brings, if it belongs to none
/// @param format the latest that it can read
/// @param charter as far as it has applied; before it belongs to a cluster, that of its options
/// @param progress null while it is not in the group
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

  /// What a member does. The names are on the wire.
  public enum State {
    LEADER,
    FOLLOWER,
    /// It waits for others, or to be given a vote.
    JOINING,
    /// It takes a checkpoint.
    COPYING,
    /// It has taken itself out.
    OUT,
    REMOVED;

    /// Its name for people.
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// What is in the directory of a member's database.
  public enum Holds {
    NOTHING,
    DATABASE,
    REPLICA
  }

  /// How far a member of the group is.
  ///
  /// @param database its identity
  /// @param index of the last entry of the log that it has applied
  /// @param commit the last one that it has
  /// @param compared the moment of its last comparison, as the charter had it
  /// @param fingerprint of that moment; empty if there is none
  public record Progress(
      String database,
      long term,
      long index,
      long commit,
      long logBytes,
      Set<String> voters,
      long compared,
      String fingerprint) {}

  /// The name in a voter's id.
  static String nameOf(String voter) {
    return voter.substring(0, voter.indexOf('.'));
  }

  long index() {
    return progress == null ? -1 : progress.index();
  }

  long term() {
    return progress == null ? -1 : progress.term();
  }
}
