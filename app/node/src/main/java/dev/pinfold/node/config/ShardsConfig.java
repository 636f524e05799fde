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

  /// Reads the `shards.*` keys. Returns null if sharding is not configured or the keys are invalid.
  static @Nullable ShardsConfig read(ConfigReader reader, StoreKind store) {
    ShardsSettings.ALL.forEach(reader::get);
    List<MemberAddress> nodes = reader.get(ShardsSettings.NODES);
    if (nodes.isEmpty()) {
      if (reader.sound(ShardsSettings.NODES)
          && reader.given().keySet().stream()
              .anyMatch(path -> path.startsWith(ShardsSettings.SECTION))) {
        reader.wrong(
            ShardsSettings.NODES,
            "must be set, because other shards.* keys are set",
            MemberAddress.ALLOWED + ", or no shards.* keys");
      }
      return null;
    }
    if (store == StoreKind.REPLICATED) {
      reader.wrong(
          ShardsSettings.NODES,
          "a member of a replicated store cannot be a shard node",
          "[]; run shard nodes as separate servers");
    }
    MemberAddress self =
        reader.sound(ShardsSettings.NAME)
            ? MemberAddress.self(nodes, reader, ShardsSettings.NODES, ShardsSettings.NAME, "")
            : null;
    if (self == null) {
      return null;
    }
    ListenAddress address = self.address();
    Path tls = reader.get(ShardsSettings.TLS);
    ShardsConfig config =
        new ShardsConfig(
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
            or(reader, ShardsSettings.LISTEN, address.host()),
            tls == null ? null : new MutualTls(tls),
            datasets(reader),
            reader.get(ShardsSettings.COPY_MEMORY),
            new MemberOptions.Tuning(
                reader.get(ShardsSettings.ELECTION),
                LOG_BYTES,
                Duration.ofHours(6),
                reader.get(ShardsSettings.MOVE_RATE),
                Duration.ofDays(7),
                1),
            steering(reader, nodes));
    config.check(reader, nodes);
    return config;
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

  private static Steering steering(ConfigReader reader, List<MemberAddress> nodes) {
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
        or(reader, ShardsSettings.INITIAL, 2L * nodes.size()).intValue(),
        FIRST_TIER,
        policy,
        reader.get(ShardsSettings.BALANCE),
        reader.get(ShardsSettings.LOST_AFTER));
  }

  private void check(ConfigReader reader, List<MemberAddress> nodes) {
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
    if (self.port() + self.copiesMax() > PORT_MAX
        || nodes.stream()
            .anyMatch(node -> !node.name().equals(self.name()) && takes(node.address()))) {
      reader.wrong(
          ShardsSettings.NODES,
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
                    ShardsSettings.NODES,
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
