package dev.pinfold.mongo.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.documents.value.ValueType;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Decimals;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonNumber;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.types.ObjectId;
import org.jspecify.annotations.Nullable;

/// Maps MongoDB's `_id` to the engine's ids, which are unordered strings. A string is its own id.
/// Any other value becomes `$:` followed by an encoding that equal values share. The original value
/// is stored in the field `$id`, whose index orders the documents.
public final class Ids {
  static final String MEMBER = "$id";
  static final String INDEX = "_id_";

  /// The stored name of a document's own field `$id`. BSON does not allow this name.
  private static final String ESCAPED = "$id\0";

  private static final String MARK = "$:";
  private static final Pattern MADE =
      Pattern.compile("\\$:(?:o(\\p{XDigit}{24})|(-?\\d{1,18})|(\\{.*|\".*))");

  private Ids() {}

  static String key(BsonValue id) {
    return switch (id) {
      case BsonString text when !text.getValue().isEmpty() && !text.getValue().startsWith(MARK) ->
          text.getValue();
      case BsonInt32 number -> MARK + number.getValue();
      case BsonInt64 number -> MARK + number.getValue();
      case BsonObjectId object -> MARK + "o" + object.getValue().toHexString();
      default -> MARK + new String(StoredJson.write(plainest(id)), UTF_8);
    };
  }

  /// Returns whether a key is within the engine's size limit for ids.
  static boolean fits(String key) {
    return key.getBytes(UTF_8).length <= EngineOptions.DEFAULT.idBytesMax();
  }

  /// Converts each number in a value to the narrowest type that represents it exactly.
  private static BsonValue plainest(BsonValue value) {
    return switch (value) {
      case BsonNumber number ->
          Stream.of(Numbers.narrow(number.longValue()), Values.of(number.doubleValue()))
              .filter(plain -> Collation.SIMPLE.compare(plain, number) == 0)
              .findFirst()
              .orElseGet(() -> Decimals.of(Numbers.exact(number).stripTrailingZeros(), false));
      case BsonArray array -> Values.of(array.stream().map(Ids::plainest).toList());
      case BsonDocument document -> {
        BsonDocument plain = Values.copy(document);
        plain.replaceAll((_, member) -> plainest(member));
        yield plain;
      }
      default -> value;
    };
  }

  /// Reconstructs an `_id` from a key, for example for a deleted document.
  static BsonValue of(String key) {
    if (!key.startsWith(MARK)) {
      return new BsonString(key);
    }
    Matcher made = MADE.matcher(key);
    if (!made.matches()) {
      return new BsonString(key);
    }
    if (made.group(2) != null) {
      return Numbers.narrow(Long.parseLong(made.group(2)));
    }
    return made.group(1) == null
        ? StoredJson.read(key.substring(MARK.length()).getBytes(UTF_8))
        : new BsonObjectId(new ObjectId(made.group(1)));
  }

  public static BsonValue of(BsonDocument document) {
    return document.get("_id", Values.MISSING);
  }

  /// Returns a document for insertion with `_id` first, generating the id if it is missing.
  public static BsonDocument identified(BsonDocument document) {
    BsonValue id = document.containsKey("_id") ? of(document) : new BsonObjectId();
    Code.INVALID_ID_FIELD.unless(
        !id.isArray() && !id.isRegularExpression() && !Values.isMissing(id),
        "_id must not be an array, a regular expression or undefined");
    Code.DOLLAR_PREFIXED_FIELD_NAME.unless(
        !Values.isOperator(id), "field names in _id must not start with $");
    return renamed(document, "_id", "_id", id);
  }

  static byte[] write(BsonDocument document) {
    return StoredJson.write(
        renamed(withName(document, MEMBER, ESCAPED), "_id", MEMBER, of(document)));
  }

  static @Nullable BsonDocument read(String key, @Nullable ValueReader packed) {
    if (packed == null) {
      return null;
    }
    StoredJson.reserve(packed);
    return packed.type() == ValueType.OBJECT && packed.size() <= LazyDocument.BYTES_MAX
        ? new LazyDocument(key, packed)
        : identify(key, StoredJson.decode(packed).asDocument());
  }

  /// Returns a stored document as a client sees it, with `_id` first.
  static BsonDocument identify(String key, BsonDocument stored) {
    BsonValue id = stored.get(MEMBER);
    return id != null && isOwn(key, id)
        ? withName(renamed(stored, MEMBER, "_id", id), ESCAPED, MEMBER)
        : renamed(stored, "_id", "_id", of(key));
  }

  /// Returns the `_id` of a stored document, given its field `$id`.
  static BsonValue of(String key, @Nullable BsonValue member) {
    return member != null && isOwn(key, member) ? member : of(key);
  }

  /// A client that writes plain JSON may use `$id` for something else, as JSON Schema does.
  private static boolean isOwn(String key, BsonValue member) {
    return key(member).equals(key);
  }

  /// Renames a field in its place, if the document has it.
  private static BsonDocument withName(BsonDocument document, String from, String to) {
    if (!document.containsKey(from)) {
      return document;
    }
    BsonDocument copy = new BsonDocument();
    document.forEach((name, value) -> copy.put(name.equals(from) ? to : name, value));
    return copy;
  }

  private static BsonDocument renamed(BsonDocument document, String from, String to, BsonValue id) {
    BsonDocument renamed = new BsonDocument(to, id);
    document.forEach(
        (name, value) -> {
          if (!name.equals(from)) {
            renamed.put(name, value);
          }
        });
    return renamed;
  }

  /// Converts a path to the engine's form.
  static Path path(List<String> names) {
    String[] stored = names.toArray(String[]::new);
    if (stored.length > 0 && stored[0].equals("_id")) {
      stored[0] = MEMBER;
    } else if (stored.length > 0 && stored[0].equals(MEMBER)) {
      stored[0] = ESCAPED;
    }
    return Path.of(stored);
  }
}
