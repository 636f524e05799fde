package dev.pinfold.http.pinning;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.fields.ExtensionFields;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonArray;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.http.json.JsonValue.JsonText;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multiaddr;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Priority;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The specification's `Pin` object.
/// @param spec the fields of the `Pin`, with the server's defaults for all others
record PinObject(Cid cid, PinSpec spec) {

  /// The maximum name length in code points, as JSON Schema counts it.
  static final int NAME_CHARS_MAX = 255;

  /// The fields that [#read] uses.
  static final Set<String> FIELDS = ExtensionFields.namesWith("cid", "name", "origins", "meta");

  private static final int ORIGINS_MAX = 20;
  private static final int ORIGINS_READ_MAX = 1_000;
  private static final int META_MAX = 1_000;

  /// Parses a `Pin`. Unknown fields are ignored, as the specification requires.
  /// @param highest the highest priority that may be requested
  /// @throws ProblemException if it is invalid, with the position of the error
  static PinObject read(JsonValue document, Priority highest) {
    JsonObject pin = document.asObject();
    PinSpec.Builder spec = new PinSpec.Builder();
    Cid cid = cid(pin.required("cid"));
    JsonValue name = pin.optional("name");
    if (name != null) {
      spec.name(name(name));
    }
    JsonValue origins = pin.optional("origins");
    if (origins != null) {
      spec.origins(origins(origins));
    }
    JsonValue meta = pin.optional("meta");
    if (meta != null) {
      spec.metadata(meta(meta));
    }
    ExtensionFields.read(
        pin,
        spec,
        highest,
        (value, allowed) -> Refusals.value(value, value.asText(), String.join(", ", allowed)));
    return new PinObject(cid, spec.build());
  }

  /// Reads a CID.
  static Cid cid(JsonValue value) {
    String text = value.asText();
    try {
      return Cid.parse(text);
    } catch (ProblemException e) {
      throw Refusals.value(value, text, "a CID: " + e.problem().message());
    }
  }

  private static String name(JsonValue value) {
    String text = value.asText();
    int length = text.codePointCount(0, text.length());
    if (length > NAME_CHARS_MAX) {
      throw Refusals.value(value, length + " characters", "at most 255 characters");
    }
    return text;
  }

  /// Returns the usable origins. They are only hints and clients send all their addresses, so
  /// invalid ones are dropped, and the most widely reachable are kept if there are too many.
  private static List<String> origins(JsonValue value) {
    if (!(value instanceof JsonArray array)) {
      return List.of();
    }
    return array.elements().stream()
        .limit(ORIGINS_READ_MAX)
        .map(PinObject::address)
        .filter(Objects::nonNull)
        .distinct()
        .sorted(Comparator.comparing(Reach::of))
        .limit(ORIGINS_MAX)
        .toList();
  }

  private static @Nullable String address(JsonValue value) {
    if (!(value instanceof JsonText text)) {
      return null;
    }
    try {
      return Multiaddr.parse(text.text()).toString();
    } catch (ProblemException _) {
      return null;
    }
  }

  private static Map<String, String> meta(JsonValue value) {
    int entries = value.asObject().members().size();
    if (entries > META_MAX) {
      throw Refusals.value(value, entries + " entries", "at most 1000 entries");
    }
    return value.asTextMap();
  }

  /// Writes the non-empty fields of a `Pin`.
  static void write(Cid cid, PinSpec spec, JsonWriter json) {
    json.text("cid", cid.toString());
    if (!spec.name().isEmpty()) {
      json.text("name", spec.name());
    }
    if (!spec.origins().isEmpty()) {
      // A pin created through the cluster API may have more origins.
      json.texts("origins", spec.origins().stream().limit(ORIGINS_MAX).toList());
    }
    if (!spec.metadata().isEmpty()) {
      json.texts("meta", spec.metadata());
    }
    ExtensionFields.write(spec, json);
  }

  /// Returns a canonical encoding, which is equal for equal `Pin` objects.
  byte[] canonical() {
    return Json.document(
        json -> {
          json.beginObject();
          write(cid, spec, json);
          json.endObject();
        });
  }
}
