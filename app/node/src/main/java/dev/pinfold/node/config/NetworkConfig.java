package dev.pinfold.node.config;

import dev.pinfold.node.config.value.ListenAddress;
import dev.pinfold.node.config.value.Setting;
import dev.pinfold.node.config.value.SettingGroup;
import dev.pinfold.node.config.value.ValueTypes;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The networks between the nodes of a cluster.
///
/// @param addresses this node's addresses besides the one in the list of members or nodes, which is
///     on the replication network
/// @param alertAfter how long a fault must last before it raises an alert
public record NetworkConfig(
    Map<Role, ListenAddress> addresses, Map<Role, Expectation> expectations, Duration alertAfter) {

  /// The kind of traffic on a network. The constant names are part of the wire format.
  public enum Role {
    CLUSTER,
    REPLICATION,
    MANAGEMENT;

    /// Returns the name that users see.
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// The limits of a healthy network.
  ///
  /// @param bandwidthMin in bits per second; null accepts any bandwidth
  public record Expectation(Duration latencyMax, @Nullable Long bandwidthMin) {}

  private static final Pattern BANDWIDTH =
      Pattern.compile("(\\d{1,6}(?:\\.\\d{1,3})?) ?([kMG])bit/s");

  private static final SettingGroup KEYS = new SettingGroup("network.");
  private static final Map<Role, Setting<@Nullable ListenAddress>> ADDRESS =
      new EnumMap<>(Role.class);
  private static final Map<Role, Setting<Duration>> LATENCY_MAX = new EnumMap<>(Role.class);
  private static final Map<Role, Setting<@Nullable Long>> BANDWIDTH_MIN = new EnumMap<>(Role.class);

  static {
    defineAddress(
        Role.CLUSTER,
        "Address on which this node accepts forwarded requests and requests to its shards. null"
            + " uses its address in replicated.members or shards.nodes, which Raft always uses.");
    defineExpectations(Role.CLUSTER);
    defineExpectations(Role.REPLICATION);
    defineAddress(
        Role.MANAGEMENT,
        "Address on which this node accepts only the probes that measure the management network."
            + " null leaves that network unmeasured. admin.listen sets the admin API's address.");
    defineExpectations(Role.MANAGEMENT);
  }

  private static final Setting<Duration> ALERT_AFTER =
      KEYS.define(
          "alert-after",
          ValueTypes.duration(Duration.ofSeconds(1), Duration.ofDays(1)),
          "5m",
          "How long a network must be too slow or unreachable before an alert fires.");

  static final List<Setting<?>> ALL = List.copyOf(KEYS.all());

  private static void defineAddress(Role role, String about) {
    ADDRESS.put(
        role,
        KEYS.define(
            role.word() + ".address", ValueTypes.optional(ValueTypes.address()), "null", about));
  }

  private static void defineExpectations(Role role) {
    LATENCY_MAX.put(
        role,
        KEYS.define(
            role.word() + ".latency-max",
            ValueTypes.duration(Duration.ofMillis(1), Duration.ofSeconds(3)),
            "500ms",
            "Highest expected round-trip time to another node on the "
                + role.word()
                + " network."));
    BANDWIDTH_MIN.put(
        role,
        KEYS.define(
            role.word() + ".bandwidth-min",
            ValueTypes.optional(
                ValueTypes.scalar(
                    "a bandwidth",
                    "a number with kbit/s, Mbit/s or Gbit/s, such as 1Gbit/s",
                    (text, _) -> bitsPerSecond(text))),
            "null",
            "Lowest throughput of one connection on the "
                + role.word()
                + " network that \"pinfold cluster check-network\" accepts."));
  }

  private static @Nullable Long bitsPerSecond(String text) {
    Matcher parts = BANDWIDTH.matcher(text);
    return parts.matches()
        ? new BigDecimal(parts.group(1))
            .movePointRight(3 * (1 + "kMG".indexOf(parts.group(2))))
            .longValue()
        : null;
  }

  static NetworkConfig read(ConfigReader reader) {
    Map<Role, ListenAddress> addresses = new EnumMap<>(Role.class);
    ADDRESS.forEach((role, key) -> addresses.compute(role, (_, _) -> reader.get(key)));
    Map<Role, Expectation> expectations = new EnumMap<>(Role.class);
    BANDWIDTH_MIN.forEach(
        (role, key) ->
            expectations.put(
                role,
                new Expectation(
                    reader.get(Objects.requireNonNull(LATENCY_MAX.get(role))), reader.get(key))));
    return new NetworkConfig(addresses, expectations, reader.get(ALERT_AFTER));
  }

  public Expectation expectation(Role role) {
    return Objects.requireNonNull(expectations.get(role));
  }

  /// Checks the addresses against the rest of the configuration.
  static void check(NodeConfig config, ConfigReader reader) {
    ListenAddress main = config.clusterListen();
    List<ListenAddress> taken = new ArrayList<>();
    config.listeners().forEach(listener -> taken.add(listener.listen()));
    ADDRESS.forEach(
        (role, key) -> {
          ListenAddress address = config.network().addresses().get(role);
          if (address == null) {
            return;
          }
          if (main == null) {
            reader.wrong(key, "this server is not a cluster member or a shard node", "no value");
          } else if (address.port() == 0 || address.isWildcard() || address.host().contains("_")) {
            reader.wrong(
                key,
                "other nodes cannot connect to " + address,
                "a specific host without '_' in its name, and a port other than 0");
          } else if (address.overlaps(main) || taken.stream().anyMatch(address::overlaps)) {
            reader.wrong(key, "another listener uses " + address, "a different host or port");
          } else if (!address.isLoopback() && !mayListenOnNetwork(config, reader)) {
            reader.wrong(
                key,
                "without TLS, anyone who can reach " + address + " is trusted as a node",
                "a loopback address, unless replicated.tls or shards.tls is set");
          }
          taken.add(address);
        });
  }

  private static boolean mayListenOnNetwork(NodeConfig config, ConfigReader reader) {
    return CertificateFiles.of(config).cluster() != null
        || reader.get(ReplicatedSettings.PLAINTEXT)
        || reader.get(ShardsSettings.PLAINTEXT);
  }
}
