package dev.pinfold.http.cluster;

import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.model.Cid;
import org.jspecify.annotations.Nullable;

/// A root in the daemon's response to `dag import`.
///
/// @param error why the daemon could not pin the root; empty if it did
public record ImportedRoot(Cid cid, String error) {

  /// Parses a response line. Returns null if the line is not about a root.
  public static @Nullable ImportedRoot read(byte[] line) {
    JsonValue root = Json.parse(line).asObject().optional("Root");
    if (root == null) {
      return null;
    }
    JsonValue error = root.asObject().optional("PinErrorMsg");
    return new ImportedRoot(
        Cid.parse(root.asObject().required("Cid").asObject().required("/").asText()),
        error == null ? "" : error.asText());
  }
}
