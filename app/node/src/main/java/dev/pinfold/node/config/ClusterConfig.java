package dev.pinfold.node.config;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The configuration of the IPFS Cluster REST API.
/// @param credentials passwords by user name; null disables authentication
/// @param owner the owner of pins created without credentials
public record ClusterConfig(
    Endpoint endpoint,
    @Nullable Map<String, Secret> credentials,
    String owner,
    List<String> corsOrigins) {

  public ClusterConfig {
    corsOrigins = List.copyOf(corsOrigins);
  }

  static ClusterConfig read(ConfigReader reader) {
    Map<String, Secret> credentials = reader.get(Settings.CLUSTER_CREDENTIALS);
    Map<String, Secret> fromFile =
        reader.load(Settings.CLUSTER_CREDENTIALS_FILE, SecretFiles::credentials);
    if (credentials != null && fromFile != null) {
      reader.wrong(
          Settings.CLUSTER_CREDENTIALS_FILE,
          "conflicts with cluster.credentials",
          "at most one of the two keys");
    }
    if (credentials != null) {
      reader.isSecret(Settings.CLUSTER_CREDENTIALS);
    }
    return new ClusterConfig(
        Endpoint.read(reader, Settings.CLUSTER),
        credentials == null ? fromFile : credentials,
        reader.get(Settings.CLUSTER_OWNER),
        reader.get(Settings.CLUSTER_CORS_ORIGINS));
  }

  /// Returns whether authentication is disabled.
  public boolean isOpen() {
    return credentials == null;
  }
}
