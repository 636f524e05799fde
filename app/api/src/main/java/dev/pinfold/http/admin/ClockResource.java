package dev.pinfold.http.admin;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.clock.ConfirmedClock;
import dev.pinfold.pins.service.AuditEvent;
import java.time.Instant;

/// Serves the state of the server's clock, and its confirmation by an operator.
record ClockResource(ConfirmedClock clock, Audit audit) {

  void get(Exchange exchange) {
    Parameters.of(exchange);
    ConfirmedClock.Status status = clock.status();
    exchange.json(
        Json.document(
            json ->
                json.beginObject()
                    .text("time", Rfc3339.format(status.time()))
                    .bool("confirmed", status.confirmed())
                    .text("expected", Rfc3339.format(status.expected()))
                    .endObject()));
  }

  void confirm(Exchange exchange) {
    Parameters.of(exchange);
    Instant time = Members.time(Members.body(exchange).only("time").object().required("time"));
    clock.confirm(time);
    audit.note(exchange, AuditEvent.Kind.SETTINGS_CHANGED, null, "confirmed the clock at " + time);
    get(exchange);
  }
}
