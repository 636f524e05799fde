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

/// A node that keeps documents in shards.
///
/// @param self with a capacity of 0 if that of its file system counts
/// @param tls null for none
/// @param datasets of ZFS, by tier; empty for directories
public record ShardsConfig(
    Node self,
    String listenHost,
    @Nullable MutualTls tls,
    Map<Tier, String> datasets,
    long copyMemory,
    MemberOptions.Tuning tuning,
    Steering steering) {
  /// The tier of the first shards, and of the directory.
  private static final String FIRST_TIER = "hot";

  private static final long LOG_BYTES = 64 << 20;
  private static final int PORT_MAX = 65_535;

  /// Reads it; null if there are no shards, or it has mistakes.
  static @Nullable ShardsConfig read(ConfigReader reader, StoreKind store) {
    ShardsSettings.ALL.forEach(reader::get);
    List<MemberAddress> nodes = reader.get(ShardsSettings.NODES);
    if (nodes.isEmpty()) {
      if (reader.sound(ShardsSettings.NODES)
          && reader.given().keySet().stream()
              .anyMatch(path -> path.startsWith(ShardsSettings.SECTION))) {
        reader.wrong(
            ShardsSettings.NODES,
            "keys of shards are set, but no node is named",
            MemberAddress.ALLOWED + ", or no keys below shards");
      }
      return null;
    }
    if (store == StoreKind.REPLICATED) {
      reader.wrong(
          ShardsSettings.NODES,
          "a member of a replicated store keeps no documents",
          "[]; nodes of shards are servers of their own");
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
          "the directory and the first shards have no place",
          "hot=DATASET among them");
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
          "anyone who reaches a node could read and change all documents",
          "a directory that \"pinfold cluster certify\" has made, or shards.plaintext: true");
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

  /// Checks it against the rest of a configuration.
  static void check(NodeConfig config, ConfigReader reader) {
    ShardsConfig own = config.shards();
    Stream.concat(
            config.endpoints().stream(), Stream.of(config.mongodb()).filter(Endpoint::enabled))
        .filter(endpoint -> own != null && own.takes(endpoint.listen()))
        .forEach(
            endpoint ->
                reader.wrong(
                    ShardsSettings.NODES,
                    endpoint.api() + ".listen takes one of the ports of this node",
                    "a port with shards.copies-max free ones behind it"));
  }

  /// How the node runs.
  ///
  /// @param directory which is there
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
