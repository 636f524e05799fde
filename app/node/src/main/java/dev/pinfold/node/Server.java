package dev.pinfold.node;

import dev.pinfold.agent.InstantPeer;
import dev.pinfold.agent.protocol.HttpCoordinator;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TaskBoard;
import dev.pinfold.http.Api;
import dev.pinfold.model.Pin;
import dev.pinfold.node.config.CertificateFiles;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.PrivateFiles;
import dev.pinfold.node.config.value.Secret;
import dev.pinfold.node.doctor.LoopbackNames;
import dev.pinfold.node.documents.DocumentsListener;
import dev.pinfold.node.gateway.GatewayStartup;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.listen.DirectChannel;
import dev.pinfold.node.listen.Listener;
import dev.pinfold.node.log.Logs;
import dev.pinfold.node.role.CertificateMonitor;
import dev.pinfold.node.role.Identity;
import dev.pinfold.node.role.ServerProcess;
import dev.pinfold.node.role.SettingsWatch;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Services;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running Pinfold server. Its components have three lifetimes: the process, a follower and a
/// leader. Each start method lists its components in start order and registers them with a
/// [Closing], which stops them in reverse order, also after a failed start. Thread-safe.
public final class Server implements AutoCloseable {

  private static final Duration COORDINATOR_CALL = Duration.ofSeconds(90);

  /// The configuration keys that [#take] applies without a restart.
  static final Set<String> TAKEN =
      Set.of(
          "cluster.credentials",
          "cluster.credentials-file",
          "cluster.operators",
          "cluster.owner",
          "cluster.read-only-users",
          "cluster.shared-owner",
          "pinning.credentials-file",
          "admin.token-file",
          "admin.join-token-file",
          "mongodb.tls.certificate-file",
          "mongodb.tls.key-file",
          "log.level",
          "log.format",
          "cql.driver-log");

  private static final Logger LOG = LoggerFactory.getLogger(Server.class);

  private final NodeConfig config;
  private final CertificateMonitor certificates;
  private final Deployment node;
  private final List<Listener> listeners;
  private final LostThreads threads;
  private final Closing closing;
  private volatile @Nullable Secret adminToken;
  private boolean closed;

  private Server(
      ServerProcess process,
      Deployment node,
      List<Listener> listeners,
      LostThreads threads,
      Closing closing) {
    this.config = process.config();
    this.certificates = process.certificates();
    this.node = node;
    this.listeners = listeners;
    this.threads = threads;
    this.closing = closing;
    this.adminToken = config.admin().token();
  }

  /// Starts a server.
  ///
  /// @param instantPeers the number of in-process simulated peers, which acknowledge pins
  ///   immediately and store no content
  /// @throws dev.pinfold.base.ProblemException if the data directory, an address or a certificate
  ///   is unusable
  public static Server start(NodeConfig config, int instantPeers) {
    return start(config, instantPeers, new TaskBoard(Clock.systemUTC()));
  }

  static Server start(NodeConfig config, int instantPeers, TaskBoard tasks) {
    Logs.apply(config.log());
    Logs.driver(config.cql().driverLog());
    return tasks.call(() -> Closing.orClosed(closing -> start(config, instantPeers, closing)));
  }

  private static Server start(NodeConfig config, int instantPeers, Closing closing) {
    for (PrivateFiles.Open open : PrivateFiles.openToAll(config)) {
      LOG.warn("{} is accessible to other users: {}", open.file(), open.advice());
    }
    LoopbackNames.log(config);
    TemporaryDirectory.use(config.data(), closing);
    LostThreads threads = LostThreads.watch();
    closing.add("thread watcher", threads::close);
    ServerProcess process = ServerProcess.start(config, closing);
    if (config.gateway().endpoint().enabled()) {
      process.startup().hold("gateway", "starting");
    }
    Deployment node =
        config.replicated() == null
            ? Standalone.start(process, Standalone::sockets, closing)
            : ClusterMember.start(process, closing);
    TemporaryDirectory.clean(config.data());
    node.readiness()
        .check(
            "background work",
            () -> {
              Problem lost = threads.failure();
              return lost == null ? null : lost.message();
            });
    List<Listener> listeners = new ArrayList<>(node.listeners());
    if (config.gateway().endpoint().enabled()) {
      listeners.add(
          GatewayStartup.start(
              process,
              Parts.takedowns(config, process.clock(), node::purgeGateway, closing),
              node.reader(),
              node::fleet,
              node::recordEgress,
              closing));
      process.startup().clear("gateway");
      closing.add("readiness", () -> node.readiness().hold("node", "shutting down"));
    }
    Server server = new Server(process, node, listeners, threads, closing);
    for (int i = 1; i <= instantPeers; i++) {
      HttpCoordinator coordinator = server.coordinator();
      closing.add("peer coordinator", coordinator::close);
      InstantPeer peer =
          InstantPeer.start(
              Identity.instant(i).toString(),
              "instant-" + i,
              coordinator,
              InstantPeer.Behaviour.PROMPT,
              new SecureRandom());
      closing.add("peer", peer::close);
    }
    return server;
  }

