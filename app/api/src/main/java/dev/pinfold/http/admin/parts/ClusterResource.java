package dev.pinfold.http.admin.parts;

import static dev.pinfold.http.Access.ADMINISTER;
import static dev.pinfold.http.Access.READ;
import static dev.pinfold.http.ForwardingPolicy.RETRY;
import static dev.pinfold.http.limit.BodyLimit.NONE;
import static dev.pinfold.http.limit.BodyLimit.kib;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import dev.pinfold.pins.service.AuditEvent;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves the routes that show and change the members of a replicated store.
/// @param membership null unless the store is replicated
public record ClusterResource(@Nullable Membership membership, Audit audit) {

  /// The routes that each member serves locally, even without a leader.
  public static final Routes<Supplier<Membership>> LOCAL =
      new Routes<Supplier<Membership>>()
          .add(
              "GET /v1/cluster",
              READ,
              RETRY,
              members -> exchange -> status(exchange, members.get()));

  public static final Routes<ClusterResource> ROUTES =
      LOCAL
          .<ClusterResource>within(api -> api::require)
          .add("PUT /v1/cluster/members/{name}", ADMINISTER, RETRY, kib(4), api -> api::add)
          .add("DELETE /v1/cluster/members/{name}", ADMINISTER, RETRY, NONE, api -> api::remove)
          .add("POST /v1/cluster/transfer", ADMINISTER, RETRY, NONE, api -> api::transfer)
          .add("POST /v1/cluster/compare", ADMINISTER, RETRY, NONE, api -> api::compare);

  private static final int ADDRESS_MAX = 300;

  private Membership require() {
    if (membership == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.NOT_REPLICATED,
              "this server's store is not replicated: see"
                  + " docs/operations/high-availability.md"));
    }
    return membership;
  }

  private static void status(Exchange exchange, Membership membership) {
    Parameters.of(exchange);
    exchange.json(Json.document(membership::status));
  }

  void add(Exchange exchange) {
    Parameters.of(exchange);
    String address = Members.body(exchange).only("address").required("address", ADDRESS_MAX);
    require().add(exchange.path("name"), address);
    done(exchange, "added " + exchange.path("name") + "=" + address);
  }

  void remove(Exchange exchange) {
    Parameters.of(exchange);
    require().remove(exchange.path("name"));
    done(exchange, "removed " + exchange.path("name"));
  }

  void transfer(Exchange exchange) {
    String name = Parameters.of(exchange, "to").required("to");
    require().transfer(name);
    done(exchange, "transferred leadership to " + name);
  }

  void compare(Exchange exchange) {
    Parameters.of(exchange);
    require().compare();
    done(exchange, "started a consistency check");
  }

  private void done(Exchange exchange, String what) {
    audit.note(exchange, AuditEvent.Kind.CLUSTER_CHANGED, null, what);
    exchange.json(Json.document(require()::status));
  }
}
