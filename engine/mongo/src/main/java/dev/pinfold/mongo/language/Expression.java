package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Values;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// A compiled expression of a pipeline.
@FunctionalInterface
interface Expression {
  /// Its value for a document; may be missing.
  BsonValue of(BsonDocument document);

  default boolean holds(BsonDocument document) {
    return Values.isTrue(of(document));
  }
}
