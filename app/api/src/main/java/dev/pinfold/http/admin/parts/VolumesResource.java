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
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.service.AuditEvent;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Serves the status of the ZFS volumes, and the routes that create and list checkpoints. Both are
/// null unless the data directory is on a managed volume.
public record VolumesResource(
    @Nullable Consumer<JsonWriter> volumes, @Nullable Checkpoints checkpoints, Audit audit) {

  public static final Routes<VolumesResource> ROUTES =
      new Routes<VolumesResource>()
          .add("GET /v1/checkpoints", READ, RETRY, api -> api::list)
          .add("POST /v1/checkpoints", ADMINISTER, ONCE, NONE, api -> api::make)
          .add("GET /v1/volumes", READ, RETRY, api -> api::status);

  void status(Exchange exchange) {
    Parameters.of(exchange);
    exchange.json(Json.document(require(volumes)));
  }

  void make(Exchange exchange) {
    Parameters.of(exchange);
    Checkpoints.View made = require(checkpoints).make();
    audit.note(exchange, AuditEvent.Kind.CHECKPOINT_MADE, null, made.name());
    exchange.answer(
        201,
        "application/json",
        Json.document(json -> print(made, json.beginObject()).endObject()));
  }

  void list(Exchange exchange) {
    Parameters.of(exchange);
    List<Checkpoints.View> all = require(checkpoints).list();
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

  /// Returns a component that exists only with ZFS, or fails with `no_volume`.
  private static <T> T require(@Nullable T part) {
    if (part == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.NO_VOLUME,
              "ZFS is not configured for this server; set volumes.file and volumes.shard"));
    }
    return part;
  }
}
