package dev.pinfold.cli.servicejson;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The settings of an IPFS Cluster peer that its agent takes over. A null value is not configured.
///
/// @param ipfs the daemon's RPC API, as a URL or a `/unix/` path
/// @param pins the number of concurrent pins
/// @param stallSeconds how long a pin may make no progress
public record AgentSettings(
    String peer,
    @Nullable String name,
    Map<String, String> tags,
    @Nullable String ipfs,
    @Nullable Integer pins,
    @Nullable Long stallSeconds,
    boolean unpinDisabled,
    List<Omission> omissions) {

  /// Matches the settings that [#read] uses.
  static final Pattern USED =
      Pattern.compile(
          "cluster\\.(id|peername)|informer\\.tags\\.tags|pin_tracker\\.stateless\\.concurrent_pins"
              + "|ipfs_connector\\.ipfshttp\\.(pin_timeout|unpin_disable)");

  /// Reads the configuration directory of a peer.
  ///
  /// @throws ProblemException `invalid_cluster_configuration`, or a file error
  public static AgentSettings read(Path directory, Map<String, String> environment) {
    ServiceJson json = new ServiceJson(directory, environment);
    String name = json.text("cluster.peername");
    Map<String, String> tags = json.map("informer.tags.tags");
    int pins = json.number("pin_tracker.stateless.concurrent_pins");
    Duration stall = json.duration("ipfs_connector.ipfshttp.pin_timeout");
    return new AgentSettings(
        json.peerId(),
        name.isEmpty() ? null : name,
        tags == null ? Map.of() : tags,
        json.daemon("ipfs_connector.ipfshttp.node_multiaddress"),
        pins > 0 ? pins : null,
        stall.isPositive() ? Math.max(1, stall.toSeconds()) : null,
        json.flag("ipfs_connector.ipfshttp.unpin_disable"),
        json.omissions(AgentSettings::reason));
  }

  private static Omission reason(String setting) {
    String forServer = "these configure the server; see \"pinfold init --from\"";
    if (setting.startsWith("api.")) {
      return new Omission("api.*", forServer);
    }
    return ServerSettings.USED.matcher(setting).matches()
        ? new Omission(setting, forServer)
        : Reasons.of(setting);
  }
}