  /// Runs an agent for an IPFS daemon in this process, until the server is closed.
  ///
  /// @param name the peer's name
  /// @param authorization the value of the daemon's `Authorization` header; null if none is needed
  /// @throws ProblemException `admin_api_disabled` if there is no admin API for the agent to use
  public synchronized void startAgent(String name, URI daemon, @Nullable String authorization) {
    HttpCoordinator coordinator = coordinator();
    closing.add("agent coordinator", coordinator::close);
    EmbeddedAgent agent = new EmbeddedAgent(name, daemon, authorization, coordinator);
    closing.add("agent", agent::close);
    agent.start();
  }

  private HttpCoordinator coordinator() {
    Api admin =
        listener(config.admin().endpoint())
            .map(Listener::api)
            .orElseThrow(() ->
                new ProblemException(
                    Problem.of(
                        Problem.Kind.INVALID,
                        ErrorCodes.ADMIN_API_DISABLED,
                        "Peers inside the server need the admin API. Set admin.enabled to true.")));
    return new HttpCoordinator(
        new DirectChannel(admin, config.limits(), this::authorization), null, COORDINATOR_CALL);
  }

  private @Nullable String authorization() {
    Secret token = adminToken;
    return token == null ? null : "Bearer " + token.text();
  }

  /// Reloads the configuration on each `SIGHUP`. An invalid configuration is logged and the
  /// previous one stays in effect.
  public void rereadOnHangUp(Supplier<NodeConfig> read) {
    Signals.handle(
        "HUP",
        () -> {
          try {
            take(read.get());
          } catch (ProblemException e) {
            LOG.error(
                "configuration reload failed; keeping the previous configuration: {} {}",
                e.problem().message(),
                e.problem().details());
          }
        });
  }

  /// Applies the settings that need no restart: credentials, certificates and logging. Logs the
  /// changed keys that do need one.
  public void take(NodeConfig changed) {
    node.take(changed);
    Optional.ofNullable(node.documents()).ifPresent(documents -> documents.take(changed));
    certificates.watch(CertificateFiles.of(config, changed));
    adminToken = changed.admin().token();
    Logs.apply(changed.log());
    Logs.driver(changed.cql().driverLog());
    Set<String> waiting = new TreeSet<>(SettingsWatch.differing(config.given(), changed.given()));
    waiting.removeAll(TAKEN);
    LOG.info(
        "configuration reloaded{}",
        waiting.isEmpty() ? "" : "; these keys take effect after a restart: " + waiting);
  }

  /// Returns the failure that requires a restart (a dead background thread or a failed store), or
  /// null.
  public @Nullable Problem failure() {
    Problem lost = threads.failure();
    return lost == null ? node.failure() : lost;
  }

  // ---- addresses

  /// Returns the URI of the IPFS Cluster API.
  public URI clusterUri() {
    return uri(config.cluster().endpoint());
  }

  /// Returns the URI of the Pinning Service API.
  public URI pinningUri() {
    return uri(config.pinning().endpoint());
  }

  /// Returns the URI of the admin API.
  public URI adminUri() {
    return uri(config.admin().endpoint());
  }

  /// Returns the URI of the IPFS proxy, or null if it is disabled.
  public @Nullable URI proxyUri() {
    return config.ipfsProxy().enabled() ? uri(config.ipfsProxy()) : null;
  }

  /// Returns the URI of the gateway, or null if it is disabled.
  public @Nullable URI gatewayUri() {
    Endpoint endpoint = config.gateway().endpoint();
    return endpoint.enabled() ? uri(endpoint) : null;
  }

  /// Returns whether the gateway is enabled and knows a daemon from which it can read a whole pin.
  public boolean gatewayServes(Pin pin) {
    return Stream.ofNullable(node.fleet())
        .flatMap(fleet -> fleet.holders().of(List.of(pin)).stream())
        .anyMatch(holder -> holder.hasWhole(pin));
  }

  /// Returns the MongoDB connection string, or null if that listener is disabled.
  public @Nullable String documentsUri() {
    DocumentsListener documents = node.documents();
    return documents == null ? null : documents.uri();
  }

  private Optional<Listener> listener(Endpoint endpoint) {
    return listeners.stream().filter(listener -> listener.name().equals(endpoint.api())).findAny();
  }

  private URI uri(Endpoint endpoint) {
    InetSocketAddress address = listener(endpoint).map(Listener::address).orElse(null);
    String scheme = endpoint.tls() == null ? "http" : "https";
    return address == null
        ? URI.create(scheme + ":disabled")
        : URI.create(scheme + "://" + address.getHostString() + ":" + address.getPort());
  }

  /// Returns this member's name, or null unless the store is replicated.
  public @Nullable String member() {
    return config.member();
  }

  // ---- components; on a cluster member, available only while it is the leader

  public PinService service() {
    return services().pins();
  }

  /// Returns the services of this server's store, while it is the leader.
  public Services services() {
    return node.leader().services();
  }

  public Owners owners() {
    return node.leader().services().owners();
  }

  public Peers peers() {
    return node.leader().services().peers();
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      closing.run();
      if (node instanceof Standalone) {
        LOG.info("node has stopped");
      }
    }
  }
}
