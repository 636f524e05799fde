package dev.pinfold.mongo.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.ibm.icu.text.RuleBasedCollator;
import dev.pinfold.base.Operation;
import dev.pinfold.documents.value.CodePoints;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonMinKey;
import org.bson.BsonNumber;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// The total order of BSON values. Types follow MongoDB's order, numbers compare by value, and
/// documents compare field by field.
///
/// @param collator the frozen ICU collator for strings, or null to compare them by code points
public record Collation(@Nullable RuleBasedCollator collator) implements Comparator<BsonValue> {
  public static final Collation SIMPLE = new Collation(null);
  private static final int MARKS_MAX = 1_000;

  /// The sort rank of each BSON type, indexed by type number.
  private static final int[] RANKS = {
    0, 3, 4, 5, 6, 7, 1, 8, 9, 10, 2, 12, 13, 14, 4, 15, 3, 11, 3, 3
  };

  /// Parses a collation document. Its `version` is ignored, because MongoDB has only one.
  public static Collation parse(BsonDocument given) {
    Fields fields =
        Fields.of(
            "collation",
            given,
            "locale strength caseLevel caseFirst numericOrdering alternate maxVariable normalization backwards version");
    return given.isEmpty() || fields.text("locale").equals("simple")
        ? SIMPLE
        : new Collation(Collators.of(fields));
  }

  /// Returns the collation that a new collection or view gets. MongoDB ignores the locale's
  /// defaults for three options there, but not in queries and indexes.
  public static BsonDocument ofCollection(BsonDocument given) {
    if (!(given.get("locale") instanceof BsonString locale) || locale.getValue().equals("simple")) {
      return given;
    }
    BsonDocument completed = Values.copy(given);
    Collators.neutralOptions(locale.getValue()).forEach(completed::putIfAbsent);
    return completed;
  }

  /// Returns the sort rank of a value's type. Range conditions match only within one rank.
  public static int rank(BsonValue value) {
    int type = value.getBsonType().getValue();
    if (type < RANKS.length) {
      return RANKS[type];
    }
    return value instanceof BsonMinKey ? 0 : RANKS.length;
  }

  /// Returns whether two values are equal, including their types and field order.
  public static boolean areIdentical(BsonValue a, BsonValue b) {
    return a.equals(b) && SIMPLE.compare(a, b) == 0;
  }

  public Set<BsonValue> set(List<BsonValue> values) {
    Set<BsonValue> set = new TreeSet<>(this);
    set.addAll(values);
    return set;
  }

  @Override
  public int compare(BsonValue a, BsonValue b) {
    Operation.progress(Operation.STEP + Values.length(a));
    if (rank(a) != rank(b)) {
      return Integer.compare(rank(a), rank(b));
    }
    return switch (a.getBsonType()) {
      case INT32, INT64, DOUBLE, DECIMAL128 -> Numbers.compare((BsonNumber) a, (BsonNumber) b);
      case STRING, SYMBOL -> texts(text(a), text(b));
      case DOCUMENT ->
          inTurn(
              a.asDocument().entrySet().iterator(),
              b.asDocument().entrySet().iterator(),
              this::members);
      case ARRAY -> inTurn(a.asArray().iterator(), b.asArray().iterator(), this);
      case BINARY ->
          Comparator.<BsonBinary>comparingInt(binary -> binary.getData().length)
              .thenComparingInt(binary -> binary.getType() & 0xFF)
              .thenComparing(BsonBinary::getData, Arrays::compareUnsigned)
              .compare(a.asBinary(), b.asBinary());
      case OBJECT_ID -> a.asObjectId().compareTo(b.asObjectId());
      case BOOLEAN -> a.asBoolean().compareTo(b.asBoolean());
      case DATE_TIME -> a.asDateTime().compareTo(b.asDateTime());
      case TIMESTAMP -> a.asTimestamp().compareTo(b.asTimestamp());
      default -> a.equals(b) ? 0 : a.toString().compareTo(b.toString());
    };
  }

  private static String text(BsonValue value) {
    return value.isString() ? Values.text(value) : value.asSymbol().getSymbol();
  }

  /// Returns bytes that sort as a string or symbol does.
  byte[] bytesOf(BsonValue value) {
    if (collator == null) {
      return text(value).getBytes(UTF_8);
    }
    requireFewMarks(text(value));
    return collator.getCollationKey(text(value)).toByteArray();
  }

  private int members(Map.Entry<String, BsonValue> a, Map.Entry<String, BsonValue> b) {
    int order = Integer.compare(rank(a.getValue()), rank(b.getValue()));
    order = order != 0 ? order : CodePoints.ORDER.compare(a.getKey(), b.getKey());
    return order != 0 ? order : compare(a.getValue(), b.getValue());
  }

  private static <T> int inTurn(Iterator<T> a, Iterator<T> b, Comparator<T> items) {
    while (a.hasNext() && b.hasNext()) {
      int order = items.compare(a.next(), b.next());
      if (order != 0) {
        return order;
      }
    }
    return Boolean.compare(a.hasNext(), b.hasNext());
  }

  private int texts(String a, String b) {
    if (collator == null) {
      return CodePoints.ORDER.compare(a, b);
    }
    requireFewMarks(a);
    requireFewMarks(b);
    // With caseLevel, ICU4J's direct comparison disagrees with its sort keys and with MongoDB, for
    // example on ß and ss.
    return collator.isCaseLevel()
        ? collator.getCollationKey(a).compareTo(collator.getCollationKey(b))
        : collator.compare(a, b);
  }

  /// Rejects a long run of combining marks, which ICU reorders in quadratic time.
  private static void requireFewMarks(String text) {
    if (text.length() <= MARKS_MAX) {
      return;
    }
    Operation.progress(16L * text.length());
    for (int at = 0, run = 0; at < text.length(); ) {
      int character = text.codePointAt(at);
      at += Character.charCount(character);
      int type = Character.getType(character);
      run =
          type == Character.NON_SPACING_MARK || type == Character.COMBINING_SPACING_MARK
              ? run + 1
              : 0;
      Code.BAD_VALUE.unless(
          run <= MARKS_MAX,
          "cannot collate a string with more than " + MARKS_MAX + " consecutive combining marks");
    }
  }
}
