package dev.pinfold.http.admin.peers;

import dev.pinfold.base.DurationText;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.hosts.PeerMode;
import dev.pinfold.pins.reconcile.ModeChanges;
import dev.pinfold.pins.reconcile.Obstacle;
import dev.pinfold.pins.reconcile.OutageImpact;
import dev.pinfold.pins.reconcile.Reconciler;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.Services;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Serves the routes for peer modes and tags, the impact of an outage, and the state of repairs.
public record RepairResource(Services services, Audit audit) {

  private static final int PEERS_MAX = 1_000;
  private static final Duration MAINTENANCE_MAX = Duration.ofDays(365);

  private Reconciler reconciler() {
    return services.reconciler();
  }

  public void mode(Exchange exchange) {
    Parameters.of(exchange);
    String id = PeersResource.id(exchange);
    // Another server may just have changed the mode.
    services.peers().refresh();
    PeersResource.known(exchange, services.peers());
    exchange.json(
        Json.document(json -> {
          json.beginObject().text("peer", id);
          printMode(id, services.peers(), reconciler().modes(), json);
          json.endObject();
        }));
  }

  public void setMode(Exchange exchange) {
    Parameters.of(exchange);
    String id = PeersResource.known(exchange, services.peers());
    Members body = Members.body(exchange).only("mode", "duration");
    String word = body.required("mode", 32);
    PeerMode mode =
        Arrays.stream(PeerMode.values())
            .filter(each -> each.word().equals(word))
            .findFirst()
            .orElseThrow(
                () -> Members.invalid("mode", word, "active, cordoned, draining or maintenance"));
    String details = "peer " + id + ": " + word;
    if (mode == PeerMode.MAINTENANCE) {
      String text = body.required("duration", 32);
      Duration duration = DurationText.parse(text);
      if (duration == null || duration.toSeconds() < 1 || duration.compareTo(MAINTENANCE_MAX) > 0) {
        throw Members.invalid("duration", text, "a duration from 1s to 365d, such as 2h");
      }
      reconciler().modes().maintain(id, services.clock().instant().plus(duration));
      details += " for " + text;
    } else {
      body.only("mode");
      reconciler().modes().set(id, mode);
    }
    audit.note(exchange, AuditEvent.Kind.CLUSTER_CHANGED, null, details);
    mode(exchange);
  }

  public void setTags(Exchange exchange) {
    Parameters.of(exchange);
    String id = PeersResource.known(exchange, services.peers());
    Members body = Members.body(exchange).only("tags");
    body.object().required("tags");
    Map<String, String> tags = new TreeMap<>(PeersResource.tags(body));
    services.work().setTags(id, tags);
    audit.note(exchange, AuditEvent.Kind.CLUSTER_CHANGED, null, "peer " + id + ": tags " + tags);
    exchange.json(
        Json.document(json -> json.beginObject().text("peer", id).texts("tags", tags).endObject()));
  }

  /// Writes the fields for a peer's mode and drain.
  static void printMode(String id, Peers peers, ModeChanges modes, JsonWriter json) {
    json.text("mode", peers.mode(id).word());
    Instant deadline = modes.deadline(id);
    if (deadline != null) {
      json.text("maintenance_until", Rfc3339.format(deadline));
    }
    ModeChanges.Drain drain = modes.drain(id);
    if (drain != null) {
      json.beginObject("drain")
          .text("state", drain.state().word())
          .bool("safe_to_remove", drain.state() == ModeChanges.DrainState.SAFE)
          .text("started", Rfc3339.format(drain.started()))
          .number("replicas_total", drain.total())
          .number("replicas_left", drain.left());
      print(drain.obstacles(), json);
      json.endObject();
    }
  }

  private static void print(List<Obstacle> obstacles, JsonWriter json) {
    json.beginArray("obstacles");
    for (Obstacle obstacle : obstacles) {
      json.beginObject()
          .text("reason", obstacle.reason().word())
          .text("message", obstacle.reason().message())
          .number("pins", obstacle.pins())
          .text("example", obstacle.example())
          .text("example_cid", obstacle.example().split(" ", 2)[0])
          .endObject();
    }
    json.endArray();
  }

  public void impact(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "peers", "after");
    List<String> ids = parameters.list("peers", PEERS_MAX).stream().distinct().toList();
    if (ids.isEmpty()) {
      throw Parameters.invalid("peers", "", "one or more peer IDs");
    }
    for (String id : ids) {
      if (services.peers().find(id) == null) {
        throw PeersResource.notFound(id);
      }
    }
    String after = parameters.text("after");
    if (after != null && !ids.contains(after.split("/", 2)[0])) {
      throw Parameters.invalid("after", after, "the field next of a response for the same peers");
    }
    OutageImpact impact =
        OutageImpact.of(
            services.store(),
            ids,
            services.peers().confirmations().counted(),
            services.peers().topology(),
            after);
    Set<Cid> unavailable = new LinkedHashSet<>(impact.unavailable());
    if (after == null) {
      unavailable.addAll(services.reconciler().modes().unreplicatedUploads(ids));
    }
    exchange.json(
        Json.document(json -> {
          json.beginObject()
              .number("unavailable", unavailable.size())
              .number("under_replicated", impact.underReplicated())
              .texts("cids", unavailable.stream().map(Cid::toString).toList());
          if (impact.next() != null) {
            json.text("next", impact.next());
          }
          json.endObject();
        }));
  }

  public void status(Exchange exchange) {
    Parameters.of(exchange);
    Reconciler.Status status = reconciler().status();
    exchange.json(
        Json.document(json -> {
          json.beginObject()
              .bool("suspended", !status.suspended().isEmpty())
              .texts("peers_down", status.suspended())
              .texts(
                  "peers_unavailable",
                  services.peers().outages().reasons().keySet().stream().sorted().toList())
              .number("sweeps", status.sweeps())
              .number("transfers", status.transfers())
              .number("transfer_bytes", status.transferBytes());
          print(status.obstacles(), json);
          json.beginObject("limits")
              .number("transfers", status.limits().transfers())
              .number("bytes", status.limits().bytes())
              .number("suspend_percent", status.limits().suspendPercent())
              .endObject()
              .endObject();
        }));
  }

  public void resume(Exchange exchange) {
    Parameters.of(exchange);
    int peers = reconciler().modes().resumeRepairs();
    if (peers > 0) {
      audit.note(
          exchange,
          AuditEvent.Kind.CLUSTER_CHANGED,
          null,
          "reallocation resumed with " + peers + " peers down");
    }
    status(exchange);
  }
}
