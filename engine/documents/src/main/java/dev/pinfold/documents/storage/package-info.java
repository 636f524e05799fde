/// Storage: the RocksDB instance, the layout of keys, and the layout of documents in records.
///
/// A document of up to [DocumentLayout#RECORD_BYTES_TARGET] bytes is one record. A larger one is
/// *spread*: adjacent fields or elements are grouped into separate records, so reading or writing
/// one path touches about a kilobyte, regardless of the document's size.
///
/// This package does not depend on field names, locks or transactions.
@NullMarked
package dev.pinfold.documents.storage;

import org.jspecify.annotations.NullMarked;
