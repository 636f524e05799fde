package dev.pinfold.feeds;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;

/// The value that a sink stores under one key: a pin with its requests and placements, or a
/// document.
public sealed interface Row permits PinRow, DocumentRow {
  /// The kinds of rows.
  enum Kind {
    PINS("cid"),
    DOCUMENTS("id");

    private final String key;

    Kind(String key) {
      this.key = key;
    }

    /// Returns the name of the key field.
    public String key() {
      return key;
    }
  }

  String key();

  /// An estimate of its size in bytes.
  int weight();

  /// Writes the row's JSON fields, without the enclosing braces.
  void members(JsonGenerator json) throws IOException;

  /// Returns the row as a JSON object.
  default String json() {
    return RowJson.tree(this::members).toString();
  }

  /// Writes the row's JSON fields for a table with fixed columns.
  default void columns(JsonGenerator json) throws IOException {
    members(json);
  }
}
