package dev.pinfold.node;

import dev.pinfold.base.Problem;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.Replica;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.gateway.Gateway;
import dev.pinfold.http.Access;
import dev.pinfold.http.Api;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.ForwardingPolicy;
import dev.pinfold.http.Handler;
import dev.pinfold.http.Route;
import dev.pinfold.http.Router;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.LocalResource;
import dev.pinfold.http.admin.parts.ClusterResource;
import dev.pinfold.http.admin.parts.NetworkResource;
import dev.pinfold.http.transport.Transport;
import dev.pinfold.http.uploads.PartDirectory;
import dev.pinfold.node.backup.MembershipBackup;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.ReplicatedConfig;
import dev.pinfold.node.config.ShardsConfig;
import dev.pinfold.node.config.SharedSettings;
import dev.pinfold.node.documents.DocumentStore;
import dev.pinfold.node.documents.DocumentsListener;
import dev.pinfold.node.feeds.SearchIndex;
import dev.pinfold.node.gateway.GatewayStartup;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.lifecycle.Readiness;
import dev.pinfold.node.listen.Apis;
import dev.pinfold.node.listen.Listener;
import dev.pinfold.node.listen.SocketListener;
import dev.pinfold.node.member.MemberAlerts;
import dev.pinfold.node.member.MemberMetrics;
import dev.pinfold.node.member.MemberPort;
import dev.pinfold.node.member.ReplicaReader;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.node.network.NodeNetwork;
import dev.pinfold.node.part.StandbyChecks;
import dev.pinfold.node.relay.Relay;
import dev.pinfold.node.role.Follower;
import dev.pinfold.node.role.Leader;
import dev.pinfold.node.role.RoleApis;
import dev.pinfold.node.role.ServerProcess;
import dev.pinfold.node.shards.ShardMetrics;
import dev.pinfold.node.store.Backends;
import dev.pinfold.node.store.UnfinishedRestore;
import dev.pinfold.node.uploads.UploadsPart;
import dev.pinfold.node.volume.LocalVolume;
import dev.pinfold.node.webhooks.KeyFile;
import dev.pinfold.pins.access.ServicesReader;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.egress.EgressBatch;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.state.StateImport;
import dev.pinfold.replication.ClusterStatus;
import dev.pinfold.replication.Leadership;
import dev.pinfold.replication.Member;
import dev.pinfold.replication.MemberOptions;
import dev.pinfold.replication.Readership;
import dev.pinfold.replication.Report;
import dev.pinfold.replication.Tenant;
import dev.pinfold.replication.Tenure;
import dev.pinfold.replication.link.ClusterPort;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.LinkRouter;
import dev.pinfold.shards.ShardNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A cluster member. Its listeners stay open for the life of the process and relay requests to the
/// roles: a [Follower] while it belongs to the Raft group, and a [Leader] for each term that it
/// leads. If it serves documents, it is also a shard node for the life of the process. Thread-safe.
final class ClusterMember implements Deployment, Tenant {

  private static final Routes<Handler> LIVE =
      new Routes<Handler>()
          .add("GET /health/live", Access.OPEN, ForwardingPolicy.RETRY, handler -> handler);

  private static final Routes<Handler> CLUSTER =
      new Routes<Handler>()
          .add("GET /health/cluster", Access.OPEN, ForwardingPolicy.RETRY, handler -> handler);

  private record Running<R>(Tenure tenure, R role) {}

  private final ServerProcess process;
  private final NodeConfig config;
  private final Readiness readiness = new Readiness();
  private final StandbyChecks checks;
  private final SearchIndex index;
  private final @Nullable LocalVolume volume;
  private final NodeNetwork network;
  private final Member member;
  private final MemberAlerts alerts;
  private final ReplicaReader replica = new ReplicaReader();
  private final @Nullable DocumentStore documents;
  private final MemberPort membership;
  private final Relay relay;
  private final Apis fronts;
  private final List<Listener> listeners;
  private volatile NodeConfig admitted;
  private volatile boolean stopping;

  /// The result of the last readiness probe that included the shards.
  private volatile boolean shardsReady;

  private volatile @Nullable DocumentsListener documentsListener;
  private volatile @Nullable Running<Leader> leading;
  private volatile @Nullable Running<Follower> reading;
  private volatile Gateway.@Nullable Fleet fleet;

