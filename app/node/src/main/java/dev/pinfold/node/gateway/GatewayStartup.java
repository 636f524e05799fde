package dev.pinfold.node.gateway;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.gateway.Gateway;
import dev.pinfold.gateway.Takedowns;
import dev.pinfold.gateway.holders.AddressRule;
import dev.pinfold.gateway.holders.Holders;
import dev.pinfold.gateway.routing.Routing;
import dev.pinfold.http.Handled;
import dev.pinfold.http.RequestObserver;
import dev.pinfold.node.config.GatewayConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.listen.Listener;
import dev.pinfold.node.listen.SocketListener;
import dev.pinfold.node.metrics.EgressMetrics;
import dev.pinfold.node.role.ServerProcess;
import dev.pinfold.pins.access.EgressMeter;
import dev.pinfold.pins.access.GatewayAccess;
import dev.pinfold.pins.access.ServicesReader;
import dev.pinfold.pins.egress.EgressBatch;
import dev.pinfold.pins.hosts.ReadFailure;
import dev.pinfold.pins.service.Services;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.jspecify.annotations.Nullable;

/// Starts the gateway. It runs for the life of the process, on every member of a cluster.
public final class GatewayStartup {

  private GatewayStartup() {}

  /// Starts the components that need an open store. Returns null if the gateway is disabled.
  /// @param damage delivers a report of damage to the leader
  public static Gateway.@Nullable Fleet startFleet(
      ServerProcess process, Services services, Consumer<ReadFailure> damage, Closing closing) {
    NodeConfig config = process.config();
    if (!config.gateway().endpoint().enabled()) {
      return null;
    }
    Holders holders =
        Holders.start(
            services,
            new AddressRule(
                config.gateway().autoApprove(),
                AddressRule::isOwn,
                address -> isMember(config, address)),
            damage);
    closing.add("gateway holders", holders::close);
    closing.add("holder metrics", process.metrics().offer(new HolderMetrics(holders)));
    return new Gateway.Fleet(
        holders, config.gateway().routing() ? new Routing(services.peers(), holders) : null);
  }

  private static boolean isMember(NodeConfig config, InetAddress address) {
    return Stream.ofNullable(config.replicated())
        .flatMap(cluster -> cluster.members().stream())
        .anyMatch(
            member ->
                address.equals(new InetSocketAddress(member.address().host(), 0).getAddress()));
  }

  /// Starts the meter and the listener, and returns the listener.
  /// @param recorder applies a batch of counts on the leader
  public static Listener start(
      ServerProcess process,
      Supplier<Takedowns> takedowns,
      ServicesReader store,
      Supplier<Gateway.@Nullable Fleet> fleet,
      Consumer<EgressBatch> recorder,
      Closing closing) {
    Gateway.Settings settings = settings(process.config());
    EgressMeter meter = new EgressMeter(recorder, process.clock());
    closing.add("egress meter", meter.start());
    closing.add("egress metrics", process.metrics().offer(new EgressMetrics(meter)));
    GatewayAccess access =
        new GatewayAccess(store, meter, settings.open(), GatewayAccess.TTL, process.clock());
    Gateway gateway = new Gateway(settings, takedowns, access, meter, fleet);
    closing.add("gateway", gateway::close);
    closing.add("gateway metrics", process.metrics().offer(new GatewayMetrics(gateway)));
    Listener listener =
        SocketListener.gateway(
            process.config(),
            (request, response) ->
                serve(gateway, request, response, process.observer()).complete());
    Listener.startAll(List.of(listener), closing);
    return listener;
  }

  /// Responses may use half of the shared pool, so the pin APIs always keep the other half.
  private static Gateway.Settings settings(NodeConfig config) {
    GatewayConfig gateway = config.gateway();
    long pool = MemoryPool.ofProcess().capacity();
    return new Gateway.Settings(
        gateway.mode() == GatewayConfig.Mode.OPEN,
        gateway.domains(),
        Math.min(gateway.cacheBytes(), pool / 4),
        pool / 2,
        SocketListener.connections(config),
        gateway.holderTimeout(),
        config.limits().writeTimeout(),
        config.trustedProxies());
  }

  /// The logged path starts with the host name, which can select the root.
  private static Gateway.Outcome serve(
      Gateway gateway, Request request, Response response, RequestObserver observer) {
    long start = System.nanoTime();
    String path = "//" + Request.getServerName(request) + request.getHttpURI().getPath();
    String reader = Request.getRemoteAddr(request) + ":" + Request.getRemotePort(request);
    Gateway.Outcome outcome = gateway.serve(request, response);
    observer.handled(
        new Handled(
            "gateway",
            request.getMethod(),
            path.contains(Routing.PREFIX) ? "/routing/v1" : "/ipfs",
            path,
            outcome.status(),
            System.nanoTime() - start,
            outcome.bytesSent(),
            null,
            "-",
            reader));
    return outcome;
  }
}
