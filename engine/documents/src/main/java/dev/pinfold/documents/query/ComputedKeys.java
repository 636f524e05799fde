package dev.pinfold.documents.query;

import dev.pinfold.documents.value.ValueReader;
import java.util.List;
import java.util.stream.Stream;

/// A function that computes the entries of a [ComputedIndex]. Implementations are found with
/// [java.util.ServiceLoader].
///
/// Entries are stored, so the result for a specification and a document must never change.
public interface ComputedKeys {
  /// Returns the name under which indexes refer to this function.
  String name();

  /// Returns the number of entries above which the engine rejects a document.
  default int entriesMax() {
    return IndexDefinition.ENTRIES_MAX;
  }

  /// Returns a document's entries, each with one string per field of the index. For a TTL index,
  /// returns at most one entry, which is a time in ISO 8601 format.
  ///
  /// @throws dev.pinfold.base.ProblemException to reject the document
  Stream<List<String>> entries(ComputedIndex index, ValueReader document);
}
