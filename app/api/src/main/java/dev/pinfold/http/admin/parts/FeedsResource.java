package dev.pinfold.http.admin.parts;

import static dev.pinfold.http.Access.ADMINISTER;
import static dev.pinfold.http.Access.OWNER_READ;
import static dev.pinfold.http.Access.READ;
import static dev.pinfold.http.ForwardingPolicy.RETRY;
import static dev.pinfold.http.limit.BodyLimit.NONE;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.carrier.FeedStatus;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.Services;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/// Serves the routes that show and control change feeds, and the search that one of them indexes.
public record FeedsResource(Feeds feeds, Services services, Audit audit) {

  public static final Routes<FeedsResource> ROUTES =
      new Routes<FeedsResource>()
          .add("GET /v1/feeds", READ, RETRY, api -> api::list)
          .add("GET /v1/feeds/{name}", READ, RETRY, api -> api::get)
          .add("GET /v1/feeds/{name}/refused", READ, RETRY, api -> api::refused)
          .add("POST /v1/feeds/{name}/pause", ADMINISTER, RETRY, NONE, api -> api::pause)
          .add("POST /v1/feeds/{name}/resume", ADMINISTER, RETRY, NONE, api -> api::resume)
          .add("POST /v1/feeds/{name}/check", ADMINISTER, RETRY, NONE, api -> api::check)
          .add("POST /v1/feeds/{name}/rebuild", ADMINISTER, RETRY, NONE, api -> api::rebuild)
          .add(
              "DELETE /v1/feeds/{name}/rebuild", ADMINISTER, RETRY, NONE, api -> api::cancelRebuild)
          .add(
              "GET /v1/search",
              OWNER_READ,
              RETRY,
              api -> new SearchResource(api.services, api.feeds)::search);
  private static final int REFUSED = 100;
  private static final int REFUSED_MAX = 1_000;

  void list(Exchange exchange) {
    Parameters.of(exchange);
    exchange.json(
        Json.document(
            json -> {
              json.beginObject().beginArray("feeds");
              feeds.all().forEach(feed -> print(feed, json));
              json.endArray().endObject();
            }));
  }

  void get(Exchange exchange) {
    Parameters.of(exchange);
    exchange.json(Json.document(json -> print(find(exchange), json)));
  }

  private Feed find(Exchange exchange) {
    List<Feed> all = feeds.all();
    return all.stream()
        .filter(feed -> feed.plan().name().equals(exchange.path("name")))
        .findAny()
        .orElseThrow(
            () ->
                Failure.of(404, ErrorCodes.FEED_NOT_FOUND, "Feed not found.")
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
        .number("lag_ms", status.lag(services.clock().millis()).toMillis())
        .number("rows", feed.rows())
        .number("walked", status.walked())
        .number("carried", status.carried())
        .number("refused", status.refused())
        .number("differences", status.differences())
        .texts("alerts", status.alerts(feed.plan(), services.clock().millis()));
    if (status.checked() > 0) {
      json.text("checked", Rfc3339.format(Instant.ofEpochMilli(status.checked())));
    }
    if (feed.isRebuildCancelled()) {
      json.bool("rebuild_cancelled", true);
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

  void cancelRebuild(Exchange exchange) {
    Parameters.of(exchange);
    order(exchange, "cancel the rebuild", Feed::cancelRebuild);
  }

  private void order(Exchange exchange, String words, Consumer<Feed> order) {
    Feed feed = find(exchange);
    order.accept(feed);
    audit.note(exchange, AuditEvent.Kind.FEED_CHANGED, null, feed.plan().name() + ": " + words);
    exchange.answer(202, "application/json", Json.document(json -> print(feed, json)));
  }
}
