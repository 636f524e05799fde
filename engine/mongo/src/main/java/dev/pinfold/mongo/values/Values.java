package dev.pinfold.mongo.values;

import dev.pinfold.base.Operation;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonBoolean;
import org.bson.BsonDateTime;
import org.bson.BsonDbPointer;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonJavaScript;
import org.bson.BsonJavaScriptWithScope;
import org.bson.BsonNull;
import org.bson.BsonNumber;
import org.bson.BsonRegularExpression;
import org.bson.BsonString;
import org.bson.BsonSymbol;
import org.bson.BsonType;
import org.bson.BsonUndefined;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Helpers for creating, measuring and navigating BSON values.
public final class Values {
  /// The value of a path that does not exist.
  public static final BsonValue MISSING = new BsonUndefined();

  public static final int DOCUMENT_BYTES_MAX = 16 << 20;
  public static final int DEPTH_MAX = 180;
  private static final int PATH_CHARS_MAX = 4_096;

  /// The type names, indexed by BSON type number.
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

  /// Builds a document from alternating names and Java or BSON values. Null values are omitted.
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
      default -> throw new IllegalArgumentException("cannot convert to BSON: " + value.getClass());
    };
  }

  /// Returns a shallow copy of a document.
  public static BsonDocument copy(BsonDocument document) {
    Operation.progress((long) Operation.STEP * document.size());
    BsonDocument copy = new BsonDocument();
    copy.putAll(document);
    return copy;
  }

  public static boolean isMissing(BsonValue value) {
    return value instanceof BsonUndefined;
  }

  /// Returns whether a value is null or missing.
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

  /// Returns whether a value is a document whose first field is an operator.
  public static boolean isOperator(BsonValue value) {
    return value instanceof BsonDocument document
        && !document.isEmpty()
        && document.getFirstKey().startsWith("$")
        && !document.getFirstKey().equals("$ref");
  }

  /// Returns the name of a document's only field.
  public static String onlyName(BsonValue value) {
    Code.FAILED_TO_PARSE.unless(
        value.asDocument().size() == 1, "a stage or operator document must have exactly one field");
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

  /// Splits a dotted path into field names.
  public static List<String> path(String dotted) {
    Code.OVERFLOW.unless(
        dotted.length() <= PATH_CHARS_MAX,
        "a field path exceeds " + PATH_CHARS_MAX + " characters");
    Operation.progress(Operation.STEP + dotted.length());
    List<String> names = List.of(dotted.split("\\.", DEPTH_MAX + 1));
    Code.OVERFLOW.unless(names.size() <= DEPTH_MAX, "a field path is nested too deeply");
    return names;
  }

  /// Returns the array index that a field name denotes, or -1 if the name is not a number.
  public static int position(String name) {
    boolean isNumber =
        !name.isEmpty()
            && name.length() < 10
            && name.charAt(0) <= '9'
            && name.chars().allMatch(c -> c >= '0' && c <= '9');
    return isNumber ? Integer.parseInt(name) : -1;
  }

  /// Returns the value at a path, without descending into arrays.
  public static BsonValue at(BsonValue value, List<String> path) {
    BsonValue at = value;
    for (String name : path) {
      at = at instanceof BsonDocument document ? document.get(name, MISSING) : MISSING;
    }
    return at;
  }

  /// Returns a copy with the value at a path replaced, or removed if the new value is missing.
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

  /// Sets a field, or removes it if the value is missing.
  public static void put(BsonDocument document, String name, BsonValue value) {
    if (isMissing(value)) {
      document.remove(name);
    } else {
      document.put(name, value);
    }
  }

  /// Returns the number of characters or bytes in a value that is neither a document nor an array.
  public static int length(BsonValue value) {
    return switch (value) {
      case BsonString text -> text.getValue().length();
      case BsonBinary binary -> binary.getData().length;
      case BsonSymbol symbol -> symbol.getSymbol().length();
      case BsonRegularExpression regex -> regex.getPattern().length() + regex.getOptions().length();
      case BsonJavaScript code -> code.getCode().length();
      case BsonJavaScriptWithScope code -> code.getCode().length() + size(code.getScope());
      case BsonDbPointer pointer -> pointer.getNamespace().length();
      default -> 0;
    };
  }

  /// Estimates the encoded size of a value.
  ///
  /// @throws CommandException if the value is far larger or deeper than a document may be
  public static int size(BsonValue value) {
    int size = size(value, 0, 0);
    Operation.progress(size);
    return size;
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
      default -> size += length(value);
    }
    Code.B_S_O_N_OBJECT_TOO_LARGE.unless(
        size <= 2 * DOCUMENT_BYTES_MAX, "a value exceeds the maximum document size");
    return size;
  }
}
