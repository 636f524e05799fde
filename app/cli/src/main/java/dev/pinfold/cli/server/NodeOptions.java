package dev.pinfold.cli.server;

import dev.pinfold.cli.command.ServiceFiles;
import dev.pinfold.node.config.NodeConfig;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Mixin with the server configuration options. The command line overrides the environment, which
/// overrides the file.
public final class NodeOptions {

  @Option(
      names = "--config",
      paramLabel = "FILE",
      defaultValue = "${env:PINFOLD_CONFIG}",
      description = "The configuration file; \"pinfold doctor --print-config\" shows all keys.")
  @Nullable Path config;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The data directory (default: ./pinfold-data).")
  @Nullable Path data;

  @Option(
      names = "--cluster-listen",
      paramLabel = "HOST:PORT",
      description = "The listen address of the IPFS Cluster API (default: 127.0.0.1:9094).")
  @Nullable String clusterListen;

  @Option(
      names = "--pinning-listen",
      paramLabel = "HOST:PORT",
      description = "The listen address of the Pinning Service API (default: 127.0.0.1:9097).")
  @Nullable String pinningListen;

  @Option(
      names = "--admin-listen",
      paramLabel = "HOST:PORT",
      description = "The listen address of the admin API (default: 127.0.0.1:9096).")
  @Nullable String adminListen;

  @Option(
      names = "--store",
      paramLabel = "KIND",
      description = "The pin store: embedded, replicated or cql (default: embedded).")
  @Nullable String store;

  @Option(
      names = "--cluster",
      paramLabel = "NAME=HOST:PORT,...",
      description = "The members of a replicated store.")
  @Nullable String members;

  @Option(
      names = "--member",
      paramLabel = "NAME",
      description = "This server's member name (default: the member whose address is local).")
  @Nullable String member;

  @Option(
      names = "--member-tls",
      paramLabel = "DIR",
      description =
          "The directory with this member's certificate, from \"pinfold cluster certify\".")
  @Nullable String memberTls;

  @Option(
      names = "--cql-hosts",
      paramLabel = "HOST,...",
      description = "ScyllaDB or Cassandra contact points (default: 127.0.0.1).")
  @Nullable String cqlHosts;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Set any configuration key, such as replication.min=2. May be repeated.")
  Map<String, String> others = Map.of();

  /// Reads the configuration.
  public NodeConfig read() {
    return read(file(), overrides());
  }

  /// Reads a configuration for a command that may write to its data directory.
  public static NodeConfig read(@Nullable Path file, Map<String, String> overrides) {
    NodeConfig read = NodeConfig.read(file, overrides);
    ServiceFiles.in(read.data());
    return read;
  }

  /// Returns the configuration file, or null if none was given.
  public @Nullable Path file() {
    Path file = config;
    return file == null || file.toString().isEmpty() ? null : file;
  }

  /// Returns the settings from the command line, by key.
  public Map<String, String> overrides() {
    Map<String, String> overrides = new LinkedHashMap<>(others);
    put("data", data == null ? null : data.toString(), overrides);
    put("cluster.listen", clusterListen, overrides);
    put("pinning.listen", pinningListen, overrides);
    put("admin.listen", adminListen, overrides);
    put("store", store, overrides);
    put("replicated.members", members, overrides);
    put("replicated.name", member, overrides);
    put("replicated.tls", memberTls, overrides);
    put("cql.hosts", cqlHosts, overrides);
    return overrides;
  }

  private static void put(String key, @Nullable String value, Map<String, String> overrides) {
    if (value != null) {
      overrides.put(key, value);
    }
  }
}
