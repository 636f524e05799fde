/// A server for MongoDB's drivers over a database of the engine: docs/guides/mongodb.md.
@NullMarked
package dev.pinfold.mongo;

import org.jspecify.annotations.NullMarked;
