package dev.pinfold.mongo.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.documents.value.Path;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNumber;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.types.ObjectId;
import org.jspecify.annotations.Nullable;

/// The `_id` of a document in the engine, whose ids are texts in no order. A string is its own id;
/// any other value becomes a text behind `$:` that equal values share. The value itself is the
/// member `$id`, whose index gives documents their order.
public final class Ids {
  static final String MEMBER = "$id";
  static final String INDEX = "_id_";

  private static final String MARK = "$:";
  private static final Pattern MADE =
      Pattern.compile("\\$:(?:o(\\p{XDigit}{24})|(-?\\d{1,18})|(\\{.*|\".*))");

  private Ids() {}

  static String key(BsonValue id) {
    return switch (id) {
      case BsonString text when !text.getValue().isEmpty() && !text.getValue().startsWith(MARK) ->
          text.getValue();
      case BsonObjectId object -> MARK + "o" + object.getValue().toHexString();
      default -> MARK + new String(StoredJson.write(plainest(id)), UTF_8);
    };
  }

  /// Whether a document can have it.
  static boolean fits(String key) {
    return key.getBytes(UTF_8).length <= EngineOptions.DEFAULT.idBytesMax();
  }

  /// The same value with each number in the narrowest type that has it.
  private static BsonValue plainest(BsonValue value) {
    return switch (value) {
      case BsonNumber number ->
          Stream.of(Numbers.narrow(number.longValue()), Values.of(number.doubleValue()))
              .filter(plain -> Collation.SIMPLE.compare(plain, number) == 0)
              .findFirst()
              .orElseGet(() -> Numbers.decimal(Numbers.exact(number).stripTrailingZeros()));
      case BsonArray array -> Values.of(array.stream().map(Ids::plainest).toList());
      case BsonDocument document -> {
        BsonDocument plain = Values.copy(document);
        plain.replaceAll((_, member) -> plainest(member));
        yield plain;
      }
      default -> value;
    };
  }

  /// The id of a document that is gone.
  static BsonValue of(String key) {
    Matcher made = MADE.matcher(key);
    if (!made.matches()) {
      return new BsonString(key);
    }
    return made.group(1) == null
        ? StoredJson.read(key.substring(MARK.length()).getBytes(UTF_8))
        : new BsonObjectId(new ObjectId(made.group(1)));
  }

  public static BsonValue of(BsonDocument document) {
    return document.get("_id", Values.MISSING);
  }

  /// A new document with its id first, which is made if it has none.
  public static BsonDocument identified(BsonDocument document) {
    BsonValue id = document.containsKey("_id") ? of(document) : new BsonObjectId();
    Code.INVALID_ID_FIELD.unless(
        !id.isArray() && !id.isRegularExpression() && !Values.isMissing(id),
        "an _id is no array, regular expression or undefined");
    Code.DOLLAR_PREFIXED_FIELD_NAME.unless(
        !Values.isOperator(id), "an _id has no name that begins with $");
    return renamed(document, "_id", "_id", id);
  }

  static byte[] write(BsonDocument document) {
    Code.DOLLAR_PREFIXED_FIELD_NAME.unless(
        !document.containsKey(MEMBER), "the name $id is Pinfold's at the top of a document");
    return StoredJson.write(renamed(document, "_id", MEMBER, of(document)));
  }

  static @Nullable BsonDocument read(String key, byte @Nullable [] json) {
    if (json == null) {
      return null;
    }
    BsonDocument stored = StoredJson.read(json).asDocument();
    BsonValue id = stored.get(MEMBER);
    // Who writes JSON may mean something else by it, as JSON Schema does.
    return id != null && key(id).equals(key)
        ? renamed(stored, MEMBER, "_id", id)
        : renamed(stored, "_id", "_id", of(key));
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

  /// A path as the engine has it.
  static Path path(List<String> names) {
    String[] stored = names.toArray(String[]::new);
    if (stored.length > 0 && stored[0].equals("_id")) {
      stored[0] = MEMBER;
    }
    return Path.of(stored);
  }
}
