package dev.pinfold.http.cluster;

import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One item in the daemon's response to an upload.
///
/// @param name the path of the file or directory; empty for the wrapping directory
/// @param cid null in a progress report
/// @param bytes the number of bytes received so far
/// @param line the daemon's original response line
record Added(
    String name, @Nullable Cid cid, @Nullable Long bytes, @Nullable Long size, String line) {

  /// Parses a response line of `add`.
  static Added read(byte[] line) {
    JsonValue.JsonObject answer = Json.parse(line).asObject();
    JsonValue name = answer.optional("Name");
    JsonValue hash = answer.optional("Hash");
    return new Added(
        name == null ? "" : name.asText(),
        hash == null || hash.asText().isEmpty() ? null : Cid.parse(hash.asText()),
        number(answer.optional("Bytes")),
        number(answer.optional("Size")),
        new String(line, StandardCharsets.UTF_8));
  }

  /// Returns the root of a CAR file, with the line that `dag import` prints for a pinned root.
  static Added ofCarRoot(String file, Cid cid) {
    return new Added(
        file, cid, null, null, "{\"Root\":{\"Cid\":{\"/\":\"" + cid + "\"},\"PinErrorMsg\":\"\"}}");
  }

  /// Kubo prints some numbers as strings.
  private static @Nullable Long number(@Nullable JsonValue value) {
    if (value == null) {
      return null;
    }
    return value instanceof JsonValue.JsonText text
        ? Long.valueOf(text.asText())
        : Long.valueOf(value.asLong());
  }

  /// Writes the item in IPFS Cluster's format.
  ///
  /// @param allocations the allocated peers; empty unless the item is a pinned root
  void write(List<String> allocations, JsonWriter json) {
    json.beginObject().text("name", name).text("cid", cid == null ? null : cid.toString());
    if (bytes != null) {
      json.number("bytes", bytes);
    }
    if (size != null) {
      json.number("size", size);
    }
    if (!allocations.isEmpty()) {
      json.texts("allocations", allocations);
    }
    json.endObject();
  }
}