  private ClusterMember(
      ServerProcess process,
      ReplicatedConfig replicated,
      @Nullable LocalVolume volume,
      Closing closing) {
    this.process = process;
    this.config = process.config();
    this.admitted = config;
    this.volume = volume;
    this.checks = new StandbyChecks(config, Parts.ALL);
    this.index = new SearchIndex(config);
    this.network = new NodeNetwork(process, closing);
    ClusterPort port = network.port();
    // The shard node stops after the roles, whose backup and feeds read the documents.
    Closing last = new Closing();
    closing.add("shard node", last::run);
    MemberOptions settings =
        replicated.options(config, MembershipBackup.members(config, replicated));
    this.member = new Member(settings, this, LinkRouter.DEFAULT, port);
    closing.add("member", member::close);
    port.nodes().add(() -> member.status().self().charter().members());
    this.alerts =
        new MemberAlerts(
            member,
            process.certificates(),
            process.tasks(),
            SharedSettings.of(config, config, Server.TAKEN),
            () -> shardsReady,
            () -> KeyFile.digestOf(config.webhooks().activeKeyFile()));
    closing.add("member alerts", alerts::close);
    closing.add("bootstrap", () -> stopping = true);
    ShardsConfig shards = config.shards();
    this.documents =
        shards == null
            ? null
            : DocumentStore.ofShards(
                config,
                shards,
                options ->
                    ShardNode.start(
                        options,
                        this::shardSeeds,
                        port,
                        () -> Parts.bootstrap(config, replica),
                        DocumentStore.expiryClock(
                            () -> replica.peek(services -> services.confirmedClock().now()))),
                last);
    this.membership =
        new MemberPort(member, alerts, replicated, documents == null ? null : documents.node());
    this.relay = new Relay(replicated.name(), member, new PartDirectory(config.data()));
    this.fronts =
        new Apis(
            config,
            new Apis.Callers(
                _ -> null,
                hash -> replica.peek(services -> services.owners().tokens().holding(hash)),
                secret -> replica.peek(services -> services.sessions().token(secret)),
                _ -> {}),
            process.budgets(),
            process.observer(),
            process.clock());
    this.listeners = SocketListener.all(config, this::front);
  }

  /// Starts the listeners and then joins the cluster, which starts the roles through [#begin].
  static ClusterMember start(ServerProcess process, Closing closing) {
    LocalVolume volume = LocalVolume.mount(process.config(), closing);
    verifyFitToFound(process.config());
    ClusterMember node =
        new ClusterMember(
            process, Objects.requireNonNull(process.config().replicated()), volume, closing);
    closing.add(
        "member metrics",
        process.metrics().offer(new MemberMetrics(node.member::status, node.alerts)));
    node.readiness.check("member", () -> node.member.status().unready());
    node.readiness.checkShards(node::shardsCatchingUp);
    Listener.startAll(node.listeners, closing);
    node.network.start();
    node.member.start();
    node.alerts.start();
    MembershipBackup.start(
        process.config(), node.member::status, node::isOriginal, process.clock(), closing);
    node.serveDocuments(closing);
    closing.add("part checks", node.checks::close);
    node.checks.start();
    UploadsPart.sweepFiles(
        new PartDirectory(process.config().data()), node.replica, process.clock(), closing);
    if (volume != null) {
      closing.add(
          "volume metrics", process.metrics().offer(volume.start(process.clock(), closing)));
    }
    closing.add("lead", node::retire);
    return node;
  }

  /// Returns the addresses of the members. The list is empty until this member has joined, so a
  /// server that the cluster has not admitted neither joins nor bootstraps shards.
  private List<String> shardSeeds() {
    ClusterStatus status = member.status();
    return status.unready() == null
        ? status.members().stream().map(ClusterStatus.Seen::address).toList()
        : List.of();
  }

  /// Returns why a rolling restart must wait for the shard replicas, or null. If all members
  /// restart while a shard is broken, the leader is exempt, so that the pin APIs stay reachable.
  private @Nullable String shardsCatchingUp() {
    String reason =
        documents == null ? null : Objects.requireNonNull(documents.node()).catchingUp();
    shardsReady = reason == null;
    return member.status().self().state() == Report.State.LEADER && !alerts.othersHaveShards()
        ? null
        : reason;
  }

  /// Returns whether the store is open, and no test copy.
  private boolean isOriginal() {
    return Boolean.FALSE.equals(replica.peek(services -> services.work().restoreMark().isCopy()));
  }

  private void serveDocuments(Closing closing) {
    if (documents != null) {
      ShardNode node = Objects.requireNonNull(documents.node());
      closing.add("shard metrics", process.metrics().offer(new ShardMetrics(node::status)));
      DocumentsListener listener =
          new DocumentsListener(config, documents, replica, process.clock());
      closing.add("MongoDB listener", listener::close);
      documentsListener = listener;
    }
  }

  /// Before a database becomes a replica, rejects it if a standalone server would not serve it.
  private static void verifyFitToFound(NodeConfig config) {
    Backends.requireNoBulkLoad(config);
    if (!UnfinishedRestore.isRepeated(config)) {
      UnfinishedRestore.requireNone(config);
    }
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
    Running<Leader> last = leading;
    if (last != null) {
      last.role().services().work().end();
    }
  }

