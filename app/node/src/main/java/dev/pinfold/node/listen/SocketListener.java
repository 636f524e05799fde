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

  private final Function<ListenerConfig, HttpListener> starter;
  private final ListenerConfig config;
  private final @Nullable Api api;
  private @Nullable HttpListener listening;

  /// @param connections the maximum number of connections
  private SocketListener(
      Endpoint endpoint,
      NodeConfig config,
      int connections,
      @Nullable Api api,
      Function<ListenerConfig, HttpListener> starter) {
    this.starter = starter;
    this.api = api;
    LimitsConfig limits = config.limits();
    TlsConfig tls = endpoint.tls();
    this.config =
        new ListenerConfig(
            endpoint.api(),
            endpoint.listen().bound().host(),
            endpoint.listen().port(),
            tls == null ? null : new TlsFiles(tls.certificateFile(), tls.keyFile()),
            new ListenerConfig.Limits(limits.headerBytes(), limits.bodyBytes(), connections),
            new ListenerConfig.Timeouts(
                limits.headTimeout(),
                limits.readTimeout(),
                limits.writeTimeout(),
                limits.idleTimeout()));
  }

  /// Creates a listener for each enabled API.
  public static List<Listener> all(NodeConfig config, Function<Endpoint, Api> apis) {
    Exposure exposure = config.openToNetwork() ? Exposure.ANYWHERE : Exposure.LOOPBACK_ONLY;
    int connections = connections(config, true);
    return config.endpoints().stream()
        .<Listener>map(endpoint -> {
          Api api = apis.apply(endpoint);
          return new SocketListener(
              endpoint, config, connections, api, own -> HttpListener.start(own, api, exposure));
        })
        .toList();
  }

  /// Creates the gateway's listener.
  public static Listener gateway(NodeConfig config, HttpListener.ContentHandler handler) {
    return new SocketListener(
        config.gateway().endpoint(),
        config,
        connections(config),
        null,
        own -> HttpListener.startContent(own, handler));
  }

  /// Returns the connection limit of each listener. The gateway has a second share for its
  /// connections to daemons.
  public static int connections(NodeConfig config) {
    return connections(config, false);
  }

  private static int connections(NodeConfig config, boolean warn) {
    int shares = LISTENERS_MAX + (config.gateway().endpoint().enabled() ? 2 : 0);
    return Descriptors.connections(config.limits().connections(), shares, warn);
  }

  @Override
  public String name() {
    return config.name();
  }

  @Override
  public @Nullable Api api() {
    return api;
  }

  @Override
  public void start() {
    listening = starter.apply(config);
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
  public void close() {
    HttpListener listener = listening;
    if (listener != null) {
      listener.stop(DRAIN);
    }
  }
}
