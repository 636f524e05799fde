package dev.pinfold.documents;

import java.nio.charset.StandardCharsets;

/// A document in the result of a query.
///
/// @param json the projected document as UTF-8 JSON
public record Document(String id, byte[] json) {

  /// The JSON text.
  public String text() {
    return new String(json, StandardCharsets.UTF_8);
  }
}
