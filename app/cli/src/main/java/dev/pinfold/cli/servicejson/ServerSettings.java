package dev.pinfold.cli.servicejson;

import dev.pinfold.base.DurationText;
import dev.pinfold.cli.command.Json;
import dev.pinfold.node.config.value.ListenAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Translates the settings of an IPFS Cluster peer into the configuration of a server.
public final class ServerSettings {
  /// Matches the settings outside the `api` section that this class uses.
  static final Pattern USED =
      Pattern.compile(
          "cluster\\.(replication_factor_m..|monitor_ping_interval|disable_repinning|pin_only_on_\\w+)"
              + "|allocator\\.balanced\\.allocate_by");

  private static final Duration PING_DEFAULT = Duration.ofSeconds(15);
  private static final int ADMIN_PORT = 9096;
  private static final int SPARE_PORT = 9098;

  private final ServiceJson json;
  private final Map<String, String> keys = new LinkedHashMap<>();
  private final ApiSettings apis;

  /// Reads the configuration directory of a peer.
  ///
  /// @throws ProblemException `invalid_cluster_configuration`, or a file error
  public ServerSettings(Path directory, Map<String, String> environment) {
    json = new ServiceJson(directory, environment);
    apis = new ApiSettings(json, keys);
    adminPort();
    replication();
    allocateBy();
    trustedPeers();
    liveness();
  }

  /// Returns the configuration keys and values, except those that name the [#files].
  public Map<String, String> keys() {
    return Collections.unmodifiableMap(keys);
  }

  /// Returns the contents of the files to create next to the configuration, by the key that names
  /// each file.
  public Map<String, String> files() {
    return apis.files();
  }

  /// Returns `USER:PASSWORD` for the cluster API, or null if it needs no credentials.
  public @Nullable String credentials() {
    return apis.credentials();
  }

  /// Returns the peer's tags, which its join token must grant.
  public Map<String, String> tags() {
    return new TreeMap<>(Objects.requireNonNullElse(json.map("informer.tags.tags"), Map.of()));
  }

  /// Returns the settings that were not carried over.
  public List<Omission> omissions() {
    return json.omissions(
        setting ->
            AgentSettings.USED.matcher(setting).matches()
                ? new Omission(setting, "these configure one peer; see \"pinfold agent --from\"")
                : Reasons.of(setting));
  }

  /// Avoids the ports of IPFS Cluster, so that both can run on one host during the migration.
  private void adminPort() {
    List<String> addresses = new ArrayList<>(json.list("cluster.listen_multiaddress"));
    if (!addresses.isEmpty()) {
      json.skip("cluster.listen_multiaddress", Reasons.of("cluster.listen_multiaddress").reason());
    }
    addresses.addAll(keys.values());
    Set<Integer> used =
        addresses.stream()
            .map(ListenAddress::parse)
            .filter(Objects::nonNull)
            .map(ListenAddress::port)
            .collect(Collectors.toSet());
    int port = ADMIN_PORT;
    while (used.contains(port)) {
      port = Math.max(port + 1, SPARE_PORT);
    }
    keys.put("admin.listen", "0.0.0.0:" + port);
  }

  private void replication() {
    for (String bound : List.of("min", "max")) {
      int factor = json.number("cluster.replication_factor_" + bound);
      keys.put("replication." + bound, Integer.toString(factor == 0 ? -1 : factor));
    }
  }

  private void allocateBy() {
    String setting = "allocator.balanced.allocate_by";
    List<String> tags = new ArrayList<>();
    boolean weighted = false;
    for (String metric : json.list(setting)) {
      if (!metric.startsWith("tag:")) {
        // A metric that is not a tag orders single peers, so later tags have no effect.
        weighted = true;
        if (!metric.equals("freespace") && !metric.equals("pinqueue")) {
          json.skip(setting, "peers are weighted by free space and queue, not by " + metric);
        }
      } else if (weighted) {
        json.skip(setting, metric + " follows a metric that is not a tag");
      } else {
        tags.add(metric.substring("tag:".length()));
      }
    }
    keys.put("allocate-by", Json.text(tags));
  }

  /// A CRDT peer trusts itself and its `trusted_peers`. A Raft peer trusts every peer.
  private void trustedPeers() {
    boolean onTrusted = json.flag("cluster.pin_only_on_trusted_peers");
    boolean onUntrusted = json.flag("cluster.pin_only_on_untrusted_peers");
    if (onTrusted && onUntrusted) {
      throw json.invalid("pin_only_on_trusted_peers and pin_only_on_untrusted_peers are both set");
    }
    if (!onTrusted && !onUntrusted) {
      return;
    }
    String setting = "consensus.crdt.trusted_peers";
    List<String> listed = json.has("consensus.crdt") ? json.list(setting) : List.of("*");
    if (listed.contains("*")) {
      if (onUntrusted) {
        json.skip(
            "cluster.pin_only_on_untrusted_peers", "all peers are trusted, so none could pin");
      }
      return;
    }
    Set<String> trusted = new LinkedHashSet<>(List.of(json.peerId()));
    listed.forEach(id -> trusted.add(json.peerId(id, "an item of " + setting)));
    keys.put(onTrusted ? "allocate-only-to" : "allocate-never-to", Json.text(trusted));
  }

  private void liveness() {
    String setting = "cluster.monitor_ping_interval";
    Duration ping = json.duration(setting);
    if (ping.compareTo(Duration.ofSeconds(1)) < 0 || ping.compareTo(Duration.ofHours(1)) > 0) {
      if (!ping.isZero()) {
        json.skip(setting, "heartbeat must be between 1s and 1h");
      }
      ping = PING_DEFAULT;
    }
    keys.put("heartbeat", DurationText.print(ping));
    keys.put(
        "reallocate-after",
        json.flag("cluster.disable_repinning") ? "0s" : DurationText.print(ping.multipliedBy(3)));
  }
}
