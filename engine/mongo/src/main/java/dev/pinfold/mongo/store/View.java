package dev.pinfold.mongo.store;

import dev.pinfold.mongo.values.Collation;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// The definition of a view.
///
/// @param options the fields `viewOn`, `pipeline` and optionally `collation`
public record View(BsonDocument options) {
  public String source() {
    return options.getString("viewOn").getValue();
  }

  public List<BsonValue> pipeline() {
    return options.getArray("pipeline");
  }

  public Collation collation() {
    return Collation.parse(options.getDocument("collation", new BsonDocument()));
  }
}
