package dev.pinfold.documents.query;

import java.util.List;

/// A query plan with its estimated and actual row counts.
///
/// @param plan `scan` (full scan), `ids`, `index`, or `union` of indexes
/// @param index the name of the index, or empty
/// @param ranges the index ranges, for display
/// @param filter the residual filter, which every document is checked against
/// @param sort `none`, `by index`, or `in memory`
/// @param estimatedRows the number of documents that the plan expects to read
/// @param documents the number of documents in the collection
/// @param rejected the rejected plans with their estimates
/// @param actual the execution statistics; all 0 before the query has run
public record Explanation(
    String plan,
    String index,
    List<String> ranges,
    String filter,
    String sort,
    long estimatedRows,
    long documents,
    List<String> rejected,
    Actual actual) {

  /// The execution statistics of a query.
  ///
  /// @param entriesRead index entries
  /// @param documentsRead documents
  /// @param rows results
  public record Actual(long entriesRead, long documentsRead, long rows) {}
}
