/// An embedded JSON document database in which many writers can update different parts of one
/// document concurrently.
///
/// Start with [Database].
///
/// This package does not depend on pins and opens no network ports.
@NullMarked
package dev.pinfold.documents;

import org.jspecify.annotations.NullMarked;
