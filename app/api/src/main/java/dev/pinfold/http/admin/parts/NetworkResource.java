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
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Serves the routes that measure the networks of a cluster. A member serves them without a leader.
///
/// @param network null unless the server is a cluster member or a shard node
public record NetworkResource(@Nullable NetworkCheck network) {

  public static final Routes<NetworkResource> ROUTES =
      new Routes<NetworkResource>()
          .add("GET /v1/network", READ, RETRY, api -> api::nodes)
          .add("POST /v1/network/check", ADMINISTER, ONCE, NONE, api -> api::check);

  private NetworkCheck require() {
    if (network == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.NOT_REPLICATED,
              "this server is not a cluster member or a shard node: see"
                  + " docs/operations/networks.md"));
    }
    return network;
  }

  void nodes(Exchange exchange) {
    Parameters.of(exchange);
    Map<String, String> nodes = require().nodes();
    exchange.json(Json.document(json -> json.beginObject().texts("nodes", nodes).endObject()));
  }

  void check(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "from", "to", "bandwidth");
    NetworkCheck check = require();
    String from = parameters.required("from");
    String to = parameters.required("to");
    if (from.equals(to)) {
      throw Parameters.invalid("to", to, "a node other than the one in the parameter from");
    }
    List<NetworkCheck.Measurement> measurements =
        check.check(from, to, parameters.flag("bandwidth"));
    exchange.json(
        Json.document(
            json -> {
              json.beginObject().beginArray("measurements");
              measurements.forEach(each -> print(from, to, each, json));
              json.endArray().endObject();
            }));
  }

  private static void print(String from, String to, NetworkCheck.Measurement one, JsonWriter json) {
    json.beginObject()
        .text("from", from)
        .text("to", to)
        .text("network", one.network())
        .text("address", one.address());
    if (one.latencySeconds() != null) {
      json.name("latency_seconds").fraction(one.latencySeconds());
    }
    if (one.bitsPerSecond() != null) {
      json.number("bits_per_second", one.bitsPerSecond());
    }
    json.texts("problems", one.problems()).endObject();
  }
}
