package dev.pinfold.http.admin.parts;

import static dev.pinfold.http.Access.ADMINISTER;
import static dev.pinfold.http.Access.READ;
import static dev.pinfold.http.ForwardingPolicy.ONCE;
import static dev.pinfold.http.ForwardingPolicy.RETRY;
import static dev.pinfold.http.limit.BodyLimit.NONE;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.pins.service.AuditEvent;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Serves the routes that show and rebalance shards.
/// @param shards null unless this is a shard node
public record ShardsResource(@Nullable Shards shards, Audit audit) {

  public static final Routes<ShardsResource> ROUTES =
      new Routes<ShardsResource>()
          .add("GET /v1/shards", READ, RETRY, api -> api::status)
          .add("GET /v1/shards/plan", READ, RETRY, api -> api::plan)
          .add("POST /v1/shards/plan", ADMINISTER, ONCE, NONE, api -> api::apply)
          .add("POST /v1/shards/{shard}/split", ADMINISTER, ONCE, NONE, api -> api::split)
          .add("PUT /v1/shards/nodes/{name}/drain", ADMINISTER, ONCE, NONE, api -> api::drain)
          .add("DELETE /v1/shards/nodes/{name}/drain", ADMINISTER, ONCE, NONE, api -> api::keep)
          .and(HomesResource.ROUTES.within(api -> new HomesResource(api.shards, api.audit)));
  private static final int PAGE = 100;
  private static final int PAGE_MAX = 10_000;

  private Shards require() {
    return required(shards);
  }

  static Shards required(@Nullable Shards shards) {
    if (shards == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.NO_SHARDS,
              "this server is not a shard node: see docs/operations/sharding.md"));
    }
    return shards;
  }

  private static void answer(Exchange exchange, Consumer<JsonWriter> answer) {
    exchange.json(Json.document(answer));
  }

  void status(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "from", "limit");
    answer(
        exchange,
        require()
            .status(
                (int) parameters.number("from", 0, 0, Integer.MAX_VALUE),
                (int) parameters.number("limit", PAGE, 0, PAGE_MAX)));
  }

  void plan(Exchange exchange) {
    Parameters.of(exchange);
    answer(exchange, require().plan(false));
  }

  void apply(Exchange exchange) {
    Parameters.of(exchange);
    done(exchange, require().plan(true), "applied the shard rebalancing plan");
  }

  void split(Exchange exchange) {
    String tier = Parameters.of(exchange, "tier").text("tier");
    String shard = exchange.path("shard");
    if (!shard.matches("\\d{1,9}")) {
      throw Parameters.invalid("shard", shard, "a shard number");
    }
    if (tier != null && !List.of("hot", "warm", "cold").contains(tier)) {
      throw Parameters.invalid("tier", tier, "hot, warm or cold");
    }
    done(exchange, require().split(Integer.parseInt(shard), tier), "split shard " + shard);
  }

  void drain(Exchange exchange) {
    drain(exchange, true);
  }

  void keep(Exchange exchange) {
    drain(exchange, false);
  }

  private void drain(Exchange exchange, boolean draining) {
    Parameters.of(exchange);
    require().drain(exchange.path("name"), draining);
    done(
        exchange,
        require().status(0, 0),
        (draining ? "started" : "stopped") + " draining " + exchange.path("name"));
  }

  private void done(Exchange exchange, Consumer<JsonWriter> answer, String what) {
    audit.note(exchange, AuditEvent.Kind.CLUSTER_CHANGED, null, what);
    answer(exchange, answer);
  }
}
