package dev.pinfold.http.admin.peers;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.service.PeerWork;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.work.BackupTransfers;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The part of the agent protocol that moves content to and from the content backup.
public final class AgentBackupResource {
  private static final int ID_CHARS_MAX = 64;
  private static final int ERROR_CHARS_MAX = 1_000;

  private final PeerWork work;
  private final Peers peers;

  public AgentBackupResource(PeerWork work, Peers peers) {
    this.work = work;
    this.peers = peers;
  }

  /// Reads the field `export` of a heartbeat. Returns null if it is absent.
  static BackupTransfers.@Nullable Report report(Members heartbeat) {
    JsonValue value = heartbeat.object().optional("export");
    if (value == null) {
      return null;
    }
    Members fields = Members.of(value.asObject());
    String error = fields.text("error", "", Integer.MAX_VALUE);
    return new BackupTransfers.Report(
        fields.text("id", "", ID_CHARS_MAX),
        error.substring(0, Math.min(error.length(), ERROR_CHARS_MAX)));
  }

  static void write(BackupTransfers.Export export, JsonWriter json) {
    json.beginObject("export").text("id", export.id()).beginArray("pins");
    export
        .pins()
        .forEach(
            (cid, mode) ->
                json.beginObject()
                    .text("cid", cid.toString())
                    .text("mode", mode.word())
                    .endObject());
    json.endArray().endObject();
  }

  public void receive(Exchange exchange) {
    Parameters _ = Parameters.of(exchange);
    String peer = PeersResource.known(exchange, peers);
    Map<Cid, String> rejected = backup().receive(peer, exchange.path("id"), exchange.body());
    exchange.json(
        Json.document(
            json -> {
              json.beginObject().beginObject("rejected");
              rejected.forEach((cid, reason) -> json.text(cid.toString(), reason));
              json.endObject().endObject();
            }));
  }

  public void read(Exchange exchange) {
    int number =
        (int) Parameters.of(exchange, "segment").number("segment", 0, 0, Integer.MAX_VALUE);
    String peer = PeersResource.known(exchange, peers);
    BackupTransfers.Segment segment =
        backup().read(peer, Cid.parse(exchange.path("cid")), number, exchange::hold);
    exchange.setHeader("X-Pinfold-Segments", Integer.toString(segment.segments()));
    exchange.setHeader("X-Pinfold-Pin-Bytes", Long.toString(segment.pinBytes()));
    exchange.answer(200, "application/vnd.ipld.car", segment.car());
  }

  private BackupTransfers backup() {
    BackupTransfers backup = work.backup();
    if (backup == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.NO_BACKUP,
              "The content backup is not running on this server."));
    }
    return backup;
  }
}
