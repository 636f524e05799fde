package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Values;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// A compiled expression of a pipeline.
@FunctionalInterface
interface Expression {
  /// Evaluates the expression for a document. The result may be the missing value.
  BsonValue of(BsonDocument document);

  default boolean holds(BsonDocument document) {
    Operation.progress(Operation.STEP);
    return Values.isTrue(of(document));
  }
}
