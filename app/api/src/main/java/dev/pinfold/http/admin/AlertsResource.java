package dev.pinfold.http.admin;

import dev.pinfold.base.Problem;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.json.Json;
import dev.pinfold.pins.move.MoveStatus;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Services;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves `GET /v1/alerts`, which lists the firing alerts of all server components.
record AlertsResource(
    Services services,
    Readiness readiness,
    Mover mover,
    Supplier<Feeds> feeds,
    Supplier<@Nullable Backups> backups,
    Supplier<@Nullable Membership> membership,
    Supplier<@Nullable Shards> shards,
    Supplier<@Nullable Volumes> volumes) {

  private static final int TOLD_MAX = 50;

  /// A peer is nearly full when less than 1/FULL of its space is free.
  private static final int FULL = 20;

  private record Alert(String source, String name, String subject, String message) {}

  void list(Exchange exchange) {
    Parameters.of(exchange);
    List<Alert> alerts = new ArrayList<>();
    readiness.reasons().forEach(reason -> alerts.add(new Alert("server", "not_ready", "", reason)));
    ofStore(alerts);
    for (Feed feed : feeds.get().all()) {
      feed.status()
          .alerts(feed.plan(), services.clock().millis())
          .forEach(
              (name, message) -> alerts.add(new Alert("feeds", name, feed.plan().name(), message)));
    }
    ofPeers(alerts);
    exchange.json(
        Json.document(
            json -> {
              json.beginObject().number("count", alerts.size()).beginArray("alerts");
              for (Alert alert : alerts.subList(0, Math.min(TOLD_MAX, alerts.size()))) {
                json.beginObject()
                    .text("source", alert.source)
                    .text("name", alert.name)
                    .text("subject", alert.subject)
                    .text("message", alert.message)
                    .endObject();
              }
              json.endArray().endObject();
            }));
  }

  private void ofStore(List<Alert> alerts) {
    Membership members = membership.get();
    if (members != null) {
      members
          .alerts()
          .forEach((name, message) -> alerts.add(new Alert("members", name, "", message)));
    }
    Shards spread = shards.get();
    if (spread != null) {
      spread
          .alerts()
          .forEach((name, message) -> alerts.add(new Alert("shards", name, "", message)));
    }
    Backups backup = backups.get();
    if (backup != null) {
      backup
          .status()
          .alerts()
          .forEach((name, message) -> alerts.add(new Alert("backup", name, "", message)));
    }
    if (services.work().restoreMark().holdsUnpins()) {
      alerts.add(new Alert("backup", "unpins_held", "", ""));
    }
    Volumes watched = volumes.get();
    if (watched != null) {
      watched.alerts((rule, subject) -> alerts.add(new Alert("volumes", rule, subject, "")));
    }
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
    for (Peer peer : all) {
      if (!peer.error().isEmpty()) {
        alerts.add(new Alert("peers", "daemon_down", peer.id(), peer.error()));
      } else if (!services.peers().isAlive(peer)) {
        alerts.add(new Alert("peers", "peer_silent", peer.id(), ""));
      } else if (peer.freeBytes() >= 0 && peer.freeBytes() < peer.repoBytes() / (FULL - 1)) {
        alerts.add(new Alert("peers", "peer_full", peer.id(), ""));
      }
    }
  }
}
