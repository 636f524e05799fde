/// The on-disk layout of secondary index entries.
///
/// `IndexDefinition`, which computes a document's entries, is public API in the `query` package.
/// For that reason `transaction`, which maintains the entries, depends on `query`; it uses nothing
/// else from that package.
@NullMarked
package dev.pinfold.documents.index;

import org.jspecify.annotations.NullMarked;
