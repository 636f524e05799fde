package dev.pinfold.documents;

/// Options of an index.
///
/// @param sparse whether to omit documents that lack one of the paths. A sparse index is smaller
///     and adds no write cost to those documents, but a query uses it only if its filter implies
///     that all paths exist
public record IndexOptions(boolean sparse) {

  /// All documents have an entry.
  public static final IndexOptions DEFAULT = new IndexOptions(false);

  /// Only documents with all paths have an entry.
  public static final IndexOptions SPARSE = new IndexOptions(true);
}
