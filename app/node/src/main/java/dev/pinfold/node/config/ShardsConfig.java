package dev.pinfold.node.config;

import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.storage.StoreOptions;
import dev.pinfold.documents.transaction.EngineOptions;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The configuration of a shard node.
/// @param self this node; a capacity of 0 means the size of its file system
/// @param tls null disables TLS
/// @param datasets the parent ZFS dataset of each tier; empty to use plain directories
public record ShardsConfig(
    Node self,
    String listenHost,
    @Nullable MutualTls tls,
    Map<Tier, String> datasets,
    long copyMemory,
    MemberOptions.Tuning tuning,
    Steering steering) {
  /// The tier of the initial shards and of the directory shard.
  private static final String FIRST_TIER = "hot";

  private static final long LOG_BYTES = 64 << 20;
  private static final int PORT_MAX = 65_535;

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
  static @Nullable ShardsConfig read(ConfigReader reader) {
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
            self,
            or(reader, ShardsSettings.LISTEN, self.address().host()),
            tls == null ? null : new MutualTls(tls),
            steering(reader, nodes, 2L * nodes.size(), false));
    config.checkTls(reader, nodes);
    config.checkPorts(reader, ShardsSettings.NODES, nodes);
    return config;
  }

  /// Reads the `shards.*` keys of a cluster member, which is a shard node if it serves documents.
  /// Returns null if it does not.
  /// @param member null if the `replicated.*` keys are invalid
  static @Nullable ShardsConfig ofMember(ConfigReader reader, @Nullable ReplicatedConfig member) {
    ShardsSettings.ALL.forEach(reader::get);
    for (Setting<?> key : IDENTITY) {
      if (reader.given().containsKey(key.path())) {
        reader.wrong(
            key,
            "is not used by a cluster member, whose shard node has the name, the certificates and"
                + " the host of the replicated.* keys, and the next port",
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
    if (member == null) {
      return null;
    }
    if (member.members().stream().anyMatch(each -> each.address().port() == PORT_MAX)
        || member.listen().port() != member.self().address().port()) {
      reader.wrong(
          ReplicatedSettings.MEMBERS,
          "a member that serves documents also listens on the ports after its own",
          "ports below 65000, and the same port in replicated.listen");
      return null;
    }
    List<MemberAddress> nodes = member.members().stream().map(ShardsConfig::nodeOf).toList();
    ShardsConfig config =
        of(
            reader,
            nodeOf(member.self()),
            member.listen().host(),
            member.tls(),
            steering(reader, nodes, 1, true));
    config.checkPorts(
        reader,
        ReplicatedSettings.MEMBERS,
        Stream.concat(nodes.stream(), member.members().stream()).toList());
    return config;
  }

  /// Returns the address of a cluster member's shard node.
  public static MemberAddress nodeOf(MemberAddress member) {
    ListenAddress address = member.address();
    return new MemberAddress(member.name(), new ListenAddress(address.host(), address.port() + 1));
  }

  private static boolean anyKeyIsSet(ConfigReader reader) {
    return reader.given().keySet().stream()
        .anyMatch(path -> path.startsWith(ShardsSettings.SECTION));
  }

  private static ShardsConfig of(
      ConfigReader reader,
      MemberAddress self,
      String listenHost,
      @Nullable MutualTls tls,
      Steering steering) {
    ListenAddress address = self.address();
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
        steering);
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

  private void checkPorts(ConfigReader reader, Setting<?> list, List<MemberAddress> nodes) {
    if (self.port() + self.copiesMax() > PORT_MAX
        || nodes.stream()
            .anyMatch(node -> !node.name().equals(self.name()) && takes(node.address()))) {
      reader.wrong(
          list,
          "this node needs the ports " + self.port() + " to " + (self.port() + self.copiesMax()),
          "ports that are further apart, or a smaller shards.copies-max");
    }
  }

  private boolean takes(ListenAddress other) {
    return other.port() >= self.port()
        && other.port() <= self.port() + self.copiesMax()
        && other.overlaps(new ListenAddress(self.host(), other.port()));
  }

  /// Checks the `shards.*` keys against the rest of the configuration.
  static void check(NodeConfig config, ConfigReader reader) {
    ShardsConfig own = config.shards();
    Stream.concat(
            config.endpoints().stream(), Stream.of(config.mongodb()).filter(Endpoint::enabled))
        .filter(endpoint -> own != null && own.takes(endpoint.listen()))
        .forEach(
            endpoint ->
                reader.wrong(
                    config.replicated() == null ? ShardsSettings.NODES : ReplicatedSettings.MEMBERS,
                    endpoint.api() + ".listen uses a port in this node's port range",
                    "a port followed by shards.copies-max free ports"));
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
