package dev.pinfold.node.config;

import dev.pinfold.node.config.value.Setting;
import dev.pinfold.volumes.spec.KeySource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Selects the settings that must be equal on all members, because the leader's values apply to the
/// whole cluster. Every key is shared unless this class lists it as per-member.
public final class SharedSettings {

  /// `*` matches any characters.
  private static final List<String> PER_MEMBER =
      List.of(
          // Identity and network addresses.
          "replicated.*",
          "network.*",
          "*.listen",
          "admin.url",
          "pinning.url",
          "host-names",
          "open-to-network",
          "shards.region",
          "shards.homes-from",
          "shards.zone",
          // Certificates.
          "*.tls.*",
          "cluster.plaintext",
          "pinning.plaintext",
          "admin.plaintext",
          "ipfs-proxy.plaintext",
          "*.ca-file",
          // Local storage and capacity.
          "data",
          "volumes.*",
          "memory.*",
          "log.*",
          "search.index",
          "backup.verify-in",
          "backup.journal-max",
          "ipfs.spool-bytes",
          "limits.connections",
          "limits.requests-in-flight",
          "limits.*-timeout",
          "shards.capacity",
          "shards.copies-max",
          "shards.copy-memory",
          "shards.datasets",
          "shards.election-timeout",
          "shards.move-rate",
          // Services that do not move with the leader, or that a member does not use.
          "gateway.*",
          "http-cache.gateway-purge-url",
          "mongodb.*",
          "cql.*",
          // The member's own IPFS daemon, and its own accounts in external systems.
          "ipfs.add-*",
          "ipfs.local-peer",
          "backup.s3.credentials-file",
          "*.default-credentials",
          "feeds.*.user",
          "feeds.*.secret-file",
          "redis.user",
          "redis.secret-file",
          "http-cache.purge-secret-file",
          // Members compare the file itself, which is also possible during an upgrade.
          WebhooksConfig.KEY_FILE_SETTING,
          // The alert "versions" compares the formats in effect.
          "store-format");

  private static final Predicate<String> IS_PER_MEMBER =
      Pattern.compile(String.join("|", PER_MEMBER).replace(".", "\\.").replace("*", ".*"))
          .asMatchPredicate();

  private SharedSettings() {}

  /// Returns the shared values that differ from their defaults, by key. Keys that are alternative
  /// sources of one value have one entry.
  ///
  /// @param started the configuration at startup
  /// @param reloaded the latest configuration, of which only the `reloadable` keys are in effect
  public static Map<String, Object> of(
      NodeConfig started, NodeConfig reloaded, Set<String> reloadable) {
    Map<String, Object> values = new TreeMap<>(started.values());
    reloadable.forEach(key -> values.compute(key, (_, _) -> reloaded.values().get(key)));
    values.keySet().removeIf(IS_PER_MEMBER);
    merge(
        values,
        Settings.CLUSTER_CREDENTIALS,
        Settings.CLUSTER_CREDENTIALS_FILE,
        reloaded.cluster().credentials());
    merge(values, BackupSettings.KEY_FILE, BackupSettings.KEY_COMMAND, backupKey(started));
    // On a member, this key defaults to true instead of its declared default.
    values.remove(ShardsSettings.BALANCE.path());
    if (started.shards() != null && !started.shards().steering().balances()) {
      values.put(ShardsSettings.BALANCE.path(), false);
    }
    // Members of all versions take the absence of this key for 0s, which is no longer its default.
    Duration reallocateAfter = started.service().reallocateAfter();
    values.compute(
        Settings.REALLOCATE_AFTER.path(),
        (_, _) -> reallocateAfter.isZero() ? null : reallocateAfter);
    return values;
  }

  private static @Nullable KeySource backupKey(NodeConfig config) {
    if (config.backup() != null) {
      return config.backup().key();
    }
    return config.contentBackup() == null ? null : config.contentBackup().key();
  }

  private static void merge(
      Map<String, Object> values, Setting<?> one, Setting<?> other, @Nullable Object value) {
    values.remove(one.path());
    values.remove(other.path());
    if (value != null) {
      values.put(one.path() + " or " + other.path(), value);
    }
  }
}
