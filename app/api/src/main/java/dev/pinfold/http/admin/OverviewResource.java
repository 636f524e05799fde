package dev.pinfold.http.admin;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.owners.OwnersResource;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.PinJson;
import dev.pinfold.http.json.Json;
import dev.pinfold.model.PinStatus;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.service.History;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Services;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Serves the current and historical totals, all from maintained counters.
record OverviewResource(Services services) {

  void counts(Exchange exchange) {
    Parameters.of(exchange);
    Map<PinStatus, Long> requests = services.search().totals();
    List<Peer> peers = services.peers().all();
    List<Peer> alive = peers.stream().filter(services.peers()::isAlive).toList();
    HealthMonitor.Counts health = services.health().counts();
    exchange.json(
        Json.document(json -> {
          json.beginObject()
              .number("pins", services.store().pinCount())
              .number("bytes", services.store().usage().totalBytes());
          if (requests != null) {
            OwnersResource.counts(requests, json.name("requests"));
          }
          PinJson.counts(services.store().placementCounts(null), json);
          if (services.health().isEnabled()) {
            json.beginObject("health").bool("current", health.current());
            health.pins().forEach((kind, count) -> json.number(kind.word(), count));
            json.endObject();
          }
          json.name("pinned_per_second")
              .fraction(services.history().pinnedPerSecond())
              .number("peers", peers.size())
              .number("peers_alive", alive.size())
              .number("peers_online", alive.stream().filter(peer -> peer.error().isEmpty()).count())
              .endObject();
        }));
  }

  void history(Exchange exchange) {
    String word = Parameters.of(exchange, "span").required("span");
    History.Span span =
        switch (word) {
          case "hour" -> History.Span.HOUR;
          case "day" -> History.Span.DAY;
          default -> throw Parameters.invalid("span", word, "hour or day");
        };
    List<History.Sample> samples = services.history().of(span);
    exchange.json(
        Json.document(json -> {
          BiConsumer<String, Function<History.Sample, Long>> column =
              (name, figure) -> json.name(name).value(samples.stream().map(figure).toList());
          json.beginObject();
          column.accept("at_ms", sample -> sample.at().toEpochMilli());
          column.accept("pins", History.Sample::pins);
          column.accept("waiting", History.Sample::waiting);
          column.accept("failed", History.Sample::failed);
          column.accept("pinned", History.Sample::pinned);
          json.endObject();
        }));
  }
}
