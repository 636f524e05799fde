package dev.pinfold.http.admin.peers;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.reconcile.Balance;
import dev.pinfold.pins.reconcile.Rebalance;
import dev.pinfold.pins.reconcile.Rebalancer;
import dev.pinfold.pins.service.AuditEvent;
import java.util.List;

/// Serves the routes that plan, start, show and stop a rebalance.
public record RebalanceResource(Rebalancer rebalancer, Audit audit) {

  public void get(Exchange exchange) {
    Parameters.of(exchange);
    respond(exchange, rebalancer.status());
  }

  public void start(Exchange exchange) {
    Parameters.of(exchange);
    Members body = Members.body(exchange).only("bytes_per_second", "continuous");
    Rebalance started =
        rebalancer.start(
            body.number("bytes_per_second", 0, 0, 1L << 50), body.bool("continuous", false));
    audit.note(
        exchange,
        AuditEvent.Kind.JOB_BEGUN,
        null,
        started.continuous() ? "continuous rebalance" : "rebalance");
    respond(exchange, started);
  }

  public void stop(Exchange exchange) {
    Parameters.of(exchange);
    Rebalance stopped = rebalancer.stop();
    if (stopped.state() == Rebalance.State.STOPPED) {
      audit.note(exchange, AuditEvent.Kind.JOB_STOPPED, null, "rebalance");
    }
    respond(exchange, stopped);
  }

  private void respond(Exchange exchange, Rebalance job) {
    Balance balance = rebalancer.balance();
    exchange.json(
        Json.document(
            json -> {
              json.beginObject()
                  .text("state", job.state().word())
                  .text("reason", job.reason())
                  .bool("continuous", job.continuous())
                  .number("bytes_per_second", job.bytesPerSecond());
              if (job.state() != Rebalance.State.IDLE) {
                json.text("started", Rfc3339.format(job.started()));
              }
              json.number("moved_pins", job.movedPins())
                  .number("moved_bytes", job.movedBytes())
                  .number("remaining_bytes", job.remainingBytes())
                  .bool("balanced", balance.isBalanced())
                  .name("mean_utilization")
                  .fraction(balance.mean())
                  .beginArray("peers");
              balance.loads().forEach(load -> begin(load, json).endObject());
              json.endArray().endObject();
            }));
  }

  public void plan(Exchange exchange) {
    Parameters.of(exchange);
    Rebalancer.Plan plan = rebalancer.plan();
    List<Balance.Load> before = plan.before().loads();
    List<Balance.Load> after = plan.after().loads();
    exchange.json(
        Json.document(
            json -> {
              json.beginObject()
                  .number("pins", plan.pins())
                  .number("bytes", plan.bytes())
                  .bool("exact", plan.exact())
                  .bool("balanced", plan.after().isBalanced())
                  .beginArray("peers");
              for (int i = 0; i < before.size(); i++) {
                begin(before.get(i), json)
                    .number("planned_bytes", after.get(i).allocated())
                    .endObject();
              }
              json.endArray().endObject();
            }));
  }

  private static JsonWriter begin(Balance.Load load, JsonWriter json) {
    return json.beginObject()
        .text("id", load.peer())
        .number("capacity_bytes", load.capacity())
        .number("allocated_bytes", load.allocated());
  }
}
