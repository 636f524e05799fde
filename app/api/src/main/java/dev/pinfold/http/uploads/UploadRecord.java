package dev.pinfold.http.uploads;

import dev.pinfold.http.cluster.UploadHandler.Root;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The stored state of a resumable upload, or the mark that a signed URL has been used. The offset
/// is in the upload's [PartFile].
///
/// @param secret the hash of the secret in the upload's URL
/// @param metadata the header `Upload-Metadata`; may be empty
/// @param part the name of the only valid file, which changes when another server takes over
/// @param missingSince when a server first failed to find that file; null after it was found
record UploadRecord(
    String id,
    UploadGrant grant,
    String secret,
    long length,
    String metadata,
    String part,
    Instant expires,
    @Nullable Instant missingSince,
    State state) {

  /// The time for which an upload is kept after its last activity. No signed URL lasts longer.
  static final Duration LIFETIME = Duration.ofHours(24);

  /// The largest stored result, in characters.
  static final int ROOTS_CHARS_MAX = 128 << 10;

  sealed interface State {}

  /// No pin has been requested.
  record Receiving() implements State {}

  /// The pins may have been requested at this time or later.
  record Pinning(Instant since, List<Root> roots) implements State {}

  record Complete(List<Root> roots) implements State {}

  /// The content can never be accepted.
  record Failed(Failure failure) implements State {}

  /// Only prevents a second use of a signed URL.
  record Ended() implements State {}

  /// Returns whether the upload has a file and a reservation.
  boolean isOpen() {
    return state instanceof Receiving || state instanceof Pinning;
  }

  UploadRecord with(State next) {
    return new UploadRecord(id, grant, secret, length, metadata, part, expires, missingSince, next);
  }

  /// Returns the record after activity on the server that has this file.
  UploadRecord activeAt(Instant now, String file) {
    return new UploadRecord(
        id, grant, secret, length, metadata, file, now.plus(LIFETIME), null, state);
  }

  UploadRecord missingAt(Instant now) {
    return new UploadRecord(id, grant, secret, length, metadata, part, expires, now, state);
  }

  static @Nullable UploadRecord find(Registry registry, String id) {
    byte[] json = RecordKind.UPLOADS.get(registry, id);
    return json == null ? null : decode(id, json);
  }

  /// Stores this record, and returns false if the ID already has another one.
  boolean insert(Registry registry) {
    byte[] json = RecordKind.UPLOADS.update(registry, id, old -> old == null ? encode() : old);
    return json != null && decode(id, json).secret().equals(secret);
  }

  /// Changes a record atomically, if it exists.
  ///
  /// @param change returns null to delete the record; it may run more than once
  static @Nullable UploadRecord update(
      Registry registry, String id, Function<UploadRecord, @Nullable UploadRecord> change) {
    byte[] json =
        RecordKind.UPLOADS.update(
            registry,
            id,
            old -> {
              UploadRecord changed = old == null ? null : change.apply(decode(id, old));
              return changed == null ? null : changed.encode();
            });
    return json == null ? null : decode(id, json);
  }

  private byte[] encode() {
    return Json.document(
        json -> {
          grant.write(json.beginObject());
          json.text("secret", secret)
              .number("length", length)
              .text("metadata", metadata)
              .text("part", part)
              .number("expires", expires.toEpochMilli());
          if (missingSince != null) {
            json.number("missing_since", missingSince.toEpochMilli());
          }
          switch (state) {
            case Receiving _ -> json.text("state", "receiving");
            case Pinning(Instant since, List<Root> roots) ->
                write(roots, json.text("state", "pinning").number("since", since.toEpochMilli()));
            case Complete(List<Root> roots) -> write(roots, json.text("state", "complete"));
            case Failed(Failure failure) -> write(failure, json.text("state", "failed"));
            case Ended _ -> json.text("state", "ended");
          }
          json.endObject();
        });
  }

  private static void write(List<Root> roots, JsonWriter json) {
    json.beginArray("roots");
    roots.forEach(
        root ->
            json.beginObject()
                .text("cid", root.cid().toString())
                .text("file", root.file())
                .endObject());
    json.endArray();
  }

  /// Writes the field `error`.
  static void write(Failure failure, JsonWriter json) {
    json.beginObject("error")
        .number("status", failure.status())
        .text("code", failure.code())
        .text("title", failure.message())
        .beginObject("details");
    failure.details().forEach((key, value) -> json.text(key, String.valueOf(value)));
    json.endObject().endObject();
  }

  static UploadRecord decode(String id, byte[] record) {
    JsonObject json = Json.parse(record).asObject();
    JsonValue missing = json.optional("missing_since");
    return new UploadRecord(
        id,
        UploadGrant.read(json),
        json.required("secret").asText(),
        json.required("length").asLong(),
        json.required("metadata").asText(),
        json.required("part").asText(),
        time(json.required("expires")),
        missing == null ? null : time(missing),
        switch (json.required("state").asText()) {
          case "receiving" -> new Receiving();
          case "pinning" -> new Pinning(time(json.required("since")), roots(json));
          case "complete" -> new Complete(roots(json));
          case "failed" -> new Failed(failure(json.required("error").asObject()));
          default -> new Ended();
        });
  }

  private static Instant time(JsonValue millis) {
    return Instant.ofEpochMilli(millis.asLong());
  }

  private static List<Root> roots(JsonObject json) {
    return json.required("roots").asElements().stream()
        .map(JsonValue::asObject)
        .map(
            root ->
                new Root(Cid.parse(root.required("cid").asText()), root.required("file").asText()))
        .toList();
  }

  private static Failure failure(JsonObject json) {
    Map<String, Object> details = new LinkedHashMap<>();
    json.required("details")
        .asObject()
        .members()
        .forEach((key, value) -> details.put(key, value.asText()));
    return new Failure(
        (int) json.required("status").asLong(),
        json.required("code").asText(),
        json.required("title").asText(),
        details,
        List.of());
  }
}
