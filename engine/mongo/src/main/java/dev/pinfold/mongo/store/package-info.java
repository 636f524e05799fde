/// MongoDB's collections, indexes, transactions and changes on a database of the engine.
@NullMarked
package dev.pinfold.mongo.store;

import org.jspecify.annotations.NullMarked;
