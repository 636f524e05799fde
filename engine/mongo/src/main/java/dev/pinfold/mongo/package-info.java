/// A MongoDB-compatible server for a document database. See docs/guides/mongodb.md.
@NullMarked
package dev.pinfold.mongo;

import org.jspecify.annotations.NullMarked;
