package dev.pinfold.http.admin;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.json.Json;
import dev.pinfold.pins.service.AuditEvent;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves the routes that show and change the members of a replicated store.
record ClusterResource(Supplier<@Nullable Membership> membership, Audit audit) {

  private static final int BODY_BYTES_MAX = 4_096;
  private static final int ADDRESS_MAX = 300;

  private Membership require() {
    Membership there = membership.get();
    if (there == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              "not_replicated",
              "this server's store is not replicated: see"
                  + " docs/operations/high-availability.md"));
    }
    return there;
  }

  void status(Exchange exchange) {
    status(exchange, require());
  }

  static void status(Exchange exchange, Membership membership) {
    Parameters.of(exchange);
    exchange.json(Json.document(membership::status));
  }

  void add(Exchange exchange) {
    Parameters.of(exchange);
    String address =
        Members.body(exchange, BODY_BYTES_MAX).only("address").required("address", ADDRESS_MAX);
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
