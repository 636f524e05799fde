package dev.pinfold.mongo.store;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Values;
import java.util.regex.Pattern;
import org.bson.BsonDocument;

/// A MongoDB database and collection name. The engine stores the collection as
/// `DATABASE.COLLECTION`. Engine collections without a dot belong to `test`, the default database
/// of drivers.
public record Namespace(String database, String collection) {
  private static final String USUAL = "test";
  private static final Pattern DATABASE = Pattern.compile("[^/\\\\. \"$*\\x00]{1,63}");

  /// Validates a database name given by a client.
  public static void checkDatabase(String database) {
    if (!DATABASE.matcher(database).matches()) {
      throw Code.INVALID_NAMESPACE.of("invalid database name: " + database);
    }
  }

  /// Validates a namespace given by a client.
  public static Namespace checked(String database, String collection) {
    checkDatabase(database);
    if (collection.isEmpty() || collection.contains("$") || collection.contains("\0")) {
      throw Code.INVALID_NAMESPACE.of("invalid collection name: " + database + "." + collection);
    }
    return new Namespace(database, collection);
  }

  /// Returns the namespace of an engine collection.
  public static Namespace of(String name) {
    int dot = name.indexOf('.');
    return dot < 0
        ? new Namespace(USUAL, name)
        : new Namespace(name.substring(0, dot), name.substring(dot + 1));
  }

  /// Returns the collection's name in the engine.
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
