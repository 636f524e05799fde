package dev.pinfold.pins.testkit;

import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.value.Path;

/// Creates pin stores in format 4.
final class OldFormat {
  private OldFormat() {}

  /// Makes an empty database look like the store of an earlier release, and returns it.
  static Database keep(Database database) {
    Collection pins = database.collection("pins");
    if (pins.indexes().isEmpty()) {
      pins.createIndex("by-peer", Path.parse("allocations"));
    }
    return database;
  }
}
