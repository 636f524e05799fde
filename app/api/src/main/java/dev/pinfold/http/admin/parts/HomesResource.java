package dev.pinfold.http.admin.parts;

import static dev.pinfold.http.Access.ADMINISTER;
import static dev.pinfold.http.Access.READ;
import static dev.pinfold.http.ForwardingPolicy.ONCE;
import static dev.pinfold.http.ForwardingPolicy.RETRY;
import static dev.pinfold.http.limit.BodyLimit.kib;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import dev.pinfold.pins.service.AuditEvent;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Serves the routes of homes and regional shares.
///
/// @param shards null unless this is a shard node
record HomesResource(@Nullable Shards shards, Audit audit) {
  static final Routes<HomesResource> ROUTES =
      new Routes<HomesResource>()
          .add("GET /v1/shards/regions", READ, RETRY, api -> api::status)
          .add("PUT /v1/shards/shares", ADMINISTER, ONCE, kib(16), api -> api::share)
          .add("GET /v1/shards/location", READ, RETRY, api -> api::locate)
          .add("PUT /v1/shards/homes/{name}", ADMINISTER, ONCE, kib(16), api -> api::add)
          .add("PATCH /v1/shards/homes/{name}", ADMINISTER, ONCE, kib(16), api -> api::move)
          .add("GET /v1/shards/homes/{name}/tag", READ, RETRY, api -> api::tag)
          .add(
              "POST /v1/shards/homes/{name}/moves", ADMINISTER, ONCE, kib(16), api -> api::moveTag);

  private static final int TEXT_MAX = 1_024;

  private Homes require() {
    return ShardsResource.required(shards).homes();
  }

  void status(Exchange exchange) {
    Parameters.of(exchange);
    exchange.json(Json.document(require().status()));
  }

  void add(Exchange exchange) {
    String region = field(exchange, "region");
    require().add(exchange.path("name"), region);
    changed(exchange, "added home " + exchange.path("name") + " in region " + region);
  }

  void move(Exchange exchange) {
    String region = field(exchange, "region");
    require().move(exchange.path("name"), region);
    changed(exchange, "moved home " + exchange.path("name") + " to region " + region);
  }

  void share(Exchange exchange) {
    Parameters.of(exchange);
    Members body = Members.body(exchange);
    Map<String, Integer> shares = new TreeMap<>();
    for (String region : body.object().members().keySet()) {
      shares.put(region, (int) body.number(region, 0, 0, Integer.MAX_VALUE));
    }
    require().share(shares);
    changed(exchange, "set the shares of the regions to " + shares);
  }

  void locate(Exchange exchange) {
    String id = Parameters.of(exchange, "id").required("id");
    exchange.json(Json.document(require().locate(id)));
  }

  void tag(Exchange exchange) {
    String key = Parameters.of(exchange, "key").required("key");
    String tag = require().tag(key, exchange.path("name"));
    exchange.json(Json.document(json -> json.beginObject().text("tag", tag).endObject()));
  }

  void moveTag(Exchange exchange) {
    String tag = field(exchange, "tag");
    Homes.Moved moved = require().moveTag(tag, exchange.path("name"));
    audit.note(
        exchange,
        AuditEvent.Kind.CLUSTER_CHANGED,
        null,
        "moved " + moved.documents() + " documents from " + tag + " to " + moved.tag());
    exchange.json(
        Json.document(
            json ->
                json.beginObject()
                    .text("tag", moved.tag())
                    .number("documents", moved.documents())
                    .endObject()));
  }

  private static String field(Exchange exchange, String name) {
    Parameters.of(exchange);
    return Members.body(exchange).only(name).required(name, TEXT_MAX);
  }

  private void changed(Exchange exchange, String what) {
    audit.note(exchange, AuditEvent.Kind.CLUSTER_CHANGED, null, what);
    exchange.json(Json.document(require().status()));
  }
}
