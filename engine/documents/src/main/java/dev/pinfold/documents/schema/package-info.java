/// The inferred schema of a collection: every path that any of its documents had, its node number,
/// the types seen there, and their counts. It only widens, and is written in the same commit as the
/// document that widened it.
///
/// This package does not read documents or use locks.
@NullMarked
package dev.pinfold.documents.schema;

import org.jspecify.annotations.NullMarked;
