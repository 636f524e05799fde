package dev.pinfold.replication;

import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.replication.link.MutualTls;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.SortedMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The configuration of a member.
///
/// @param name the member's name
/// @param members `HOST:PORT` by member name, including this member. The list is used only to
///     bootstrap or join; afterwards the cluster's own list applies
/// @param tls the member's certificates; if null, anyone who can connect is trusted as a member
/// @param database the database directory
/// @param directory the directory for all other files, on the same file system as the database
/// @param journalBytes how much of the journal to retain for backups
public record MemberOptions(
    String name,
    SortedMap<String, String> members,
    InetSocketAddress listen,
    @Nullable MutualTls tls,
    Path database,
    Path directory,
    DatabaseOptions engine,
    long journalBytes,
    Tuning tuning) {

  /// The pattern of valid member names.
  public static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,62}");

  /// The maximum number of members. Each one stores all data and receives every change.
  public static final int MEMBERS_MAX = 25;

  /// Timeouts and size limits.
  ///
  /// @param election the minimum election timeout
  /// @param logBytes the maximum size of the Raft log; a member that has missed more than half of
  ///     it may need a checkpoint
  /// @param logAge the maximum age of the Raft log, with the same consequence
  /// @param checkpointRate the rate limit for sending checkpoints, in bytes per second
  /// @param underWay the maximum number of commit groups that are proposed but not yet applied
  public record Tuning(
      Duration election,
      long logBytes,
      Duration logAge,
      long checkpointRate,
      Duration compareEvery,
      int underWay) {

    /// Returns how long a server without a cluster listens for an existing one before it
    /// bootstraps a new one: five election timeouts, but at least one second.
    public Duration bootstrapDelay() {
      return Duration.ofMillis(Math.max(1_000, 5 * election.toMillis()));
    }
  }

  /// Returns the address at which other members reach this one.
  public String address() {
    return Objects.requireNonNull(members.get(name), "the member list must include this member");
  }
}
