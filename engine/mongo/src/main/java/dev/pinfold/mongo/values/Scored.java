package dev.pinfold.mongo.values;

import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonValue;

/// A document that a text search has found. The score is not a field; only `$meta` reads it.
public final class Scored extends BsonDocument {
  private static final long serialVersionUID = 1L;

  private final double score;

  public Scored(BsonDocument document, double score) {
    putAll(document);
    this.score = score;
  }

  /// Returns the output of a stage with the score of its input, if that has one.
  public static BsonDocument inherit(BsonDocument input, BsonDocument output) {
    return input instanceof Scored scored ? new Scored(output, scored.score) : output;
  }

  /// Returns the value of `{$meta: "textScore"}`.
  public static BsonDouble scoreOf(BsonDocument document) {
    if (document instanceof Scored scored) {
      return new BsonDouble(scored.score);
    }
    throw Code.NO_TEXT_SCORE.of("textScore is available only for the results of a $text query");
  }

  /// Returns whether a value is `{$meta: "textScore"}`, and rejects all other uses of `$meta`.
  public static boolean isRequestedBy(BsonValue given) {
    if (!(given instanceof BsonDocument document) || !document.containsKey("$meta")) {
      return false;
    }
    Code.NOT_IMPLEMENTED.unless(
        given.equals(Values.document("$meta", "textScore")), "$meta supports only textScore");
    return true;
  }

  public double score() {
    return score;
  }
}
