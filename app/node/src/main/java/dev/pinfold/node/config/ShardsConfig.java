package dev.pinfold.node.config;

import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.storage.StoreOptions;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.node.config.value.ListenAddress;
import dev.pinfold.node.config.value.Setting;
import dev.pinfold.replication.MemberOptions;
import dev.pinfold.replication.link.MutualTls;
import dev.pinfold.shards.NodeOptions;
import dev.pinfold.shards.Volumes;
import dev.pinfold.shards.leader.Steering;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.plan.Policy;
import dev.pinfold.volumes.spec.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The configuration of a shard node.
/// @param self this node; a capacity of 0 means the size of its file system
/// @param tls null disables TLS
/// @param datasets the parent ZFS dataset of each tier; empty to use plain directories
/// @param homesFrom the backup whose homes a new cluster will restore, or null
public record ShardsConfig(
    Node self,
    String listenHost,
    @Nullable MutualTls tls,
    Map<Tier, String> datasets,
    long copyMemory,
    MemberOptions.Tuning tuning,
    Steering steering,
    BackupConfig.@Nullable Location homesFrom) {
  /// The tier of the initial shards and of the directory shard.
  private static final String FIRST_TIER = "hot";

  private static final long LOG_BYTES = 64 << 20;

  /// The keys for which a cluster member uses the `replicated.*` keys.
  private static final List<Setting<?>> IDENTITY =
      List.of(
          ShardsSettings.NODES,
          ShardsSettings.NAME,
          ShardsSettings.LISTEN,
          ShardsSettings.TLS,
          ShardsSettings.PLAINTEXT);

  /// Reads the `shards.*` keys of a server that is not a cluster member. Returns null if sharding
  /// is not configured or the keys are invalid.
  static @Nullable ShardsConfig read(ConfigReader reader, BackupAccess access) {
    ShardsSettings.ALL.forEach(reader::get);
    List<MemberAddress> nodes = reader.get(ShardsSettings.NODES);
    if (nodes.isEmpty()) {
      if (reader.sound(ShardsSettings.NODES) && anyKeyIsSet(reader)) {
        reader.wrong(
            ShardsSettings.NODES,
            "must be set, because other shards.* keys are set",
            MemberAddress.ALLOWED + ", or no shards.* keys");
      }
      return null;
    }
    MemberAddress self =
        reader.sound(ShardsSettings.NAME)
            ? MemberAddress.self(nodes, reader, ShardsSettings.NODES, ShardsSettings.NAME, "")
            : null;
    if (self == null) {
      return null;
    }
    Path tls = reader.get(ShardsSettings.TLS);
    ShardsConfig config =
        of(
            reader,
            access,
            self,
            or(reader, ShardsSettings.LISTEN, self.address().host()),
            tls == null ? null : new MutualTls(tls),
            steering(reader, nodes, 2L * nodes.size(), false));
    config.checkTls(reader, nodes);
    if (nodes.size() > 1) {
      checkPinStore(reader);
    }
    return config;
  }

  /// With the default store, a pin that one node has accepted would be unknown to the others.
  private static void checkPinStore(ConfigReader reader) {
    if (!reader.isSet(Settings.STORE)
        && (reader.get(Settings.CLUSTER.enabled()) || reader.get(Settings.PINNING.enabled()))) {
      reader.wrong(
          Settings.STORE,
          "must be set, because this shard node accepts pins and shards do not store them",
          "cql to share the pins, embedded to keep them on this node alone, or no value with"
              + " cluster.enabled and pinning.enabled set to false");
    }
  }

  /// Reads the `shards.*` keys of a cluster member, which is a shard node if it serves documents.
  /// Returns null if it does not.
  /// @param member null if the `replicated.*` keys are invalid
  static @Nullable ShardsConfig ofMember(
      ConfigReader reader, BackupAccess access, @Nullable ReplicatedConfig member) {
    ShardsSettings.ALL.forEach(reader::get);
    for (Setting<?> key : IDENTITY) {
      if (reader.given().containsKey(key.path())) {
        reader.wrong(
            key,
            "is not used by a cluster member, whose shard node has the name, the address and"
                + " the certificates of the replicated.* keys",
            "no value");
      }
    }
    if (!reader.get(Settings.MONGODB.enabled())) {
      if (anyKeyIsSet(reader) && reader.sound(Settings.MONGODB.enabled())) {
        reader.wrong(
            Settings.MONGODB.enabled(),
            "shards.* keys are set, but this member serves no documents",
            "true, or no shards.* keys");
      }
      return null;
    }
    return member == null
        ? null
        : of(
            reader,
            access,
            member.self(),
            member.listen().host(),
            member.tls(),
            steering(reader, member.members(), 1, true));
  }

  private static boolean anyKeyIsSet(ConfigReader reader) {
    return reader.given().keySet().stream()
        .anyMatch(path -> path.startsWith(ShardsSettings.SECTION));
  }

  private static ShardsConfig of(
      ConfigReader reader,
      BackupAccess access,
      MemberAddress self,
      String listenHost,
      @Nullable MutualTls tls,
      Steering steering) {
    ListenAddress address = self.address();
    String homesFrom = reader.get(ShardsSettings.HOMES_FROM);
    return new ShardsConfig(
        new Node(
            self.name(),
            address.host(),
            address.port(),
            or(reader, ShardsSettings.REGION, ""),
            or(reader, ShardsSettings.ZONE, address.host()),
            or(reader, ShardsSettings.CAPACITY, 0L),
            reader.get(ShardsSettings.COPIES_MAX).intValue(),
            false,
            false),
        listenHost,
        tls,
        datasets(reader),
        reader.get(ShardsSettings.COPY_MEMORY),
        new MemberOptions.Tuning(
            reader.get(ShardsSettings.ELECTION),
            LOG_BYTES,
            Duration.ofHours(6),
            reader.get(ShardsSettings.MOVE_RATE),
            Duration.ofDays(7),
            1),
        steering,
        homesFrom == null ? null : access.at(homesFrom));
  }

  private static <T> T or(ConfigReader reader, Setting<@Nullable T> setting, T otherwise) {
    T given = reader.get(setting);
    return given == null ? otherwise : given;
  }

  private static Map<Tier, String> datasets(ConfigReader reader) {
    Map<Tier, String> datasets = new TreeMap<>();
    for (String each : reader.get(ShardsSettings.DATASETS)) {
      String[] parts = each.split("=", 2);
      datasets.put(Tier.valueOf(parts[0].toUpperCase(Locale.ROOT)), parts[1]);
    }
    if (!datasets.isEmpty() && !datasets.containsKey(Tier.HOT)) {
      reader.wrong(
          ShardsSettings.DATASETS,
          "the hot tier is missing; the directory and the initial shards need it",
          "a list that includes hot=DATASET");
    }
    return datasets;
  }

  /// @param initial the default of `shards.initial`
  /// @param balances the default of `shards.balance`
  private static Steering steering(
      ConfigReader reader, List<MemberAddress> nodes, long initial, boolean balances) {
    Policy usual = Policy.DEFAULT;
    Policy policy =
        new Policy(
            reader.get(ShardsSettings.COPIES).intValue(),
            reader.get(ShardsSettings.SPLIT_SIZE),
            reader.get(ShardsSettings.SPLIT_RATE).doubleValue(),
            reader.get(ShardsSettings.MOVES).intValue(),
            usual.movesMax(),
            usual.leastGain(),
            reader.get(ShardsSettings.PAUSE),
            usual.mergePause());
    return new Steering(
        nodes.stream()
            .sorted(Comparator.comparing(MemberAddress::name))
            .map(node -> node.address().toString())
            .toList(),
        or(reader, ShardsSettings.INITIAL, initial).intValue(),
        FIRST_TIER,
        policy,
        reader.isSet(ShardsSettings.BALANCE) ? reader.get(ShardsSettings.BALANCE) : balances,
        reader.get(ShardsSettings.LOST_AFTER));
  }

  private void checkTls(ConfigReader reader, List<MemberAddress> nodes) {
    boolean local =
        new ListenAddress(listenHost, 0).isLoopback()
            && nodes.stream().allMatch(node -> node.address().isLoopback());
    if (tls == null
        && !local
        && !reader.get(ShardsSettings.PLAINTEXT)
        && reader.sound(ShardsSettings.TLS)) {
      reader.wrong(
          ShardsSettings.TLS,
          "without TLS, anyone who can reach a node could read and change all documents",
          "a directory created by \"pinfold cluster certify\", or shards.plaintext: true");
    }
  }

  /// Checks the node's port against the rest of the configuration.
  static void check(NodeConfig config, ConfigReader reader) {
    ShardsConfig own = config.shards();
    // A member's port is checked with its other settings.
    if (own != null && config.replicated() == null) {
      config.checkClusterPort(
          reader,
          new ListenAddress(own.listenHost, own.self.port()),
          ShardsSettings.NODES,
          own.self.name() + "=" + own.self.address());
    }
  }

  /// Returns the options for starting the node.
  /// @param directory an existing directory
  public NodeOptions options(Path directory, Volumes volumes) {
    long capacity = self.capacity() == 0 ? directory.toFile().getTotalSpace() : self.capacity();
    return new NodeOptions(
        new Node(
            self.name(),
            self.host(),
            self.port(),
            self.region(),
            self.zone(),
            capacity,
            self.copiesMax(),
            false,
            false),
        listenHost,
        tls,
        directory,
        volumes,
        DatabaseOptions.DEFAULT.with(
            EngineOptions.DEFAULT.with(new StoreOptions(copyMemory / 2, copyMemory / 8))),
        tuning,
        steering);
  }
}
