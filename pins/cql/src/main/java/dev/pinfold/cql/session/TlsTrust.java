package dev.pinfold.cql.session;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The PEM files for TLS connections.
///
/// @param authorities the trusted CA certificates, or null for Java's default trust store
/// @param certificate the client certificate followed by its chain, or null
/// @param key the unencrypted private key of the client certificate
/// @param verifyHostnames whether a node's certificate must contain its address
public record TlsTrust(
    @Nullable Path authorities,
    @Nullable Path certificate,
    @Nullable Path key,
    boolean verifyHostnames) {

  public TlsTrust {
    if ((certificate == null) != (key == null)) {
      throw Unsuitable.setting(
          certificate == null ? "tls.certificate-file" : "tls.key-file",
          "(nothing)",
          "both a certificate and a key, or neither");
    }
  }
}
