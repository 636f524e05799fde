package dev.pinfold.mongo.values;

import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// The named arguments of a command, a stage or an operator.
public record Fields(String of, BsonDocument all) {
  /// Refuses names that are not known, so that none is passed over in silence.
  ///
  /// @param known with spaces between them
  public static Fields of(String of, BsonValue given, String known) {
    String spaced = " " + known + " ";
    for (String name : given.asDocument().keySet()) {
      if (name.contains(" ") || !spaced.contains(" " + name + " ")) {
        throw Code.UNKNOWN_FIELD.of("Pinfold knows no field '" + of + "." + name + "'");
      }
    }
    return new Fields(of, given.asDocument());
  }

  public boolean has(String name) {
    return !Values.isNothing(all.get(name, Values.MISSING));
  }

  public BsonValue value(String name) {
    BsonValue value = all.get(name);
    if (value == null) {
      throw Code.MISSING_FIELD.of("the field '" + of + "." + name + "' is missing");
    }
    return value;
  }

  public String text(String name) {
    return Values.text(value(name));
  }

  /// An empty one if there is none.
  public BsonDocument document(String name) {
    return has(name) ? value(name).asDocument() : new BsonDocument();
  }

  /// An empty one if there is none.
  public BsonArray array(String name) {
    return has(name) ? value(name).asArray() : new BsonArray();
  }

  public boolean flag(String name) {
    return has(name) && Values.isTrue(value(name));
  }

  /// A whole number that is not negative.
  public long count(String name, long otherwise) {
    return has(name) ? Numbers.count(value(name)) : otherwise;
  }

  /// One of some words, the first unless another is given.
  public String choice(String name, String... known) {
    BsonValue given = has(name) ? value(name) : Values.of(known[0]);
    Code.NOT_IMPLEMENTED.unless(
        given.isString() && List.of(known).contains(Values.text(given)),
        "for " + name + " Pinfold has " + String.join(", ", known));
    return Values.text(given);
  }
}
