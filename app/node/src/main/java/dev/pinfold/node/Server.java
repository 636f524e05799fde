package dev.pinfold.node;

import dev.pinfold.agent.HttpCoordinator;
import dev.pinfold.agent.InstantPeer;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.PrivateFiles;
import dev.pinfold.node.config.Secret;
import dev.pinfold.node.log.LineFile;
import dev.pinfold.node.log.Logs;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.PinService;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node with its APIs, and peers inside if they are wanted.
///
/// Safe for use by many threads.
public final class Server implements AutoCloseable {

  private static final Duration COORDINATOR_CALL = Duration.ofSeconds(90);

  /// The keys that [#take] goes by.
  private static final Set<String> TAKEN =
      Set.of(
          "cluster.credentials",
          "cluster.credentials-file",
          "cluster.owner",
          "admin.token-file",
          "log.level",
          "log.format",
          "cql.driver-log");

  private static final Logger LOG = LoggerFactory.getLogger(Server.class);

  private final NodeConfig config;
  private final Deployment node;
  private final LostThreads threads;
  private final Closing closing;

  private Server(NodeConfig config, Deployment node, LostThreads threads, Closing closing) {
    this.config = config;
    this.node = node;
    this.threads = threads;
    this.closing = closing;
  }

  /// Starts a server.
  ///
  /// @param instantPeers how many peers run inside that pin at once and hold nothing
  /// @throws dev.pinfold.base.ProblemException what is wrong with the directory, the addresses or
  ///     the certificates
  public static Server start(NodeConfig config, int instantPeers) {
    Logs.apply(config.log());
    Logs.driver(config.cql().driverLog());
    return Closing.orClosed(closing -> start(config, instantPeers, closing));
  }

  private static Server start(NodeConfig config, int instantPeers, Closing closing) {
    for (PrivateFiles.Open open : PrivateFiles.openToAll(config)) {
      LOG.warn("every user of this machine can read {}: {}", open.file(), open.advice());
    }
    LostThreads threads = LostThreads.watch();
    closing.add("watch over threads", threads::close);
    Path accessFile = config.log().access();
    LineFile access = accessFile == null ? null : LineFile.open(accessFile);
    if (access != null) {
      closing.add("access log", access::close);
    }
    Deployment node =
        config.replicated() == null
            ? SingleNode.start(config, access, closing)
            : ReplicatedNode.start(config, access, closing);
    node.readiness()
        .check(
            "background work",
            () -> {
              Problem lost = threads.failure();
              return lost == null ? null : lost.message();
            });
    Server server = new Server(config, node, threads, closing);
    for (int i = 1; i <= instantPeers; i++) {
      Secret token = config.admin().token();
      HttpCoordinator coordinator =
          new HttpCoordinator(
              server.adminUri(), token == null ? null : token.text(), COORDINATOR_CALL);
      closing.add("coordinator of a peer", coordinator::close);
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

  /// Reads the configuration again whenever the process is sent `SIGHUP`, and goes on with the one
  /// before if it has mistakes.
  public void rereadOnHangUp(Supplier<NodeConfig> read) {
    Signals.handle(
        "HUP",
        () -> {
          try {
            take(read.get());
          } catch (ProblemException e) {
            LOG.error(
                "the configuration was read again and is not taken: {} {}",
                e.problem().message(),
                e.problem().details());
          }
        });
  }

  /// Goes by another configuration as far as that needs no new start: who may use the APIs, which
  /// certificates they show, what is logged. The log tells what must wait.
  void take(NodeConfig changed) {
    node.take(changed);
    Logs.apply(changed.log());
    Logs.driver(changed.cql().driverLog());
    Set<String> waiting = new TreeSet<>(SettingsWatch.differing(config.given(), changed.given()));
    waiting.removeAll(TAKEN);
    LOG.info(
        "the configuration was read again{}",
        waiting.isEmpty() ? "" : "; these keys count from the next start on: " + waiting);
  }

  /// Why it must be started anew: see [Node#failure], or a thread of it has ended. Null if it need
  /// not.
  public @Nullable Problem failure() {
    Problem lost = threads.failure();
    return lost == null ? node.failure() : lost;
  }

  // ---- where it is

  /// Where the IPFS Cluster API listens.
  public URI clusterUri() {
    return uri(config.cluster().endpoint());
  }

  /// Where the Pinning Service API listens.
  public URI pinningUri() {
    return uri(config.pinning().endpoint());
  }

  /// Where Pinfold's own API listens.
  public URI adminUri() {
    return uri(config.admin().endpoint());
  }

  /// Where the IPFS proxy listens; null if it is not offered.
  public @Nullable URI proxyUri() {
    return config.ipfsProxy().enabled() ? uri(config.ipfsProxy()) : null;
  }

  /// Where MongoDB's drivers reach it; null if they do not.
  public @Nullable String documentsUri() {
    return node instanceof SingleNode single && single.documents() != null
        ? single.documents().uri()
        : null;
  }

  private URI uri(Endpoint endpoint) {
    InetSocketAddress address = node.addresses().get(endpoint.api());
    String scheme = endpoint.tls() == null ? "http" : "https";
    return address == null
        ? URI.create(scheme + ":disabled")
        : URI.create(scheme + "://" + address.getHostString() + ":" + address.getPort());
  }

  /// Its name in its cluster; null unless the store is replicated.
  public @Nullable String member() {
    return config.replicated() == null ? null : config.replicated().name();
  }

  // ---- what it is made of; on a member of a cluster, while that leads

  public PinService service() {
    return node.parts().services().pins();
  }

  public Owners owners() {
    return node.parts().services().owners();
  }

  public Peers peers() {
    return node.parts().services().peers();
  }

  @Override
  public void close() {
    closing.run();
  }
}
