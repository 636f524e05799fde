package dev.pinfold.mongo.values;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonBoolean;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonNumber;
import org.bson.BsonString;
import org.bson.BsonType;
import org.bson.BsonUndefined;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Makes, measures and reaches values.
public final class Values {
  /// What a path gives that leads nowhere.
  public static final BsonValue MISSING = new BsonUndefined();

  public static final int DOCUMENT_BYTES_MAX = 16 << 20;
  public static final int DEPTH_MAX = 180;

  /// By the numbers of types.
  private static final List<String> TYPES =
      List.of(
          "",
          "double",
          "string",
          "object",
          "array",
          "binData",
          "missing",
          "objectId",
          "bool",
          "date",
          "null",
          "regex",
          "dbPointer",
          "javascript",
          "symbol",
          "javascriptWithScope",
          "int",
          "timestamp",
          "long",
          "decimal");

  private Values() {}

  /// A document of names and values of Java or BSON; a member whose value is null is left out.
  public static BsonDocument document(@Nullable Object... namesAndValues) {
    BsonDocument document = new BsonDocument();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      Object value = namesAndValues[i + 1];
      if (value != null) {
        document.put(String.valueOf(namesAndValues[i]), of(value));
      }
    }
    return document;
  }

  public static BsonValue of(Object value) {
    return switch (value) {
      case BsonValue bson -> bson;
      case String text -> new BsonString(text);
      case Integer number -> new BsonInt32(number);
      case Long number -> new BsonInt64(number);
      case Double number -> new BsonDouble(number);
      case Boolean truth -> BsonBoolean.valueOf(truth);
      case Instant time -> new BsonDateTime(time.toEpochMilli());
      case byte[] bytes -> new BsonBinary(bytes);
      case Collection<?> items -> new BsonArray(items.stream().map(Values::of).toList());
      default -> throw new IllegalArgumentException("no value of BSON: " + value.getClass());
    };
  }

  /// Another document with the same members.
  public static BsonDocument copy(BsonDocument document) {
    BsonDocument copy = new BsonDocument();
    copy.putAll(document);
    return copy;
  }

  public static boolean isMissing(BsonValue value) {
    return value instanceof BsonUndefined;
  }

  /// Whether it is null or missing.
  public static boolean isNothing(BsonValue value) {
    return value.isNull() || isMissing(value);
  }

  public static BsonValue orNull(BsonValue value) {
    return isMissing(value) ? BsonNull.VALUE : value;
  }

  public static boolean isTrue(BsonValue value) {
    if (value.isBoolean()) {
      return value.asBoolean().getValue();
    }
    return value instanceof BsonNumber number ? number.doubleValue() != 0 : !isNothing(value);
  }

  /// Whether it is a document whose first name is that of an operator.
  public static boolean isOperator(BsonValue value) {
    return value instanceof BsonDocument document
        && !document.isEmpty()
        && document.getFirstKey().startsWith("$")
        && !document.getFirstKey().equals("$ref");
  }

  /// The name of the only member.
  public static String onlyName(BsonValue value) {
    Code.FAILED_TO_PARSE.unless(
        value.asDocument().size() == 1, "a stage or an operator stands alone in its document");
    return value.asDocument().getFirstKey();
  }

  public static String text(BsonValue value) {
    return value.asString().getValue();
  }

  public static String typeName(BsonType type) {
    if (type.getValue() < TYPES.size()) {
      return TYPES.get(type.getValue());
    }
    return type == BsonType.MIN_KEY ? "minKey" : "maxKey";
  }

  /// The names of a dotted path.
  public static List<String> path(String dotted) {
    List<String> names = List.of(dotted.split("\\.", DEPTH_MAX + 1));
    Code.OVERFLOW.unless(names.size() <= DEPTH_MAX, "a path has too many names");
    return names;
  }

  /// The position in an array that a name stands for; -1 if it is no number.
  public static int position(String name) {
    boolean isNumber =
        !name.isEmpty()
            && name.length() < 10
            && name.charAt(0) <= '9'
            && name.chars().allMatch(c -> c >= '0' && c <= '9');
    return isNumber ? Integer.parseInt(name) : -1;
  }

  /// The value at a path that leads through documents only.
  public static BsonValue at(BsonValue value, List<String> path) {
    BsonValue at = value;
    for (String name : path) {
      at = at instanceof BsonDocument document ? document.get(name, MISSING) : MISSING;
    }
    return at;
  }

  /// A copy with another value at a path, or without one if that is missing.
  public static BsonDocument with(BsonValue document, List<String> path, BsonValue value) {
    BsonDocument copy = document.isDocument() ? copy(document.asDocument()) : new BsonDocument();
    put(
        copy,
        path.getFirst(),
        path.size() == 1
            ? value
            : with(copy.get(path.getFirst(), MISSING), path.subList(1, path.size()), value));
    return copy;
  }

  /// Sets a member, or removes it if the value is missing.
  public static void put(BsonDocument document, String name, BsonValue value) {
    if (isMissing(value)) {
      document.remove(name);
    } else {
      document.put(name, value);
    }
  }

  /// About the bytes of a value.
  ///
  /// @throws CommandException if it is far larger or deeper than a document may be
  public static int size(BsonValue value) {
    return size(value, 0, 0);
  }

  private static int size(BsonValue value, int before, int depth) {
    Code.OVERFLOW.unless(depth <= DEPTH_MAX, "a value is nested too deeply");
    int size = before + 12;
    switch (value) {
      case BsonDocument document -> {
        for (Map.Entry<String, BsonValue> member : document.entrySet()) {
          size = size(member.getValue(), size + member.getKey().length(), depth + 1);
        }
      }
      case BsonArray array -> {
        for (BsonValue element : array) {
          size = size(element, size, depth + 1);
        }
      }
      case BsonString text -> size += text.getValue().length();
      case BsonBinary binary -> size += binary.getData().length;
      default -> {}
    }
    Code.B_S_O_N_OBJECT_TOO_LARGE.unless(
        size <= 2 * DOCUMENT_BYTES_MAX, "a value is larger than a document may be");
    return size;
  }
}
