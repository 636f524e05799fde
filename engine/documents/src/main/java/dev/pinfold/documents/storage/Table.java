package dev.pinfold.documents.storage;

import java.util.Locale;

/// The tables of a database, each a RocksDB column family. Their names are stored on disk and must
/// never be reused.
public enum Table {
  /// Format, keys of hashes, collections, schema nodes, index definitions, counts.
  CATALOG("default"),
  /// Document records.
  DOCUMENTS("documents"),
  /// Secondary index entries; their values are empty.
  INDEXES("indexes"),
  /// The change feed: one record for each commit, by sequence number.
  CHANGES("changes");

  private final String familyName;

  Table(String familyName) {
    this.familyName = familyName;
  }

  /// The name for display.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  String familyName() {
    return familyName;
  }
}
