package dev.pinfold.http.admin.peers;

import static dev.pinfold.http.Access.ADMINISTER;
import static dev.pinfold.http.Access.READ;
import static dev.pinfold.http.ForwardingPolicy.RETRY;
import static dev.pinfold.http.limit.BodyLimit.kib;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.pins.hosts.HolderStatus;
import dev.pinfold.pins.hosts.PeerGateways;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Services;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Serves the routes that show and approve the addresses of the daemons' gateways.
///
/// @param statuses supplies the current state of each peer; null if this server has no gateway
public record PeerGatewaysResource(
    @Nullable Supplier<List<HolderStatus>> statuses, Services services, Audit audit) {

  public static final Routes<PeerGatewaysResource> ROUTES =
      new Routes<PeerGatewaysResource>()
          .add("GET /v1/peer-gateways", READ, RETRY, api -> api::list)
          .add("PUT /v1/peers/{peer}/gateway", ADMINISTER, RETRY, kib(4), api -> api::set);

  private static final Pattern ORIGIN = Pattern.compile("(https?://[^/?#@]+)/?");

  void list(Exchange exchange) {
    Parameters.of(exchange);
    List<HolderStatus> all = statuses == null ? List.of() : statuses.get();
    exchange.json(
        Json.document(
            json -> {
              json.beginObject().bool("enabled", statuses != null).beginArray("peers");
              all.forEach(status -> print(status, json));
              json.endArray().endObject();
            }));
  }

  private void print(HolderStatus status, JsonWriter json) {
    Peer peer = services.peers().find(status.peer());
    json.beginObject()
        .text("id", status.peer())
        .text("name", peer == null ? "" : peer.name())
        .text("state", status.state().word())
        .text("url", status.url())
        .bool("approved", status.approved())
        .bool("no_fetch", status.noFetch())
        .text("reason", status.reason())
        .endObject();
  }

  void set(Exchange exchange) {
    Parameters.of(exchange);
    String peer = PeersResource.known(exchange, services.peers());
    Members body = Members.body(exchange).only("url", "disabled");
    boolean disabled = body.bool("disabled", false);
    URI url = body.has("url") ? origin(body.required("url", PeerGateways.ADDRESS_CHARS_MAX)) : null;
    if (disabled && url != null) {
      throw Members.invalid("$.disabled", true, "false, if url is set");
    }
    new PeerGateways(services.registry()).set(peer, Objects.toString(url, ""), disabled);
    audit.note(
        exchange,
        AuditEvent.Kind.CLUSTER_CHANGED,
        null,
        "gateway of peer "
            + peer
            + ": "
            + Objects.toString(url, disabled ? "disabled" : "automatic"));
    exchange.empty(204);
  }

  private static URI origin(String text) {
    Matcher origin = ORIGIN.matcher(text);
    try {
      URI url = origin.matches() ? new URI(origin.group(1)).parseServerAuthority() : null;
      if (url == null || url.getPort() == 0 || url.getPort() > 0xFFFF) {
        throw invalidUrl(text);
      }
      return url;
    } catch (URISyntaxException _) {
      throw invalidUrl(text);
    }
  }

  private static RuntimeException invalidUrl(String text) {
    return Members.invalid(
        "$.url",
        text.contains("@") ? "credentials" : text,
        "an http or https URL without a path, such as http://10.0.0.7:8080");
  }
}
