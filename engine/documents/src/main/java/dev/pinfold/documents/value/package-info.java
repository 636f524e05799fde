/// JSON values in their packed form: a self-delimiting byte string with the numbers of schema nodes
/// in place of member names. Encoding from JSON text, decoding, partial reads, partial edits, and
/// the total order for comparing, sorting and indexing.
///
/// This package does not depend on storage, schema node allocation or locks.
@NullMarked
package dev.pinfold.documents.value;

import org.jspecify.annotations.NullMarked;
