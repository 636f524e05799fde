package dev.pinfold.http.admin;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.json.Json;
import java.util.List;

/// Serves the unauthenticated health and metrics routes.
final class HealthResource {

  private final Readiness readiness;
  private final Metrics metrics;

  HealthResource(Readiness readiness, Metrics metrics) {
    this.readiness = readiness;
    this.metrics = metrics;
  }

  /// Any response proves that the server is alive.
  void live(Exchange exchange) {
    exchange.json(Json.document(json -> json.beginObject().text("status", "live").endObject()));
  }

  void ready(Exchange exchange) {
    List<String> reasons = readiness.reasons();
    exchange.setHeader("Cache-Control", "no-store");
    exchange.answer(
        reasons.isEmpty() ? 200 : 503,
        "application/json",
        Json.document(
            json ->
                json.beginObject()
                    .text("status", reasons.isEmpty() ? "ready" : "not_ready")
                    .texts("reasons", reasons)
                    .endObject()));
  }

  void metrics(Exchange exchange) {
    Metrics.Scrape scrape = metrics.scrape(exchange.header("Accept"));
    exchange.answer(200, scrape.contentType(), scrape.bytes());
  }
}
