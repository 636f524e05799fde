package dev.pinfold.node.config;

import dev.pinfold.node.config.value.Setting;
import dev.pinfold.node.config.value.SettingGroup;
import dev.pinfold.node.config.value.ValueType;
import dev.pinfold.node.config.value.ValueTypes;
import dev.pinfold.replication.MemberOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The `shards.*` configuration keys.
final class ShardsSettings {
  static final String SECTION = "shards.";

  private static final SettingGroup KEYS = new SettingGroup(SECTION);

  private ShardsSettings() {}

  private static ValueType<@Nullable String> name() {
    return ValueTypes.optional(
        ValueTypes.matching(MemberOptions.NAME, "a name", "letters, digits, '_' and '-'"));
  }

  static final Setting<List<MemberAddress>> NODES =
      KEYS.define(
          "nodes",
          ValueTypes.list(
              ValueTypes.scalar(
                  "a node", MemberAddress.ALLOWED, (text, _) -> MemberAddress.parse(text))),
          "[]",
          "This node and the nodes with which it bootstraps the cluster, or some nodes of an"
              + " existing cluster. Leave this key empty with store: replicated, where the members"
              + " are the shard nodes.");

  static final Setting<@Nullable String> NAME =
      KEYS.define(
          "name",
          name(),
          "null",
          "Name of this node. null selects the node whose address belongs to this machine.");

  static final Setting<@Nullable String> LISTEN =
      KEYS.define(
          "listen-host",
          ValueTypes.optional(
              ValueTypes.matching(
                  Pattern.compile("[A-Za-z0-9.:_-]{1,253}"),
                  "a host",
                  "an address of this machine, such as 0.0.0.0")),
          "null",
          "Host to listen on. null uses this node's host in shards.nodes.");

  static final Setting<@Nullable Path> TLS =
      KEYS.define(
          "tls",
          ValueTypes.protecting(ValueTypes.path()),
          "null",
          "Directory for mutual TLS, as created by \"pinfold cluster certify\". Anyone with a"
              + " certificate from that CA can read and change all documents.");

  static final Setting<Boolean> PLAINTEXT =
      KEYS.define(
          "plaintext",
          ValueTypes.flag(),
          "false",
          "Allow nodes on different machines to communicate without TLS. Anyone who can reach"
              + " a node can then read and change all documents.");

  static final Setting<@Nullable String> REGION =
      KEYS.define(
          "region",
          name(),
          "null",
          "Region of this node. All replicas of a shard stay in one region.");

  static final Setting<@Nullable String> ZONE =
      KEYS.define(
          "zone",
          name(),
          "null",
          "Failure zone of this node. The replicas of a shard are placed in different zones."
              + " null uses this node's host.");

  static final Setting<@Nullable Long> CAPACITY =
      KEYS.define(
          "capacity",
          ValueTypes.optional(ValueTypes.size(256L << 20, 1L << 60)),
          "null",
          "Disk space that shard replicas may use on this node. null uses the size of the"
              + " data directory's file system.");

  static final Setting<Long> COPIES_MAX =
      KEYS.define(
          "copies-max",
          ValueTypes.number(4, 1_000),
          "64",
          "Maximum number of shard replicas on this node.");

  static final Setting<Long> COPY_MEMORY =
      KEYS.define(
          "copy-memory",
          ValueTypes.size(8L << 20, 64L << 30),
          "64MiB",
          "Memory per shard replica, for its block cache and write buffers.");

  static final Setting<List<String>> DATASETS =
      KEYS.define(
          "datasets",
          ValueTypes.list(
              ValueTypes.matching(
                  Pattern.compile("(hot|warm|cold)=[A-Za-z][\\w.:-]*(/[\\w.:-]+)*"),
                  "a tier with its dataset",
                  "TIER=DATASET, such as hot=fast/pinfold; the tiers are hot, warm and cold")),
          "[]",
          "Parent ZFS dataset of each storage tier. Each replica gets a child dataset. New"
              + " clusters start in the hot tier. Empty uses directories in the data"
              + " directory.");

  static final Setting<Duration> ELECTION =
      KEYS.define(
          "election-timeout",
          ValueTypes.duration(Duration.ofMillis(100), Duration.ofSeconds(3)),
          "1s",
          "Minimum time without contact from a shard's leader before an election starts"
              + " (failover).");

  static final Setting<Long> MOVE_RATE =
      KEYS.define(
          "move-rate",
          ValueTypes.size(16L << 10, 16L << 30),
          "64MiB",
          "Rate limit for moving one shard replica, in bytes per second.");

  static final Setting<@Nullable String> HOMES_FROM =
      KEYS.define(
          "homes-from",
          BackupSettings.DESTINATION,
          "null",
          "Location of a backup with homes that a new cluster will restore, if it is not backup.to."
              + " It is read once, at bootstrap, with the key and credentials of the backup.* keys.");

  static final Setting<Long> COPIES =
      KEYS.define(
          "copies",
          ValueTypes.number(1, 7),
          "3",
          "Number of replicas per shard. This key and the following ones are read by the node"
              + " that leads the directory, so set the same values on all nodes.");

  static final Setting<@Nullable Long> INITIAL =
      KEYS.define(
          "initial",
          ValueTypes.optional(ValueTypes.number(1, 10_000)),
          "null",
          "Initial number of shards. null creates one with store: replicated, and otherwise two per node.");

  static final Setting<Boolean> BALANCE =
      KEYS.define(
          "balance",
          ValueTypes.flag(),
          "false",
          "Automatically apply the plan that \"pinfold cluster plan\" shows, and spread the"
              + " shard leaders over the nodes. With store: replicated, the default is true."
              + " Lost replicas are replaced in either case.");

  static final Setting<Long> SPLIT_SIZE =
      KEYS.define(
          "split-size",
          ValueTypes.size(64L << 10, 1L << 44),
          "32GiB",
          "Size at which a shard is split. Two shards that together are below a quarter of"
              + " this size are merged after a day.");

  static final Setting<Long> SPLIT_RATE =
      KEYS.define(
          "split-rate",
          ValueTypes.number(10, 10_000_000),
          "5000",
          "Requests per second at which a shard is split. Shards are merged only if each is"
              + " below an eighth of this rate.");

  static final Setting<Long> MOVES =
      KEYS.define(
          "moves-per-node",
          ValueTypes.number(1, 64),
          "2",
          "Maximum number of concurrent replica moves to one node.");

  static final Setting<Duration> PAUSE =
      KEYS.define(
          "pause",
          ValueTypes.duration(Duration.ZERO, Duration.ofDays(30)),
          "10m",
          "Minimum time after a shard's last change in the shard map before it is moved for"
              + " rebalancing.");

  static final Setting<Duration> LOST_AFTER =
      KEYS.define(
          "lost-after",
          ValueTypes.duration(Duration.ofSeconds(10), Duration.ofDays(30)),
          "10m",
          "How long a node may be unresponsive before its replicas are considered lost.");

  static final List<Setting<?>> ALL = List.copyOf(KEYS.all());
}
