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

/// How a member runs.
///
/// @param name its own
/// @param members `HOST:PORT` by name, its own too: those who found a cluster, or are asked to let
///     it in. Later the cluster's own list counts
/// @param tls null if whoever reaches it counts as a member
/// @param database the directory of its database
/// @param directory for all else, on the same file system
/// @param journalBytes of the journal to keep for a backup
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

  /// What a member may be called.
  public static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,62}");

  /// The most members. Each has all data, and is sent every change.
  public static final int MEMBERS_MAX = 25;

  /// Times and sizes.
  ///
  /// @param election the least silence of a leader after which another is elected
  /// @param logBytes to which the log is kept; who has missed more than half of it may need a
  ///     checkpoint
  /// @param logAge likewise, in time
  /// @param checkpointRate in bytes a second
  /// @param underWay how many groups of commits may be proposed and not yet applied
  public record Tuning(
      Duration election,
      long logBytes,
      Duration logAge,
      long checkpointRate,
      Duration compareEvery,
      int underWay) {}

  /// Where the others reach it.
  public String address() {
    return Objects.requireNonNull(members.get(name), "a member is in its own list");
  }
}
