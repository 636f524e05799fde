package dev.pinfold.replication.link;

import dev.pinfold.base.tls.ReloadingKeyManager;
import dev.pinfold.base.tls.ReloadingTrustManager;
import java.nio.file.Path;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/// The mutual TLS files of a member: its certificate and key, and the cluster's CA certificate.
///
/// @param directory the directory with the PEM files `ca.crt`, `tls.crt` and `tls.key`
public record MutualTls(Path directory) {

  public Path authority() {
    return directory.resolve("ca.crt");
  }

  public Path certificate() {
    return directory.resolve("tls.crt");
  }

  public Path key() {
    return directory.resolve("tls.key");
  }

  /// Returns TLS settings that reload the files when they change.
  ///
  /// @throws dev.pinfold.base.ProblemException `unusable_tls_files`
  public GrpcTlsConfig read() {
    return GrpcTlsConfig.newBuilder()
        .setKeyManager(ReloadingKeyManager.shared(certificate(), key()))
        .setTrustManager(ReloadingTrustManager.shared(authority()))
        .setMutualTls(true)
        .setSslProvider(SslProvider.JDK)
        .build();
  }
}
