package dev.pinfold.node.listen;

import dev.pinfold.http.Api;
import dev.pinfold.http.server.Exposure;
import dev.pinfold.http.server.HttpListener;
import dev.pinfold.http.server.ListenerConfig;
import dev.pinfold.http.server.TlsFiles;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.LimitsConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.TlsConfig;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Serves an API at its configured address.
public final class SocketListener implements Listener {

  private static final Duration DRAIN = Duration.ofSeconds(10);

  /// The three APIs and the IPFS proxy.
  private static final int LISTENERS_MAX = 4;

  private final Api api;
  private final ListenerConfig config;
  private final Exposure exposure;
  private @Nullable HttpListener listening;

  /// @param connections the maximum number of connections
  SocketListener(Endpoint endpoint, Api api, NodeConfig config, int connections) {
    this.api = api;
    LimitsConfig limits = config.limits();
    TlsConfig tls = endpoint.tls();
    this.config =
        new ListenerConfig(
            endpoint.api(),
            endpoint.listen().host(),
            endpoint.listen().port(),
            tls == null ? null : new TlsFiles(tls.certificateFile(), tls.keyFile()),
            new ListenerConfig.Limits(limits.headerBytes(), limits.bodyBytes(), connections),
            new ListenerConfig.Timeouts(
                limits.headTimeout(),
                limits.readTimeout(),
                limits.writeTimeout(),
                limits.idleTimeout()));
    this.exposure = config.openToNetwork() ? Exposure.ANYWHERE : Exposure.LOOPBACK_ONLY;
  }

  /// Creates a listener for each enabled API.
  public static List<Listener> all(NodeConfig config, Function<Endpoint, Api> apis) {
    int connections = Descriptors.connections(config.limits().connections(), LISTENERS_MAX);
    return config.endpoints().stream()
        .<Listener>map(
            endpoint -> new SocketListener(endpoint, apis.apply(endpoint), config, connections))
        .toList();
  }

  @Override
  public String name() {
    return config.name();
  }

  @Override
  public void start() {
    listening = HttpListener.start(config, api, exposure);
  }

  @Override
  public InetSocketAddress address() {
    HttpListener listener = listening;
    if (listener == null) {
      throw new IllegalStateException("listener " + name() + " was not started");
    }
    return InetSocketAddress.createUnresolved(config.host(), listener.port());
  }

  @Override
  public void renew() {
    HttpListener listener = listening;
    if (listener != null) {
      listener.renew();
    }
  }

  @Override
  public void close() {
    HttpListener listener = listening;
    if (listener != null) {
      listener.stop(DRAIN);
    }
  }
}