  private Api front(Endpoint endpoint) {
    Router own;
    if (endpoint.equals(config.admin().endpoint())) {
      own =
          LocalResource.ROUTES
              .bind(process.front(readiness))
              .and(ClusterResource.LOCAL.bind(() -> membership))
              .and(NetworkResource.ROUTES.bind(new NetworkResource(network.check())));
    } else if (endpoint.equals(config.ipfsProxy())) {
      own = Router.EMPTY;
    } else {
      own = LIVE.bind(exchange -> exchange.empty(204));
    }
    if (!endpoint.equals(config.ipfsProxy())) {
      own = own.and(CLUSTER.bind(this::identify));
    }
    List<Route> relayed = RoleApis.served(endpoint.api(), Parts.ALL);
    Function<Transport, ForwardingPolicy> policies = Router.policies(relayed);
    return fronts.front(
        endpoint, own, relayed, (api, client) -> relay.relay(api, client, policies.apply(client)));
  }

  /// Responds with the first part of the cluster id, which lets a client compare its servers.
  private void identify(Exchange exchange) {
    String id = member.status().self().cluster().replaceFirst("-.*", "");
    exchange.answer(200, "text/plain", id.getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public synchronized Runnable begin(Tenure tenure) {
    return Closing.orClosed(closing -> begin(tenure, closing));
  }

  private Runnable begin(Tenure tenure, Closing closing) {
    Backends backends = new Backends(config, process.metrics(), process.clock(), tenure.database());
    switch (tenure) {
      case Leadership leadership -> {
        Function<String, Path> scratch =
            name -> tenure.scratch().resolve(name + "-" + UUID.randomUUID());
        Leader leader =
            Leader.start(
                process,
                Parts.of(membership, network, index, volume, relay.parts(), this::fleet),
                backends,
                _ -> documents,
                scratch,
                closing);
        leader.announce("this member is now the leader", closing);
        DocumentPinStore.expectRelayed(tenure.database());
        leader.take(admitted);
        leading = new Running<>(tenure, leader);
        relay.gateway().lead(leadership, leader.services());
        relay.lead(new Relay.Desk<>(leadership, leader.apis().byName()));
      }
      case Readership readership -> {
        Follower follower = Follower.start(process, backends, closing);
        index.maintain(follower.store(), closing);
        follower.apis().policies().admit(admitted);
        reading = new Running<>(tenure, follower);
        fleet =
            GatewayStartup.startFleet(process, follower.services(), relay.gateway()::send, closing);
        // The denylist may have changed while this member had no store.
        purgeGateway();
        replica.begin(readership, follower.services());
        relay.read(new Relay.Desk<>(readership, follower.apis().byName()));
      }
    }
    return closing::run;
  }

  @Override
  public void verifyNewCluster() {
    Parts.ALL.forEach(part -> part.verifyNewCluster(config, () -> stopping));
  }

  @Override
  public int acceptedFormat() {
    return Engine.FORMAT_MAX;
  }

  @Override
  public String warning() {
    return Stream.concat(
            Stream.of(checks.warning()), volume == null ? Stream.empty() : volume.warnings())
        .filter(warning -> !warning.isEmpty())
        .collect(Collectors.joining("; "));
  }

  @Override
  public String metadata() {
    return alerts.metadata();
  }

  @Override
  public void answer(Link link) {
    relay.answer(link);
  }

  @Override
  public synchronized void take(NodeConfig changed) {
    fronts.admit(changed);
    admitted = changed;
    alerts.reload(SharedSettings.of(config, changed, Server.TAKEN));
    Running<Follower> reader = reading;
    if (reader != null) {
      reader.role().apis().policies().admit(changed);
    }
    Running<Leader> leader = leading;
    if (leader != null && leader.tenure().enter()) {
      try {
        leader.role().take(changed);
      } finally {
        leader.tenure().leave();
      }
    }
  }

  @Override
  public Leader leader() {
    Leadership _ = member.leadership();
    return Objects.requireNonNull(leading).role();
  }

  @Override
  public void recordEgress(EgressBatch batch) {
    relay.gateway().send(batch);
  }

  @Override
  public ServicesReader reader() {
    return replica::read;
  }

  @Override
  public void purgeGateway() {
    Running<Follower> current = reading;
    if (current != null) {
      current.role().store().purgeGateway().run();
    }
  }

  @Override
  public Gateway.@Nullable Fleet fleet() {
    return fleet;
  }

  @Override
  public Readiness readiness() {
    return readiness;
  }

  @Override
  public List<Listener> listeners() {
    return listeners;
  }

  @Override
  public @Nullable DocumentsListener documents() {
    return documentsListener;
  }

  /// Returns null, because a member recovers without a restart.
  @Override
  public @Nullable Problem failure() {
    return null;
  }
}
