package dev.pinfold.mongo.store;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Values;
import java.util.regex.Pattern;
import org.bson.BsonDocument;

/// A collection of a database. The engine has it as `DATABASE.COLLECTION`; its collections without
/// a dot are those of `test`, which drivers use unless they are told another.
public record Namespace(String database, String collection) {
  private static final String USUAL = "test";
  private static final Pattern DATABASE = Pattern.compile("[^/\\\\. \"$*\\x00]{1,63}");

  /// One that a client names.
  public static Namespace checked(String database, String collection) {
    if (!DATABASE.matcher(database).matches()
        || collection.isEmpty()
        || collection.contains("$")
        || collection.contains("\0")) {
      throw Code.INVALID_NAMESPACE.of(
          "this is no name of a collection: " + database + "." + collection);
    }
    return new Namespace(database, collection);
  }

  /// That of a collection of the engine.
  public static Namespace of(String name) {
    int dot = name.indexOf('.');
    return dot < 0
        ? new Namespace(USUAL, name)
        : new Namespace(name.substring(0, dot), name.substring(dot + 1));
  }

  /// Its name in the engine.
  String stored() {
    return database.equals(USUAL) && !collection.contains(".") ? collection : toString();
  }

  BsonDocument toDocument() {
    return Values.document("db", database, "coll", collection.isEmpty() ? null : collection);
  }

  @Override
  public String toString() {
    return database + "." + collection;
  }
}
