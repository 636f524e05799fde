package dev.pinfold.node.config;

import dev.pinfold.replication.MemberOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The keys of a node that keeps documents in shards.
final class ShardsSettings {
  static final String SECTION = "shards.";

  private static final List<Setting<?>> DEFINED = new ArrayList<>();

  private ShardsSettings() {}

  private static <T extends @Nullable Object> Setting<T> define(
      String name, ValueType<T> type, String fallback, String about) {
    Setting<T> setting = new Setting<>(SECTION + name, type, fallback, about);
    DEFINED.add(setting);
    return setting;
  }

  private static ValueType<@Nullable String> name() {
    return ValueTypes.optional(
        ValueTypes.matching(MemberOptions.NAME, "a name", "letters, digits, '_' and '-'"));
  }

  static final Setting<List<MemberAddress>> NODES =
      define(
          "nodes",
          ValueTypes.list(
              ValueTypes.scalar(
                  "a node", MemberAddress.ALLOWED, (text, _) -> MemberAddress.parse(text))),
          "[]",
          "Those who begin the cluster, or some that are in it, and this one. Empty for no shards.");

  static final Setting<@Nullable String> NAME =
      define(
          "name",
          name(),
          "null",
          "Which of them this is; null for the one at an address of this machine.");

  static final Setting<@Nullable String> LISTEN =
      define(
          "listen-host",
          ValueTypes.optional(
              ValueTypes.matching(
                  Pattern.compile("[A-Za-z0-9.:_-]{1,253}"),
                  "a host",
                  "an address of this machine, such as 0.0.0.0")),
          "null",
          "Where it listens; null for its host in the list.");

  static final Setting<@Nullable Path> TLS =
      define(
          "tls",
          ValueTypes.protecting(ValueTypes.path()),
          "null",
          "A directory that \"pinfold cluster certify\" has made. Whoever has a certificate of that authority can read and change all documents.");

  static final Setting<Boolean> PLAINTEXT =
      define(
          "plaintext",
          ValueTypes.flag(),
          "false",
          "Whether nodes on several machines may do without TLS. Whoever reaches one can then read and change all documents.");

  static final Setting<@Nullable String> REGION =
      define("region", name(), "null", "The copies of a shard stay in one region.");

  static final Setting<@Nullable String> ZONE =
      define(
          "zone",
          name(),
          "null",
          "Nodes that may fail together have one zone, and the copies of a shard different ones; null for this node's host.");

  static final Setting<@Nullable Long> CAPACITY =
      define(
          "capacity",
          ValueTypes.optional(ValueTypes.size(256L << 20, 1L << 60)),
          "null",
          "What its copies may take; null for the size of the file system of the data directory.");

  static final Setting<Long> COPIES_MAX =
      define(
          "copies-max",
          ValueTypes.number(4, 1_000),
          "64",
          "How many copies it may have. Each listens at one of so many ports behind that of the node.");

  static final Setting<Long> COPY_MEMORY =
      define(
          "copy-memory",
          ValueTypes.size(8L << 20, 64L << 30),
          "64MiB",
          "What each copy has for its cache and its tables in memory.");

  static final Setting<List<String>> DATASETS =
      define(
          "datasets",
          ValueTypes.list(
              ValueTypes.matching(
                  Pattern.compile("(hot|warm|cold)=[A-Za-z][\\w.:-]*(/[\\w.:-]+)*"),
                  "a tier with its dataset",
                  "TIER=DATASET, such as hot=fast/pinfold; the tiers are hot, warm and cold")),
          "[]",
          "On ZFS: below which dataset each tier has its copies, a dataset for each. New clusters begin with hot. Empty for directories in the data directory.");

  static final Setting<Duration> ELECTION =
      define(
          "election-timeout",
          ValueTypes.duration(Duration.ofMillis(100), Duration.ofSeconds(3)),
          "1s",
          "The least silence of a shard's leader after which another is elected.");

  static final Setting<Long> MOVE_RATE =
      define(
          "move-rate",
          ValueTypes.size(16L << 10, 16L << 30),
          "64MiB",
          "The most that is sent of one shard in a second, when a copy moves.");

  static final Setting<Long> COPIES =
      define(
          "copies",
          ValueTypes.number(1, 7),
          "3",
          "Of each shard. This key and the following count on the node that leads the directory: give all nodes the same.");

  static final Setting<@Nullable Long> INITIAL =
      define(
          "initial",
          ValueTypes.optional(ValueTypes.number(1, 10_000)),
          "null",
          "With how many shards a cluster begins; null for two for each node.");

  static final Setting<Boolean> BALANCE =
      define(
          "balance",
          ValueTypes.flag(),
          "false",
          "Whether what \"pinfold cluster plan\" prints is done by itself. Else lost copies are replaced only by \"pinfold cluster apply\".");

  static final Setting<Long> SPLIT_SIZE =
      define(
          "split-size",
          ValueTypes.size(64L << 10, 1L << 44),
          "32GiB",
          "From this size a shard is split. Two are merged below a quarter of it, after a day.");

  static final Setting<Long> SPLIT_RATE =
      define(
          "split-rate",
          ValueTypes.number(10, 10_000_000),
          "5000",
          "Likewise, by requests a second.");

  static final Setting<Long> MOVES =
      define(
          "moves-per-node",
          ValueTypes.number(1, 64),
          "2",
          "How many copies may be on their way to one node.");

  static final Setting<Duration> PAUSE =
      define(
          "pause",
          ValueTypes.duration(Duration.ZERO, Duration.ofDays(30)),
          "10m",
          "Before a shard that has changed is moved for balance.");

  static final Setting<Duration> LOST_AFTER =
      define(
          "lost-after",
          ValueTypes.duration(Duration.ofSeconds(10), Duration.ofDays(30)),
          "10m",
          "After so long a silence the copies of a node count as gone.");

  static final List<Setting<?>> ALL = List.copyOf(DEFINED);
}
