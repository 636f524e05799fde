package dev.pinfold.http.admin.parts;

import static dev.pinfold.http.Access.ADMINISTER;
import static dev.pinfold.http.Access.READ;
import static dev.pinfold.http.ForwardingPolicy.ONCE;
import static dev.pinfold.http.ForwardingPolicy.RETRY;
import static dev.pinfold.http.limit.BodyLimit.NONE;

import dev.pinfold.backup.Backups;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.RestoreMark;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Serves the backup routes: status, verification, and resuming unpins after a restore.
/// @param backups null if backups are not configured
/// @param database the id of the server's database or keyspace
/// @param notCovered the kinds of data that the backup does not contain, each with advice
public record BackupResource(
    @Nullable Backups backups,
    String database,
    Map<String, String> notCovered,
    RestoreMark mark,
    PinStore store,
    Audit audit) {

  public static final Routes<BackupResource> ROUTES =
      new Routes<BackupResource>()
          .add("GET /v1/backup", READ, RETRY, api -> api::status)
          .add("POST /v1/backup/verify", ADMINISTER, ONCE, NONE, api -> api::verify)
          .add("POST /v1/backup/release-unpins", ADMINISTER, ONCE, NONE, api -> api::releaseUnpins)
          .add(
              "POST /v1/backup/declare-replacement",
              ADMINISTER,
              ONCE,
              NONE,
              api -> api::declareReplacement);

  void status(Exchange exchange) {
    Parameters.of(exchange);
    RestoreMark.Restore restore = mark.last();
    exchange.json(
        Json.document(
            json -> {
              json.beginObject().text("database", database).texts("not_covered", notCovered);
              if (backups != null) {
                print(backups.status(), json.beginObject("backup")).endObject();
                Backups.Status documents = backups.documents();
                if (documents != null) {
                  print(documents, json.beginObject("documents")).endObject();
                }
              }
              if (restore != null) {
                json.beginObject("restored")
                    .text("moment", Rfc3339.format(restore.moment()))
                    .text("role", mark.role().word())
                    .bool("unpins_held", restore.holdsUnpins())
                    .number("unpins_waiting", unpins())
                    .endObject();
              }
              json.endObject();
            }));
  }

  private long unpins() {
    return store.placementCounts(null).entrySet().stream()
        .filter(count -> count.getKey().intent() == PinIntent.RELEASED)
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  private static JsonWriter print(Backups.Status status, JsonWriter json) {
    json.text("to", status.to())
        .bool("encrypted", status.encrypted())
        .number("commit", status.commit())
        .number("lag_ms", status.lag().toMillis())
        .number("verifications", status.verifications());
    if (status.base() != null) {
      json.text("base", Rfc3339.format(status.base()));
    }
    Backups.Verified verified = status.verified();
    if (verified != null) {
      json.beginObject("verified")
          .text("at", Rfc3339.format(verified.at()))
          .number("commit", verified.commit())
          .number("documents", verified.documents())
          .endObject();
    }
    return json.texts("alerts", status.alerts());
  }

  void verify(Exchange exchange) {
    Parameters.of(exchange);
    if (backups == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.NO_BACKUP,
              "backups are not configured; set backup.to"));
    }
    long number = backups.verify();
    exchange.answer(
        202,
        "application/json",
        Json.document(json -> json.beginObject().number("verification", number).endObject()));
  }

  void declareReplacement(Exchange exchange) {
    Parameters.of(exchange);
    boolean wasCopy = mark.declareReplacement();
    if (wasCopy) {
      audit.note(
          exchange,
          AuditEvent.Kind.SETTINGS_CHANGED,
          null,
          "declared the restored copy the replacement");
    }
    exchange.json(Json.document(json -> json.beginObject().bool("was_copy", wasCopy).endObject()));
  }

  void releaseUnpins(Exchange exchange) {
    Parameters.of(exchange);
    long waiting = unpins();
    boolean held = mark.releaseUnpins();
    if (held) {
      audit.note(exchange, AuditEvent.Kind.UNPINS_RELEASED, null, waiting + " pending unpins");
    }
    exchange.json(
        Json.document(
            json ->
                json.beginObject()
                    .bool("were_held", held)
                    .number("unpins_waiting", waiting)
                    .endObject()));
  }
}
