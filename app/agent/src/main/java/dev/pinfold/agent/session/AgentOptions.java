package dev.pinfold.agent.session;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The identity, limits and timing of an agent.
///
/// @param peer the id under which the server knows the peer
/// @param name the peer's display name
/// @param tags the peer's allocation tags
/// @param mayUnpin false to fail every unpin and leave the content pinned
public record AgentOptions(
    String peer,
    String name,
    String agentVersion,
    Map<String, String> tags,
    Limits limits,
    Times times,
    boolean mayUnpin,
    Scrub scrub,
    Disk disk) {

  public AgentOptions {
    tags = Map.copyOf(tags);
  }

  /// Creates the options of an agent that may unpin.
  public AgentOptions(
      String peer,
      String name,
      String agentVersion,
      Map<String, String> tags,
      Limits limits,
      Times times) {
    this(peer, name, agentVersion, tags, limits, times, true, Scrub.DEFAULT, Disk.DEFAULT);
  }

  /// Returns the default options for a peer.
  public static AgentOptions of(String peer) {
    return new AgentOptions(peer, peer, "pinfold", Map.of(), Limits.DEFAULT, Times.DEFAULT);
  }

  /// Returns a copy with different limits.
  public AgentOptions with(Limits other) {
    return new AgentOptions(peer, name, agentVersion, tags, other, times, mayUnpin, scrub, disk);
  }

  /// Returns a copy with different timing.
  public AgentOptions with(Times other) {
    return new AgentOptions(peer, name, agentVersion, tags, limits, other, mayUnpin, scrub, disk);
  }

  /// How often and how fast the blocks of all replicas are checked.
  ///
  /// @param interval the time from the start of one pass to the next; zero for passes on request
  /// only
  public record Scrub(Duration interval, long bytesPerSecond) {

    public static final Scrub DEFAULT = new Scrub(Duration.ofDays(30), 8 << 20);

    public Scrub {
      if (interval.isNegative() || bytesPerSecond < 1) {
        throw new IllegalArgumentException(
            "The scrub interval must not be negative, and its rate must be positive");
      }
    }
  }

  /// The daemon's disk.
  ///
  /// @param directory any directory on the file system of the blocks; null to ask the daemon
  /// @param reservePercent the share of the space that fetches leave free
  /// @param dataset the ZFS dataset of the repository, which replaces `directory`; may be null
  public record Disk(@Nullable Path directory, int reservePercent, @Nullable String dataset) {
    public static final Disk DEFAULT = new Disk(null, 3, null);
  }

  /// Limits on concurrency and memory.
  ///
  /// @param pins concurrent transfers; twelve times as many root-block searches may run beside them
  /// @param unpins concurrent unpins, which share calls to the daemon
  /// @param queuedItems items waiting for a slot
  /// @param acknowledgements unsent acknowledgements; further ones are dropped, and the server
  ///     hands their work out again
  /// @param batch acknowledgements or differences per request
  /// @param page placements per response
  /// @param comparedPins pins that a verification keeps in memory, at up to 24 bytes each; larger
  ///     pin sets need several passes
  /// @param origins origin peers dialled per item
  public record Limits(
      int pins,
      int unpins,
      int queuedItems,
      int acknowledgements,
      int batch,
      int page,
      int comparedPins,
      int origins) {

    /// The number of concurrent transfers is the same as in IPFS Cluster.
    public static final Limits DEFAULT =
        new Limits(10, 32, 4_096, 10_000, 500, 1_000, 10_000_000, 50);

    public Limits {
      if (pins < 1 || unpins < 1 || queuedItems < 1 || acknowledgements < 2) {
        throw new IllegalArgumentException(
            "The pin, unpin and queue limits must be at least 1, and the acknowledgement limit at least 2");
      }
      if (batch < 1 || batch > 1_000 || page < 1 || page > 1_000) {
        throw new IllegalArgumentException("The batch and page sizes must be between 1 and 1,000");
      }
      if (comparedPins < 1 || origins < 0) {
        throw new IllegalArgumentException(
            "comparedPins must be at least 1, and origins must not be negative");
      }
    }
  }

  /// Intervals and timeouts.
  ///
  /// @param workWait the long-poll timeout of a request for work
  /// @param gather how long acknowledgements are delayed to form a batch
  /// @param repeat the interval between progress reports for running work
  /// @param probe the interval between health checks of the daemon
  /// @param verify the interval between verifications
  /// @param close the grace period for running work when the agent closes
  /// @param pauseMin the backoff before the first retry
  /// @param pauseMax the maximum backoff
  public record Times(
      Duration workWait,
      Duration gather,
      Duration repeat,
      Duration probe,
      Duration verify,
      Duration close,
      Duration pauseMin,
      Duration pauseMax) {

    public static final Times DEFAULT =
        new Times(
            Duration.ofSeconds(30),
            Duration.ofMillis(80),
            Duration.ofMinutes(1),
            Duration.ofSeconds(2),
            Duration.ofHours(1),
            Duration.ofSeconds(30),
            Duration.ofMillis(200),
            Duration.ofSeconds(30));
  }
}
