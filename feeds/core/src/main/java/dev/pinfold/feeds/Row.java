package dev.pinfold.feeds;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;

/// What a sink has under one key: a pin with all that belongs to it, or a document.
public sealed interface Row permits PinRow, DocumentRow {
  /// The kinds of rows.
  enum Kind {
    PINS("cid"),
    DOCUMENTS("id");

    private final String key;

    Kind(String key) {
      this.key = key;
    }

    /// The member that holds the key.
    public String key() {
      return key;
    }
  }

  String key();

  /// An estimate of its size in bytes.
  int weight();

  /// Writes its members, without braces around them.
  void members(JsonGenerator json) throws IOException;

  /// An object of its members.
  default String json() {
    return RowJson.tree(this::members).toString();
  }

  /// Writes its members for a table with fixed columns.
  default void columns(JsonGenerator json) throws IOException {
    members(json);
  }
}
