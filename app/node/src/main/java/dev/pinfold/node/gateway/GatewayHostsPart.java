package dev.pinfold.node.gateway;

import dev.pinfold.gateway.Gateway;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.admin.peers.PeerGatewaysResource;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.RunningServer;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.part.Part;
import dev.pinfold.pins.hosts.HolderStatus;
import dev.pinfold.pins.service.Services;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The operator's view of the daemons' gateways: their routes, alerts and `doctor` checks.
///
/// @param fleet supplies null while this server's gateway is disabled or starting
public record GatewayHostsPart(Supplier<Gateway.@Nullable Fleet> fleet) implements Part {
  private static final String SOURCE = "gateway";
  private static final String COMMAND = "pinfold peer gateway";
  private static final String GUIDE = "see docs/operations/gateway-hosts.md";
  private static final int ALERTS_MAX = 20;

  @Override
  public Routes<?> routes() {
    return PeerGatewaysResource.ROUTES;
  }

  @Override
  public Starter prepare(NodeConfig config, Closing closing) {
    return context -> {
      // The previous leader may have stopped before it sent all its purges.
      context.store().purgeGateway().run();
      Services services = context.store().services();
      boolean enabled = config.gateway().endpoint().enabled();
      return new Running(
          PeerGatewaysResource.ROUTES.bind(
              new PeerGatewaysResource(enabled ? this::statuses : null, services, context.audit())),
          this::alerts);
    };
  }

  /// Refreshes first, so that an operator sees the effect of a change.
  private List<HolderStatus> statuses() {
    Gateway.Fleet current = fleet.get();
    if (current == null) {
      return List.of();
    }
    current.holders().refresh();
    return current.holders().statuses();
  }

  private List<Alert> alerts() {
    return Stream.ofNullable(fleet.get())
        .flatMap(current -> current.holders().unusable().stream())
        .limit(ALERTS_MAX)
        .map(
            status ->
                new Alert(
                    SOURCE,
                    "peer_gateway_unusable",
                    status.peer(),
                    "the gateway cannot read from the peer "
                        + status.peer()
                        + ": "
                        + status.reason()))
        .toList();
  }

  @Override
  public List<Finding> examine(NodeConfig config, RunningServer server, Instant now) {
    if (!config.gateway().endpoint().enabled()) {
      return List.of();
    }
    List<Finding> findings =
        new ArrayList<>(
            server.alerts(
                SOURCE, COMMAND, "no alert is firing", "run `" + COMMAND + "`, and " + GUIDE));
    findings.addAll(
        server.ask("/v1/peer-gateways", SOURCE, COMMAND, answer -> judge(config, answer)));
    if (config.caches().purge() != null && config.caches().gatewayPurge() == null) {
      findings.add(
          Finding.warning(
              SOURCE,
              "http-cache.purge-url purges only the responses of the APIs",
              "if a cache is also in front of the gateway, set http-cache.gateway-purge-url"));
    }
    return findings;
  }

  private static List<Finding> judge(NodeConfig config, JsonValue answer) {
    int fetching = 0;
    int loopback = 0;
    for (JsonValue each : answer.asObject().required("peers").asElements()) {
      JsonValue.JsonObject peer = each.asObject();
      if (peer.required("state").asText().equals("ready") && !peer.required("no_fetch").asBool()) {
        fetching++;
      }
      String url = peer.required("url").asText();
      if (url.matches("https?://(localhost|127[.0-9]+|\\[[0:]+:1])(:[0-9]+)?")) {
        loopback++;
      }
    }
    List<Finding> findings = new ArrayList<>();
    if (fetching > 0) {
      findings.add(
          Finding.warning(
              SOURCE,
              "Gateway.NoFetch is off or unknown on " + fetching + " of the daemons",
              "run `pinfold doctor --ipfs 127.0.0.1` on each storage host"));
    }
    if (loopback > 0 && config.store() != StoreKind.EMBEDDED) {
      findings.add(
          Finding.warning(
              SOURCE,
              "servers on other machines cannot reach the loopback address of "
                  + loopback
                  + " of the daemons",
              GUIDE));
    }
    return findings;
  }
}
