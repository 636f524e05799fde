package dev.pinfold.http.admin.parts;

import static dev.pinfold.http.Access.ADMINISTER;
import static dev.pinfold.http.Access.READ;
import static dev.pinfold.http.ForwardingPolicy.ONCE;
import static dev.pinfold.http.ForwardingPolicy.RETRY;
import static dev.pinfold.http.limit.BodyLimit.NONE;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.contentbackup.ContentBackup;
import dev.pinfold.contentbackup.archive.ArchiveStatus;
import dev.pinfold.contentbackup.archive.ArchivedPin;
import dev.pinfold.contentbackup.archive.ContentArchive;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.service.AuditEvent;
import org.jspecify.annotations.Nullable;

/// Serves the operator's routes of the content backup.
/// @param backups null if the content backup is not configured
public record ContentBackupResource(@Nullable ContentBackups backups, Audit audit) {

  public static final Routes<ContentBackupResource> ROUTES =
      new Routes<ContentBackupResource>()
          .add("GET /v1/backup/content", READ, RETRY, api -> api::status)
          .add("GET /v1/backup/content/pins/{cid}", READ, RETRY, api -> api::lookUp)
          .add("POST /v1/backup/content/take-over", ADMINISTER, ONCE, NONE, api -> api::takeOver)
          .add("POST /v1/backup/content/start-new", ADMINISTER, ONCE, NONE, api -> api::startNew);

  private ContentBackups configured() {
    if (backups == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.NO_BACKUP,
              "the content backup is not configured; set backup.content.to"));
    }
    return backups;
  }

  void status(Exchange exchange) {
    Parameters.of(exchange);
    ContentBackups.Status status = configured().status();
    exchange.json(Json.document(json -> print(status, json)));
  }

  private static void print(ContentBackups.Status status, JsonWriter json) {
    ArchiveStatus archive = status.archive();
    ContentBackup.Backlog backlog = status.backlog();
    json.beginObject()
        .text("to", archive.location())
        .bool("encrypted", status.encrypted())
        .number("keep_seconds", status.keep().toSeconds())
        .bool("ready", archive.ready())
        .bool("writable", archive.writable())
        .number("pins", archive.pins())
        .number("bytes", archive.bytes())
        .number("objects", archive.objects())
        .number("damaged_packs", archive.damagedPacks());
    json.beginObject("backlog")
        .number("pins", backlog.pins())
        .number("bytes", backlog.bytes())
        .number("age_seconds", status.backlogAge().toSeconds())
        .bool("scanning", backlog.scanning())
        .number("without_exporter", backlog.withoutExporter())
        .number("unverifiable", backlog.unverifiable())
        .text("last_error", backlog.lastError())
        .endObject();
    json.texts("alerts", status.alerts()).endObject();
  }

  void lookUp(Exchange exchange) {
    Parameters.of(exchange);
    Cid cid = Cid.parse(exchange.path("cid"));
    ContentArchive archive = configured().archive();
    if (!archive.isReady()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.BACKUP_NOT_READY,
              archive.status().missing()
                  ? "the content backup is missing from its destination; see \"pinfold backup status\""
                  : "the server has not read the manifests of the content backup yet"));
    }
    ArchivedPin pin = archive.lookup(cid);
    exchange.json(
        Json.document(
            json -> {
              json.beginObject().text("cid", cid.toString());
              if (pin == null) {
                json.text("state", "absent");
              } else {
                json.text("state", pin.damaged() ? "damaged" : "stored")
                    .text("mode", pin.mode().word())
                    .number("bytes", pin.bytes())
                    .text("pack", pin.pack())
                    .text("stored", Rfc3339.format(pin.stored()));
              }
              json.endObject();
            }));
  }

  void startNew(Exchange exchange) {
    Parameters.of(exchange);
    configured().archive().startNew();
    audit.note(exchange, AuditEvent.Kind.SETTINGS_CHANGED, null, "started a new content backup");
    status(exchange);
  }

  void takeOver(Exchange exchange) {
    Parameters.of(exchange);
    configured().archive().takeOver();
    audit.note(exchange, AuditEvent.Kind.SETTINGS_CHANGED, null, "took over the content backup");
    status(exchange);
  }
}
