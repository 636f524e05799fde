package dev.pinfold.node;

import dev.pinfold.base.Disk;
import dev.pinfold.base.Problem;
import dev.pinfold.gateway.Gateway;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.documents.DocumentStore;
import dev.pinfold.node.documents.DocumentsListener;
import dev.pinfold.node.documents.PinReader;
import dev.pinfold.node.gateway.GatewayStartup;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.lifecycle.Readiness;
import dev.pinfold.node.listen.Listener;
import dev.pinfold.node.listen.SocketListener;
import dev.pinfold.node.network.NodeNetwork;
import dev.pinfold.node.role.Leader;
import dev.pinfold.node.role.ServerProcess;
import dev.pinfold.node.store.Backends;
import dev.pinfold.pins.access.EgressRecorder;
import dev.pinfold.pins.access.ServicesReader;
import dev.pinfold.pins.egress.EgressBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// A server that is the leader of its own store for the life of the process.
record Standalone(
    Leader leader,
    List<Listener> listeners,
    @Nullable DocumentsListener documents,
    Gateway.@Nullable Fleet fleet)
    implements Deployment {

  /// Starts the leader, the HTTP listeners and the MongoDB listener.
  /// @param listen creates the listeners, not yet started
  static Standalone start(
      ServerProcess process, Function<Leader, List<Listener>> listen, Closing closing) {
    NodeConfig config = process.config();
    if (config.store() == StoreKind.CQL) {
      createDataDirectory(config.data());
    }
    Backends backends = new Backends(config, process.metrics(), process.clock());
    AtomicReference<Gateway.@Nullable Fleet> started = new AtomicReference<>();
    NodeNetwork network = config.shards() == null ? null : new NodeNetwork(process, closing);
    Leader leader =
        Leader.start(
            process,
            Parts.of(null, network, null, null, null, started::get),
            backends,
            services -> {
              DocumentStore documents =
                  DocumentStore.open(
                      config,
                      network == null ? null : network.port(),
                      () -> Parts.bootstrap(config, PinReader.of(services)),
                      DocumentStore.expiryClock(services.confirmedClock()::now),
                      closing);
              if (network != null) {
                network.start();
              }
              return documents;
            },
            config.data()::resolve,
            closing);
    Gateway.Fleet fleet =
        GatewayStartup.startFleet(
            process, leader.services(), leader.services().recovery()::check, closing);
    started.set(fleet);
    List<Listener> listeners = listen.apply(leader);
    Listener.startAll(listeners, closing);
    leader.announce("node is ready", closing);
    if (!config.mongodb().enabled()) {
      return new Standalone(leader, listeners, null, fleet);
    }
    DocumentsListener documents =
        new DocumentsListener(
            config,
            Objects.requireNonNull(leader.documents()),
            PinReader.of(leader.services()),
            process.clock());
    closing.add("MongoDB listener", documents::close);
    leader.readiness().check("documents", documents::failure);
    return new Standalone(leader, listeners, documents, fleet);
  }

  /// Creates a listener for each of the leader's APIs.
  static List<Listener> sockets(Leader leader) {
    return SocketListener.all(
        leader.store().config(),
        endpoint -> Objects.requireNonNull(leader.apis().byName().get(endpoint.api())));
  }

  @Override
  public void recordEgress(EgressBatch batch) {
    new EgressRecorder(leader.services()).accept(batch);
  }

  @Override
  public ServicesReader reader() {
    return ServicesReader.of(leader.services());
  }

  @Override
  public void purgeGateway() {
    leader.store().purgeGateway().run();
  }

  @Override
  public Readiness readiness() {
    return leader.readiness();
  }

  @Override
  public void take(NodeConfig changed) {
    leader.take(changed);
  }

  @Override
  public @Nullable Problem failure() {
    return leader.store().failure();
  }

  /// The embedded store creates the directory itself. A server on CQL needs it only for uploads and
  /// other working files, so it also starts without one.
  private static void createDataDirectory(Path data) {
    try {
      Disk.makeDirectoryWithParents(data);
    } catch (IOException e) {
      LoggerFactory.getLogger(Standalone.class)
          .warn(
              "cannot create the data directory {}, so uploads will fail: {}", data, e.toString());
    }
  }
}
