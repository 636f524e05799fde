/// Queries over one collection, and joins of two: filters in MongoDB's syntax, a cost-based planner
/// over secondary indexes, sorting, pagination. `DESIGN.md` in this directory describes how a query
/// is executed.
///
/// A plan only narrows the search. Every document it yields is checked against the whole filter (a
/// residual filter), so a wrong estimate costs time and never correctness. No plan is covering:
/// results are read from the documents, never from index entries.
///
/// This package reads from a [DocumentSource] and does not depend on locks or storage.
/// [IndexDefinition] stays here because it is public API; the `transaction` package maintains the
/// index entries.
@NullMarked
package dev.pinfold.documents.query;

import org.jspecify.annotations.NullMarked;
