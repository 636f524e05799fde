/// Implements MongoDB's collections, indexes, transactions and change streams on the document
/// engine.
@NullMarked
package dev.pinfold.mongo.store;

import org.jspecify.annotations.NullMarked;
