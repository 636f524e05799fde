package dev.pinfold.node;

import dev.pinfold.http.AccessLog;
import dev.pinfold.http.Api;
import dev.pinfold.http.RequestObserver;
import dev.pinfold.http.admin.AdminApi;
import dev.pinfold.http.admin.Metrics;
import dev.pinfold.http.cluster.Adding;
import dev.pinfold.http.cluster.ClusterApi;
import dev.pinfold.http.cluster.Collecting;
import dev.pinfold.http.cluster.ServerIdentity;
import dev.pinfold.http.cluster.Uploads;
import dev.pinfold.http.pinning.PinningApi;
import dev.pinfold.http.proxy.IpfsProxy;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.log.LineFile;
import dev.pinfold.node.metrics.Exposition;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The APIs of a node over its parts, each with a listener.
final class ApiListeners implements Listeners {

  /// Three APIs and the proxy.
  private static final int LISTENERS_MAX = 4;

  private final @Nullable LineFile access;
  private final Closing closing;
  private volatile @Nullable Apis apis;

  /// @param access gets a line for each request; null if none is wanted
  /// @param closing closes what a listener needs, after it
  ApiListeners(@Nullable LineFile access, Closing closing) {
    this.access = access;
    this.closing = closing;
  }

  /// Lets in those whom a configuration names, and nobody else any more.
  void admit(NodeConfig changed) {
    Apis made = apis;
    if (made != null) {
      made.admit(changed);
    }
  }

  /// Counts each request, and logs it if that is wanted.
  private RequestObserver observer(NodeParts parts) {
    RequestObserver counting =
        request ->
            parts
                .metrics()
                .request(
                    request.api(),
                    request.method(),
                    request.route(),
                    request.status(),
                    request.nanos(),
                    request.bytesSent());
    if (access == null) {
      return counting;
    }
    AccessLog log = new AccessLog(parts.clock(), access::write);
    return request -> {
      counting.handled(request);
      log.handled(request);
    };
  }

  @Override
  public List<Listener> of(NodeParts parts) {
    NodeConfig config = parts.config();
    ServerIdentity identity = Identity.of(parts.registry(), new SecureRandom());
    Apis apis = new Apis(config, parts.owners(), observer(parts), parts.clock());
    this.apis = apis;
    List<Listener> listeners = new ArrayList<>();
    int connections = Descriptors.connections(config.limits().connections(), LISTENERS_MAX);
    if (config.cluster().endpoint().enabled()) {
      Api api =
          apis.cluster(
              new ClusterApi(
                      parts.service(),
                      parts.owners(),
                      parts.peers(),
                      parts.sweeps(),
                      identity,
                      parts.uploads(),
                      parts.collections(),
                      parts.clock())
                  .routes());
      listeners.add(new SocketListener(config.cluster().endpoint(), api, config, connections));
    }
    if (config.pinning().endpoint().enabled()) {
      Api api =
          apis.pinning(
              new PinningApi(
                      parts.service(),
                      parts.owners(),
                      parts.peers(),
                      config.pinning().delegates(),
                      config.pinning().highestPriority(),
                      parts.clock())
                  .router());
      listeners.add(new SocketListener(config.pinning().endpoint(), api, config, connections));
    }
    if (config.admin().endpoint().enabled()) {
      Api api =
          apis.admin(
              new AdminApi(
                      parts.service(),
                      parts.owners(),
                      parts.departures(),
                      parts.peers(),
                      parts.work(),
                      parts.collections(),
                      parts.sweeps(),
                      () -> reasons(parts),
                      accept -> scrape(parts, accept),
                      parts.mover(),
                      parts.audit(),
                      config.cluster().owner(),
                      parts.clock())
                  .with(parts.checkpointing())
                  .withBackups(parts.backups())
                  .router());
      listeners.add(new SocketListener(config.admin().endpoint(), api, config, connections));
    }
    Uploads uploads = parts.uploads();
    if (config.ipfsProxy().enabled() && uploads != null) {
      ProxiedDaemon daemon = ProxiedDaemon.of(config);
      closing.add("IPFS daemon of the proxy", daemon::close);
      Api api =
          apis.proxy(
              new IpfsProxy(
                      parts.service(),
                      parts.owners(),
                      parts.peers(),
                      new Adding(parts.service(), uploads, parts.clock()),
                      new Collecting(
                          parts.peers(), parts.collections(), identity, uploads.daemon()),
                      daemon,
                      uploads.daemon()::resolve,
                      daemon.authorizes())
                  .router());
      listeners.add(new SocketListener(config.ipfsProxy(), api, config, connections));
    }
    return listeners;
  }

  private static List<String> reasons(NodeParts parts) {
    return parts.readiness().reasons().entrySet().stream()
        .map(reason -> reason.getKey() + ": " + reason.getValue())
        .toList();
  }

  private static Metrics.Scrape scrape(NodeParts parts, @Nullable String accept) {
    Exposition exposition = parts.metrics().scrape(accept);
    return new Metrics.Scrape(exposition.bytes(), exposition.contentType());
  }
}
