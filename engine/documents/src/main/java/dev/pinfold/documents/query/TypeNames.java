package dev.pinfold.documents.query;

import dev.pinfold.documents.value.ValueType;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/// Resolves the type names of `$type`: MongoDB's aliases and numbers, and the labels of
/// [ValueType]. All integers have one type, and all other numbers have another.
final class TypeNames {

  /// What it knows, for messages.
  static final String KNOWN =
      "null, bool, int, long, double, decimal, number, string, object and array, and their BSON type numbers";

  private TypeNames() {}

  /// The types of a name or number; none if it is unknown.
  static Set<ValueType> types(Given given) {
    String text = given.text();
    Long number = given.integer();
    String name = text != null ? text : number != null ? number.toString() : "";
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "null", "10" -> EnumSet.of(ValueType.NULL);
      case "bool", "boolean", "8" -> EnumSet.of(ValueType.BOOLEAN);
      case "int", "long", "integer", "16", "18" -> EnumSet.of(ValueType.INTEGER);
      case "double", "decimal", "1", "19" -> EnumSet.of(ValueType.DECIMAL);
      case "number" -> EnumSet.of(ValueType.INTEGER, ValueType.DECIMAL);
      case "string", "2" -> EnumSet.of(ValueType.STRING);
      case "object", "3" -> EnumSet.of(ValueType.OBJECT);
      case "array", "4" -> EnumSet.of(ValueType.ARRAY);
      default -> EnumSet.noneOf(ValueType.class);
    };
  }
}
