package dev.pinfold.node.config;

import dev.pinfold.cql.session.TlsTrust;
import dev.pinfold.replication.link.MutualTls;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The TLS files that a server's configuration uses.
///
/// @param identities the certificates with their keys
/// @param authorities the CA files
/// @param cluster the files of this member or shard node, which the two sets include; null if it
///     has none
public record CertificateFiles(
    Set<TlsConfig> identities, Set<Path> authorities, @Nullable MutualTls cluster) {

  /// Collects the files of the listeners, the cluster port and the outgoing connections.
  public static CertificateFiles of(NodeConfig config) {
    return of(config, config);
  }

  /// Collects the files in use after a reload, which can change only the MongoDB listener's paths.
  public static CertificateFiles of(NodeConfig config, NodeConfig reloaded) {
    Set<TlsConfig> identities = new LinkedHashSet<>();
    Set<Path> authorities = new LinkedHashSet<>();
    config.listeners().stream()
        .map(
            each ->
                each.equals(config.mongodb()) && reloaded.mongodb().tls() != null
                    ? reloaded.mongodb()
                    : each)
        .flatMap(each -> Stream.ofNullable(each.tls()))
        .forEach(identities::add);
    MutualTls cluster = clusterFiles(config);
    if (cluster != null) {
      identities.add(new TlsConfig(cluster.certificate(), cluster.key()));
      authorities.add(cluster.authority());
    }
    TlsTrust cql = config.cql().session().tls();
    if (cql != null && cql.certificate() != null && cql.key() != null) {
      identities.add(new TlsConfig(cql.certificate(), cql.key()));
    }
    if (cql != null && cql.authorities() != null) {
      authorities.add(cql.authorities());
    }
    config
        .values()
        .forEach(
            (key, value) -> {
              if (key.endsWith(".ca-file") && value instanceof Path file) {
                authorities.add(file);
              }
            });
    return new CertificateFiles(identities, authorities, cluster);
  }

  private static @Nullable MutualTls clusterFiles(NodeConfig config) {
    if (config.replicated() != null) {
      return config.replicated().tls();
    }
    return config.shards() == null ? null : config.shards().tls();
  }
}
