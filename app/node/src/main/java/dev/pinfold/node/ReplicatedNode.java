package dev.pinfold.node;

import dev.pinfold.base.Problem;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.Replica;
import dev.pinfold.http.Access;
import dev.pinfold.http.Api;
import dev.pinfold.http.ForwardingPolicy;
import dev.pinfold.http.Handler;
import dev.pinfold.http.Router;
import dev.pinfold.http.Routes;
import dev.pinfold.http.Transport;
import dev.pinfold.http.admin.AdminApi;
import dev.pinfold.http.admin.ClusterResource;
import dev.pinfold.http.admin.Membership;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.ReplicatedConfig;
import dev.pinfold.node.log.LineFile;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.node.relay.Relay;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.state.StateImport;
import dev.pinfold.replication.Leadership;
import dev.pinfold.replication.Member;
import dev.pinfold.replication.Readership;
import dev.pinfold.replication.Tenant;
import dev.pinfold.replication.Tenure;
import dev.pinfold.replication.link.Link;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A cluster member. Its listeners stay open for the life of the process. It runs a read-only node
/// while it belongs to the Raft group, and a writable node for each term in which it is the leader.
/// Sweeps, expiry and backups therefore run on the leader only and stop when it steps down.
/// Thread-safe.
final class ReplicatedNode implements Deployment, Tenant {

  private static final Routes<Handler> LIVE =
      new Routes<Handler>()
          .add("GET /health/live", Access.OPEN, ForwardingPolicy.RETRY, handler -> handler);

  private record Running(Tenure tenure, SingleNode node) {}

  private final NodeConfig config;
  private final @Nullable LineFile access;
  private final Clock clock = Clock.systemUTC();
  private final NodeMetrics metrics = new NodeMetrics();
  private final Readiness readiness = new Readiness();
  private final Apis.Budgets budgets = new Apis.Budgets();
  private final Member member;
  private final Membership membership;
  private final Relay relay;
  private final Apis fronts;
  private final List<Listener> listeners;
  private volatile NodeConfig admitted;
  private volatile @Nullable Running leading;
  private volatile @Nullable Running reading;

  private ReplicatedNode(
      NodeConfig config, ReplicatedConfig replicated, @Nullable LineFile access) {
    this.config = config;
    this.admitted = config;
    this.access = access;
    this.member = new Member(replicated.options(config), this);
    this.membership = new MemberPort(member, replicated);
    this.relay = new Relay(replicated.name(), member);
    this.fronts =
        new Apis(
            config,
            new Apis.Callers(
                _ -> null,
                hash -> read(services -> services.owners().tokens().holding(hash)),
                secret -> read(services -> services.sessions().token(secret))),
            budgets,
            ApiListeners.observer(metrics, access, clock),
            clock);
    this.listeners = ApiListeners.listeners(config, this::front);
  }

  static ReplicatedNode start(NodeConfig config, @Nullable LineFile access, Closing closing) {
    verifyFitToFound(config);
    ReplicatedNode node =
        new ReplicatedNode(config, Objects.requireNonNull(config.replicated()), access);
    closing.add("member", node.member::close);
    node.metrics.members(node.member::status);
    node.readiness.check("member", () -> node.member.status().unready());
    for (Listener listener : node.listeners) {
      closing.add("listener " + listener.name(), listener::close);
      listener.start();
    }
    node.member.start();
    closing.add("lead", node::retire);
    return node;
  }

  /// Before a database becomes a replica, rejects it if a standalone server would not serve it.
  private static void verifyFitToFound(NodeConfig config) {
    if (Database.isIn(config.databaseDirectory()) && !Replica.isIn(config.databaseDirectory())) {
      try (Backends backends = new Backends(config, new NodeMetrics(), Clock.systemUTC());
          Mover mover = Mover.start(backends.configured(), backends, Clock.systemUTC())) {
        StateImport.requireWhole(mover.serving().now());
      }
    }
  }

  /// Ends agents' long polls so that the listeners can stop promptly.
  private void retire() {
    readiness.hold("node", "shutting down");
    relay.stop();
    member.retire();
    Running last = leading;
    if (last != null) {
      last.node().parts().services().work().end();
    }
  }

  private Api front(Endpoint endpoint) {
    Router own;
    if (endpoint.equals(config.admin().endpoint())) {
      own =
          AdminApi.FRONT
              .bind(ApiListeners.front(readiness, metrics))
              .and(ClusterResource.LOCAL.bind(() -> membership));
    } else if (endpoint.equals(config.ipfsProxy())) {
      own = Router.EMPTY;
    } else {
      own = LIVE.bind(exchange -> exchange.empty(204));
    }
    Function<Transport, ForwardingPolicy> policies =
        Router.policies(ApiListeners.declared(endpoint.api()));
    return fronts.front(
        endpoint, own, (api, client) -> relay.relay(api, client, policies.apply(client)));
  }

  /// Runs a lookup on the local replica. Returns null while the replica is not readable.
  private <T> @Nullable T read(Function<Services, @Nullable T> lookup) {
    Running now = reading;
    if (now == null || !now.tenure().enter()) {
      return null;
    }
    try {
      return lookup.apply(now.node().parts().services());
    } finally {
      now.tenure().leave();
    }
  }

  @Override
  public synchronized Runnable begin(Tenure tenure) {
    return Closing.orClosed(closing -> begin(tenure, closing));
  }

  private Runnable begin(Tenure tenure, Closing closing) {
    ApiListeners made = new ApiListeners(access, budgets, closing);
    Node node =
        Node.start(
            config, Listeners.none(), clock, new SecureRandom(), new Node.Seat(metrics, tenure));
    closing.add("node", node::close);
    Map<String, Api> apis = made.apis(node.parts(), membership);
    Running running = new Running(tenure, new SingleNode(node, made, null));
    switch (tenure) {
      case Leadership leadership -> {
        DocumentPinStore.expectRelayed(tenure.database());
        running.node().take(admitted);
        leading = running;
        relay.lead(new Relay.Desk<>(leadership, apis));
      }
      case Readership readership -> {
        made.admit(admitted);
        reading = running;
        relay.read(new Relay.Desk<>(readership, apis));
      }
    }
    return closing::run;
  }

  @Override
  public void answer(Link link) {
    relay.answer(link);
  }

  @Override
  public synchronized void take(NodeConfig changed) {
    fronts.admit(changed);
    admitted = changed;
    listeners.forEach(Listener::renew);
    Running reader = reading;
    if (reader != null) {
      reader.node().listeners().admit(changed);
    }
    Running leader = leading;
    if (leader != null && leader.tenure().enter()) {
      try {
        leader.node().take(changed);
      } finally {
        leader.tenure().leave();
      }
    }
  }

  @Override
  public NodeParts parts() {
    Leadership _ = member.leadership();
    return Objects.requireNonNull(leading).node().parts();
  }

  @Override
  public Readiness readiness() {
    return readiness;
  }

  @Override
  public Map<String, InetSocketAddress> addresses() {
    return listeners.stream().collect(Collectors.toMap(Listener::name, Listener::address));
  }

  /// Returns null, because a member recovers without a restart.
  @Override
  public @Nullable Problem failure() {
    return null;
  }
}
