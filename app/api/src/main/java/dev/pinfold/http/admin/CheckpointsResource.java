package dev.pinfold.http.admin;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.service.AuditEvent;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves the routes that create and list checkpoints.
final class CheckpointsResource {

  private final Supplier<@Nullable Checkpoints> checkpoints;
  private final Audit audit;

  CheckpointsResource(Supplier<@Nullable Checkpoints> checkpoints, Audit audit) {
    this.checkpoints = checkpoints;
    this.audit = audit;
  }

  private Checkpoints required() {
    return VolumesResource.require(checkpoints.get());
  }

  void make(Exchange exchange) {
    Parameters.of(exchange);
    Checkpoints.View made = required().make();
    audit.note(exchange, AuditEvent.Kind.CHECKPOINT_MADE, null, made.name());
    exchange.answer(
        201,
        "application/json",
        Json.document(json -> print(made, json.beginObject()).endObject()));
  }

  void list(Exchange exchange) {
    Parameters.of(exchange);
    List<Checkpoints.View> all = required().list();
    exchange.json(
        Json.document(
            json -> {
              json.beginObject().beginArray("checkpoints");
              for (Checkpoints.View one : all) {
                print(one, json.beginObject()).endObject();
              }
              json.endArray().endObject();
            }));
  }

  private static JsonWriter print(Checkpoints.View one, JsonWriter json) {
    return json.text("name", one.name())
        .text("time", Rfc3339.format(one.time()))
        .number("sequence", one.sequence())
        .text("state", one.state())
        .number("used_bytes", one.usedBytes())
        .number("holds", one.holds());
  }
}
