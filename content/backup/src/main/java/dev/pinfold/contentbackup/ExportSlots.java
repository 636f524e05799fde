package dev.pinfold.contentbackup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.work.BackupTransfers.Export;
import dev.pinfold.pins.work.BackupTransfers.Report;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Stores one record for each peer whose agent can export, with its current export and the result.
/// The server that plans an export, the one that hands it out and the one that receives it can
/// therefore differ.
///
/// Thread-safe.
final class ExportSlots {
  private static final RecordKind KIND = RecordKind.CONTENT_EXPORTS;
  private static final int REASON_CHARS_MAX = 200;

  /// @param permanent whether no holder can provide content that the backup accepts
  record Rejection(String reason, boolean permanent) {}

  /// @param error the reason why the request failed, or an empty string
  /// @param targetFailed whether the error is the target's
  /// @param rejected includes the pin that was being transferred when the request failed
  record Result(String error, boolean targetFailed, Map<Cid, Rejection> rejected) {
    static Result failure(String error) {
      return new Result(error, false, Map.of());
    }
  }

  /// @param export null if the peer is idle
  /// @param result null while the export is running
  record Slot(@Nullable Export export, Duration timeout, @Nullable Result result) {
    static final Slot IDLE = new Slot(null, Duration.ZERO, null);

    @Nullable Export running() {
      return result == null ? export : null;
    }
  }

  private final Registry registry;

  ExportSlots(Registry registry) {
    this.registry = registry;
  }

  /// See [dev.pinfold.pins.work.BackupTransfers#heartbeat].
  @Nullable Export heartbeat(String peer, @Nullable Report report) {
    byte[] stored = KIND.get(registry, peer);
    if (stored == null) {
      if (report != null) {
        KIND.update(registry, peer, old -> old == null ? encode(Slot.IDLE) : old);
      }
      return null;
    }
    if (report == null) {
      remove(peer);
      return null;
    }
    Export export = decode(stored).running();
    if (export == null || !export.id().equals(report.id())) {
      return export;
    }
    if (!report.error().isEmpty()) {
      finish(peer, export.id(), Result.failure(report.error()));
    }
    return null;
  }

  /// Returns the export with this id if it is still running, and otherwise null.
  @Nullable Export running(String peer, String id) {
    byte[] stored = KIND.get(registry, peer);
    Export export = stored == null ? null : decode(stored).running();
    return export != null && export.id().equals(id) ? export : null;
  }

  Map<String, Slot> all() {
    Map<String, Slot> slots = new TreeMap<>();
    KIND.forEach(registry, (peer, json) -> slots.put(peer, decode(json)));
    return slots;
  }

  void start(String peer, Export export, Duration timeout) {
    change(peer, "", _ -> new Slot(export, timeout, null));
  }

  /// Records the result of an export, unless it has one.
  void finish(String peer, String id, Result result) {
    change(
        peer,
        id,
        old -> old.result() == null ? new Slot(old.export(), old.timeout(), result) : old);
  }

  void clear(String peer, String id) {
    change(peer, id, _ -> Slot.IDLE);
  }

  void remove(String peer) {
    KIND.remove(registry, peer);
  }

  /// Changes a slot that has the export with this id, or no export if the id is empty.
  private void change(String peer, String id, UnaryOperator<Slot> edit) {
    KIND.update(
        registry,
        peer,
        old ->
            old != null && RecordJson.read(old).path("export").asText().equals(id)
                ? encode(edit.apply(decode(old)))
                : old);
  }

  private static byte[] encode(Slot slot) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    Export export = slot.export();
    if (export != null) {
      json.put("export", export.id()).put("timeout_ms", slot.timeout().toMillis());
      ArrayNode pins = json.putArray("pins");
      export
          .pins()
          .forEach(
              (cid, mode) ->
                  pins.addObject()
                      .put("cid", cid.toString())
                      .put("direct", mode == PinMode.DIRECT));
    }
    Result result = slot.result();
    if (result != null) {
      ArrayNode rejected =
          json.put("error", printable(result.error()))
              .put("target_failed", result.targetFailed())
              .putArray("rejected");
      result
          .rejected()
          .forEach(
              (cid, why) ->
                  rejected
                      .addObject()
                      .put("cid", cid.toString())
                      .put("reason", printable(why.reason()))
                      .put("permanent", why.permanent()));
    }
    return RecordJson.write(json);
  }

  /// Hosts choose these texts, which appear in logs and on terminals.
  private static String printable(String reason) {
    return reason
        .substring(0, Math.min(reason.length(), REASON_CHARS_MAX))
        .replaceAll("[^ -~]", "?");
  }

  private static Slot decode(byte[] stored) {
    JsonNode json = RecordJson.read(stored);
    if (!json.has("export")) {
      return Slot.IDLE;
    }
    Map<Cid, PinMode> pins = new LinkedHashMap<>();
    for (JsonNode pin : json.path("pins")) {
      pins.put(
          Cid.parse(pin.path("cid").asText()),
          pin.path("direct").asBoolean() ? PinMode.DIRECT : PinMode.RECURSIVE);
    }
    Map<Cid, Rejection> rejected = new LinkedHashMap<>();
    for (JsonNode pin : json.path("rejected")) {
      rejected.put(
          Cid.parse(pin.path("cid").asText()),
          new Rejection(pin.path("reason").asText(), pin.path("permanent").asBoolean()));
    }
    return new Slot(
        new Export(json.path("export").asText(), pins),
        Duration.ofMillis(json.path("timeout_ms").asLong()),
        json.has("error")
            ? new Result(
                json.path("error").asText(), json.path("target_failed").asBoolean(), rejected)
            : null);
  }
}
