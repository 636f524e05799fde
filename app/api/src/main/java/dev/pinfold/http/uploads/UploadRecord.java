package dev.pinfold.http.uploads;

import static java.util.Objects.requireNonNull;

import dev.pinfold.http.cluster.UploadHandler.Root;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.records.Unwrapped;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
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

  /// The stored form. `since`, `roots` and `error` are the components of the state.
  private record Stored(
      @Unwrapped UploadGrant grant,
      String secret,
      long length,
      String metadata,
      String part,
      Instant expires,
      @Nullable Instant missingSince,
      String state,
      @Nullable Instant since,
      @Nullable List<Root> roots,
      @Nullable StoredFailure error) {}

  private record StoredFailure(
      int status, String code, String title, Map<String, Object> details) {}

  private static final RecordTable<Stored> TABLE = RecordTable.of(RecordKind.UPLOADS, Stored.class);

  /// Returns whether the upload has a file and a reservation.
  boolean isOpen() {
    return state instanceof Receiving || state instanceof Pinning;
  }

  /// Returns the name of the pins or of the only file, or an empty string.
  String name() {
    String given = grant.settings().name();
    UploadMetadata file = UploadMetadata.parse(metadata);
    return given.isEmpty() && file.formType() == null ? file.fileName() : given;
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
    Stored stored = TABLE.get(registry, id);
    return stored == null ? null : of(id, stored);
  }

  static void forEach(Registry registry, Consumer<UploadRecord> action) {
    TABLE.forEach(registry, (id, stored) -> action.accept(of(id, stored)));
  }

  /// Stores this record, and returns false if the ID already has another one.
  boolean insert(Registry registry) {
    return TABLE.putIfAbsent(registry, id, toStored()).secret().equals(secret);
  }

  /// Changes a record atomically, if it exists.
  ///
  /// @param change returns null to delete the record; it may run more than once
  static @Nullable UploadRecord update(
      Registry registry, String id, Function<UploadRecord, @Nullable UploadRecord> change) {
    Stored stored =
        TABLE.update(
            registry,
            id,
            old -> {
              UploadRecord changed = old == null ? null : change.apply(of(id, old));
              return changed == null ? null : changed.toStored();
            });
    return stored == null ? null : of(id, stored);
  }

  private Stored toStored() {
    return switch (state) {
      case Receiving _ -> toStored("receiving", null, null, null);
      case Pinning(Instant since, List<Root> roots) -> toStored("pinning", since, roots, null);
      case Complete(List<Root> roots) -> toStored("complete", null, roots, null);
      case Failed(Failure failure) -> {
        Map<String, Object> details = new LinkedHashMap<>(failure.details());
        details.replaceAll((_, value) -> String.valueOf(value));
        yield toStored(
            "failed",
            null,
            null,
            new StoredFailure(failure.status(), failure.code(), failure.message(), details));
      }
      case Ended _ -> toStored("ended", null, null, null);
    };
  }

  private Stored toStored(
      String name,
      @Nullable Instant since,
      @Nullable List<Root> roots,
      @Nullable StoredFailure error) {
    return new Stored(
        grant, secret, length, metadata, part, expires, missingSince, name, since, roots, error);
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

  private static UploadRecord of(String id, Stored stored) {
    State state =
        switch (stored.state) {
          case "receiving" -> new Receiving();
          case "pinning" -> new Pinning(requireNonNull(stored.since), requireNonNull(stored.roots));
          case "complete" -> new Complete(requireNonNull(stored.roots));
          case "failed" -> {
            StoredFailure error = requireNonNull(stored.error);
            yield new Failed(
                new Failure(error.status, error.code, error.title, error.details, List.of()));
          }
          default -> new Ended();
        };
    return new UploadRecord(
        id,
        stored.grant,
        stored.secret,
        stored.length,
        stored.metadata,
        stored.part,
        stored.expires,
        stored.missingSince,
        state);
  }
}
