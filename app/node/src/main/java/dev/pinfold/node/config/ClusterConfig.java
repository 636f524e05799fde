package dev.pinfold.node.config;

import dev.pinfold.node.config.value.Secret;
import dev.pinfold.node.config.value.SecretFiles;
import dev.pinfold.node.config.value.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The configuration of the IPFS Cluster REST API.
/// @param credentials passwords by user name; null disables authentication
/// @param owner the owner of pins created without credentials
/// @param sharedOwner whether users with a password also act as `owner`
public record ClusterConfig(
    Endpoint endpoint,
    @Nullable Map<String, Secret> credentials,
    String owner,
    boolean sharedOwner,
    List<String> operators,
    List<String> readOnlyUsers,
    List<String> corsOrigins,
    List<String> corsMethods,
    List<String> corsHeaders) {

  public ClusterConfig {
    operators = List.copyOf(operators);
    readOnlyUsers = List.copyOf(readOnlyUsers);
    corsOrigins = List.copyOf(corsOrigins);
    corsMethods = List.copyOf(corsMethods);
    corsHeaders = List.copyOf(corsHeaders);
  }

  static ClusterConfig read(ConfigReader reader) {
    Map<String, Secret> credentials = reader.get(Settings.CLUSTER_CREDENTIALS);
    Map<String, Secret> fromFile = users(reader, Settings.CLUSTER_CREDENTIALS_FILE);
    if (credentials != null && fromFile != null) {
      reader.wrong(
          Settings.CLUSTER_CREDENTIALS_FILE,
          "conflicts with cluster.credentials",
          "at most one of the two keys");
    }
    if (credentials != null) {
      reader.isSecret(Settings.CLUSTER_CREDENTIALS);
    }
    Map<String, Secret> users = credentials == null ? fromFile : credentials;
    return new ClusterConfig(
        Endpoint.read(reader, Settings.CLUSTER),
        users,
        reader.get(Settings.CLUSTER_OWNER),
        reader.get(Settings.CLUSTER_SHARED_OWNER),
        userNames(reader, Settings.CLUSTER_OPERATORS, users),
        userNames(reader, Settings.CLUSTER_READ_ONLY_USERS, users),
        reader.get(Settings.CLUSTER_CORS_ORIGINS),
        reader.get(Settings.CLUSTER_CORS_METHODS),
        reader.get(Settings.CLUSTER_CORS_HEADERS));
  }

  /// Reads a list of users. A misspelled name would leave a user with the wrong permissions.
  private static List<String> userNames(
      ConfigReader reader, Setting<List<String>> key, @Nullable Map<String, Secret> users) {
    List<String> names = reader.get(key);
    for (String user : names) {
      if (users == null || !users.containsKey(user)) {
        reader.wrong(
            key,
            "names the unknown user " + user,
            "users in cluster.credentials or cluster.credentials-file");
      }
    }
    return names;
  }

  /// Reads the file of users that a key names. Returns null if the key is not set.
  static @Nullable Map<String, Secret> users(ConfigReader reader, Setting<@Nullable Path> key) {
    boolean shared = reader.get(Settings.CLUSTER_SHARED_OWNER);
    return reader.load(key, file -> SecretFiles.credentials(file, !shared));
  }

  /// Returns the owner that a user with a password acts as.
  public String ownerOf(String user) {
    return sharedOwner ? owner : user;
  }

  /// Returns whether a user sees only its own pins, and cannot control peers or the daemon.
  public boolean isTenant(String user) {
    return !ownerOf(user).equals(owner) && !operators.contains(user);
  }

  /// Returns whether authentication is disabled.
  public boolean isOpen() {
    return credentials == null;
  }
}
