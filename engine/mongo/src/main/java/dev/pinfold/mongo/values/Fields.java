package dev.pinfold.mongo.values;

import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// The named arguments of a command, a stage or an operator.
public record Fields(String of, BsonDocument all) {
  /// Wraps arguments and rejects unknown field names, so that none is silently ignored.
  ///
  /// @param known the accepted names, separated by spaces
  public static Fields of(String of, BsonValue given, String known) {
    String spaced = " " + known + " ";
    for (String name : given.asDocument().keySet()) {
      if (name.contains(" ") || !spaced.contains(" " + name + " ")) {
        throw Code.UNKNOWN_FIELD.of("unknown or unsupported field '" + of + "." + name + "'");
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

  /// Returns a document field, or an empty document if it is absent.
  public BsonDocument document(String name) {
    return has(name) ? value(name).asDocument() : new BsonDocument();
  }

  /// Returns an array field, or an empty array if it is absent.
  public BsonArray array(String name) {
    return has(name) ? value(name).asArray() : new BsonArray();
  }

  public boolean flag(String name) {
    return has(name) && Values.isTrue(value(name));
  }

  /// Returns a non-negative integer field, or the default if it is absent.
  public long count(String name, long otherwise) {
    return has(name) ? Numbers.count(value(name)) : otherwise;
  }

  /// Returns a string field that must have one of the given values. The first is the default.
  public String choice(String name, String... known) {
    BsonValue given = has(name) ? value(name) : Values.of(known[0]);
    Code.NOT_IMPLEMENTED.unless(
        given.isString() && List.of(known).contains(Values.text(given)),
        "unsupported value for " + name + "; supported values: " + String.join(", ", known));
    return Values.text(given);
  }
}
