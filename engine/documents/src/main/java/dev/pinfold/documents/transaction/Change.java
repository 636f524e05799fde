package dev.pinfold.documents.transaction;

/// A change of one document in the change feed. It names what changed, not the new value.
///
/// @param collection the collection's name
/// @param id the document's id
/// @param kind the kind of change
/// @param path the written path, as text; empty for the whole document
public record Change(String collection, String id, Kind kind, String path) {

  /// Kind of a change. Codes are on disk: explicit, never reused.
  public enum Kind {
    /// An inserted document.
    CREATED(1),
    /// A document that replaced another of its id.
    REPLACED(2),
    /// A deleted document.
    DELETED(3),
    /// A part that was set, inserted or removed.
    UPDATED(4);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }

    static Kind of(int code) {
      for (Kind kind : values()) {
        if (kind.code == code) {
          return kind;
        }
      }
      throw new IllegalArgumentException("unknown change kind " + code);
    }
  }
}
