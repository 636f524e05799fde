package dev.pinfold.http.admin;

import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.carrier.FeedStatus;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Failure;
import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.service.AuditEvent;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Serves the routes that show and control change feeds.
record FeedsResource(Supplier<Feeds> feeds, Clock clock, Audit audit) {
  private static final int REFUSED = 100;
  private static final int REFUSED_MAX = 1_000;

  void list(Exchange exchange) {
    Parameters.of(exchange);
    exchange.json(
        Json.document(
            json -> {
              json.beginObject().beginArray("feeds");
              feeds.get().all().forEach(feed -> print(feed, json));
              json.endArray().endObject();
            }));
  }

  void get(Exchange exchange) {
    Parameters.of(exchange);
    exchange.json(Json.document(json -> print(find(exchange), json)));
  }

  private Feed find(Exchange exchange) {
    List<Feed> all = feeds.get().all();
    return all.stream()
        .filter(feed -> feed.plan().name().equals(exchange.path("name")))
        .findAny()
        .orElseThrow(
            () ->
                Failure.of(404, "feed_not_found", "Feed not found.")
                    .with("feeds", all.stream().map(feed -> feed.plan().name()).toList())
                    .raise());
  }

  private void print(Feed feed, JsonWriter json) {
    FeedStatus status = feed.status();
    json.beginObject()
        .text("name", feed.plan().name())
        .text("to", feed.plan().to())
        .text("state", status.state().word())
        .number("position", status.position())
        .number("lag_ms", status.lag(clock.millis()).toMillis())
        .number("rows", feed.rows())
        .number("walked", status.walked())
        .number("carried", status.carried())
        .number("refused", status.refused())
        .number("differences", status.differences())
        .texts("alerts", status.alerts(feed.plan(), clock.millis()));
    if (status.checked() > 0) {
      json.text("checked", Rfc3339.format(Instant.ofEpochMilli(status.checked())));
    }
    if (status.failure() != null) {
      json.text("failure", status.failure());
    }
    json.endObject();
  }

  void refused(Exchange exchange) {
    long limit = Parameters.of(exchange, "limit").number("limit", REFUSED, 1, REFUSED_MAX);
    Feed feed = find(exchange);
    exchange.hold(PinStreams.HELD_BYTES);
    exchange.json(
        json -> {
          json.beginObject().beginArray("refused");
          feed.refused()
              .limit(limit)
              .forEach(
                  refused -> {
                    json.beginObject().text("key", refused.key()).text("reason", refused.reason());
                    Row row = refused.row();
                    if (row != null) {
                      json.text("row", row.json());
                    }
                    json.endObject();
                  });
          json.endArray().endObject();
        });
  }

  void pause(Exchange exchange) {
    Parameters.of(exchange);
    order(exchange, "pause", Feed::pause);
  }

  void resume(Exchange exchange) {
    boolean yes = Parameters.of(exchange, "yes").flag("yes");
    order(
        exchange,
        yes ? "resume, allowing deletion of all rows" : "resume",
        feed -> feed.resume(yes));
  }

  void check(Exchange exchange) {
    Parameters.of(exchange);
    order(exchange, "check", Feed::check);
  }

  void rebuild(Exchange exchange) {
    Parameters.of(exchange);
    order(exchange, "rebuild", Feed::rebuild);
  }

  private void order(Exchange exchange, String words, Consumer<Feed> order) {
    Feed feed = find(exchange);
    order.accept(feed);
    audit.note(exchange, AuditEvent.Kind.FEED_CHANGED, null, feed.plan().name() + ": " + words);
    exchange.answer(202, "application/json", Json.document(json -> print(feed, json)));
  }
}
