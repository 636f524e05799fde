package dev.pinfold.node.config;

import dev.pinfold.node.config.value.ListenAddress;
import org.jspecify.annotations.Nullable;

/// The listener configuration of one API.
/// @param api the API's name: `cluster`, `pinning`, `admin` or `ipfs-proxy`
/// @param tls null for plain HTTP
public record Endpoint(String api, boolean enabled, ListenAddress listen, @Nullable TlsConfig tls) {

  /// Returns whether the API is enabled and reachable from other machines.
  public boolean isReachable() {
    return enabled && !listen.isLoopback();
  }

  /// Returns the URL at which this machine reaches the listener.
  public String localUrl() {
    return (tls == null ? "http://" : "https://")
        + (listen.isWildcard() ? new ListenAddress("127.0.0.1", listen.port()) : listen);
  }

  static Endpoint read(ConfigReader reader, EndpointSettings settings) {
    return new Endpoint(
        settings.api(),
        reader.get(settings.enabled()),
        reader.get(settings.listen()),
        TlsConfig.read(reader, settings.certificate(), settings.key()));
  }
}
