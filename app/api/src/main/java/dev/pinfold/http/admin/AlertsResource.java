package dev.pinfold.http.admin;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.clock.ConfirmedClock;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.health.PinHealth;
import dev.pinfold.pins.hosts.PoolReport;
import dev.pinfold.pins.move.MoveStatus;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.reconcile.ModeChanges;
import dev.pinfold.pins.reconcile.Obstacle;
import dev.pinfold.pins.reconcile.Reconciler;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.space.PoolAlerts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/// Serves `GET /v1/alerts`, which lists the firing alerts of all server components.
record AlertsResource(
    Services services,
    Supplier<List<String>> readiness,
    Mover mover,
    Supplier<List<Alert>> ofParts) {

  private static final int TOLD_MAX = 50;

  /// Every move has a surplus replica for a while.
  private static final Duration MISPLACED_GRACE = Duration.ofHours(1);

  /// Appends the firing alerts. Those that need no read from the store come first.
  void addTo(List<Alert> alerts) {
    readiness.get().forEach(reason -> alerts.add(new Alert("server", "not_ready", "", reason)));
    ConfirmedClock.Status clock = services.confirmedClock().status();
    if (!clock.confirmed()) {
      alerts.add(new Alert("server", "clock_unconfirmed", "", clock.message()));
    }
    ofHealth(alerts);
    alerts.addAll(ofParts.get());
    ofMove(alerts);
    ofReconciler(alerts);
    ofPeers(alerts);
    services
        .classAlerts()
        .list()
        .forEach(
            each -> alerts.add(new Alert("peers", each.name(), each.subject(), each.message())));
    services
        .work()
        .space()
        .alerts()
        .forEach(each -> alerts.add(new Alert("peers", each.name(), each.peer(), each.message())));
    services
        .work()
        .sizeDisputes()
        .suspects()
        .forEach((peer, cids) -> alerts.add(disputed(peer, cids)));
  }

  void list(Exchange exchange) {
    Parameters.of(exchange);
    List<Alert> alerts = new ArrayList<>();
    addTo(alerts);
    exchange.json(
        Json.document(json -> {
          json.beginObject().number("count", alerts.size()).beginArray("alerts");
          for (Alert alert : alerts.subList(0, Math.min(TOLD_MAX, alerts.size()))) {
            json.beginObject()
                .text("source", alert.source())
                .text("name", alert.name())
                .text("subject", alert.subject())
                .text("message", alert.message())
                .endObject();
          }
          json.endArray().endObject();
        }));
  }

  private static Alert disputed(String peer, List<Cid> cids) {
    String more = cids.size() > 1 ? " and " + (cids.size() - 1) + " more" : "";
    return new Alert(
        "peers",
        "size_disputed",
        peer,
        "its reported size is disputed for " + cids.getFirst() + more);
  }

  private void ofHealth(List<Alert> alerts) {
    HealthMonitor.Counts counts = services.health().counts();
    List<PinHealth> watched =
        new ArrayList<>(List.of(PinHealth.UNAVAILABLE, PinHealth.UNDER_REPLICATED));
    Instant since = counts.misplacedSince();
    if (since != null && !since.plus(MISPLACED_GRACE).isAfter(services.clock().instant())) {
      watched.add(PinHealth.MISPLACED);
    }
    for (PinHealth health : watched) {
      if (counts.of(health) > 0) {
        String message =
            "%s pins: %d; list them with \"pinfold pin ls --health %1$s\""
                .formatted(health.word().replace('_', '-'), counts.of(health));
        alerts.add(new Alert("health", "pins_" + health.word(), "", message));
      }
    }
    if (counts.failure() != null) {
      alerts.add(
          new Alert(
              "health",
              "pin_health_unknown",
              "",
              "cannot count pins by health: " + counts.failure()));
    }
  }

  private void ofReconciler(List<Alert> alerts) {
    Reconciler reconciler = services.reconciler();
    int down = reconciler.status().suspended().size();
    if (down > 0) {
      alerts.add(
          new Alert(
              "peers",
              "repair_suspended",
              "",
              down
                  + " peers are down; if they will not return, run \"pinfold peer repair --resume\""));
    }
    for (Peer peer : services.peers().all()) {
      ModeChanges.Drain drain = reconciler.modes().drain(peer.id());
      if (drain != null && drain.state() == ModeChanges.DrainState.BLOCKED) {
        alerts.add(
            new Alert(
                "peers",
                "drain_blocked",
                peer.id(),
                Collections.max(drain.obstacles(), Comparator.comparingLong(Obstacle::pins))
                    .reason()
                    .message()));
      }
    }
  }

  private void ofMove(List<Alert> alerts) {
    MoveStatus move = mover.status();
    Problem failure = move == null ? null : move.failure();
    if (failure != null) {
      alerts.add(new Alert("move", failure.code(), "", failure.message()));
    }
  }

  private void ofPeers(List<Alert> alerts) {
    List<Peer> all = services.peers().all();
    if (all.isEmpty()) {
      alerts.add(new Alert("peers", "no_peers", "", ""));
    }
    for (String peer : services.peers().sessions().duplicated()) {
      alerts.add(
          new Alert(
              "peers",
              ErrorCodes.PEER_DUPLICATE,
              peer,
              "a second agent uses this peer ID, as after the cloning of a host; stop one of them. The log of the rejected one has the error peer_duplicate"));
    }
    for (Peer peer : all) {
      PoolReport pool = services.peers().space(peer.id()).pool();
      if (pool != null && services.peers().isAlive(peer)) {
        PoolAlerts.of(pool)
            .forEach((name, message) -> alerts.add(new Alert("peers", name, peer.id(), message)));
      }
      if (!peer.error().isEmpty()) {
        alerts.add(new Alert("peers", "daemon_down", peer.id(), peer.error()));
      } else if (!services.peers().isAlive(peer)) {
        alerts.add(
            new Alert(
                "peers",
                "peer_silent",
                peer.id(),
                "the agent sends no heartbeats; check its process and its connection to the server"));
      } else if (services.peers().mesh().isIsolated(peer)) {
        alerts.add(
            new Alert(
                "peers",
                "daemon_isolated",
                peer.id(),
                "the daemon has no peers on the public IPFS network; check its firewall and its bootstrap peers"));
      }
    }
  }
}
