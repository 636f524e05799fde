package dev.pinfold.mongo.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.documents.IndexCursor;
import dev.pinfold.documents.query.ComputedIndex;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.value.CodePoints;
import dev.pinfold.mongo.language.Filters;
import dev.pinfold.mongo.language.TextFields;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.SortKey;
import dev.pinfold.mongo.values.Values;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// A text index. It is a [ComputedIndex], so the engine writes its entries in the commit of each
/// document. An entry has three values: the key of the fields before the text, a term, and the
/// term's score in a form that sorts. This is a stored format.
///
/// @param name the name in the engine and in MongoDB
/// @param prefix the paths before the text, on which a query must have equality conditions
record TextIndex(String name, List<String> prefix, TextFields fields) {
  static final String FUNCTION = "mongodb-text";
  static final String OPTIONS = "weights default_language language_override textIndexVersion";
  private static final String TERM = "_fts";
  private static final BsonValue TEXT = Values.of("text");
  private static final int VERSION = 3;
  private static final int WEIGHT_MAX = 99_999;

  /// A longer key of the prefix is replaced by its hash, because each entry repeats it.
  private static final int PREFIX_CHARS_MAX = 100;

  static boolean isOne(Fields index) {
    return index.document("key").containsValue(TEXT);
  }

  /// Validates the specification of a text index and returns it as MongoDB lists it.
  static Fields normalized(Fields index) {
    BsonDocument key = new BsonDocument();
    Map<String, BsonValue> weights = new TreeMap<>(CodePoints.ORDER);
    for (Map.Entry<String, BsonValue> field : index.document("key").entrySet()) {
      if (field.getValue().equals(TEXT)) {
        require(
            !key.containsKey(TERM) || List.copyOf(key.keySet()).getLast().equals("_ftsx"),
            "its text fields must be adjacent");
        key.append(TERM, TEXT).append("_ftsx", Values.of(1));
        weights.put(field.getKey(), Values.of(1));
      } else {
        require(field.getValue().isNumber(), "its other fields must be ascending or descending");
        key.putIfAbsent(field.getKey(), field.getValue());
      }
    }
    weights.remove(TERM);
    if (Values.of(TextFields.WILDCARD).equals(index.all().get("weights"))) {
      weights.put(TextFields.WILDCARD, Values.of(1));
    } else {
      weights.putAll(index.document("weights"));
    }
    require(!weights.isEmpty(), "it has no text field");
    BsonDocument checked = new BsonDocument();
    weights.forEach((path, weight) -> checked.put(path, weight(path, weight)));
    require(!index.has("expireAfterSeconds"), "it cannot have a TTL");
    // The entries ignore a partial filter and the fields after the text.
    require(
        !index.flag("unique")
            || (!index.has("partialFilterExpression")
                && List.copyOf(key.keySet()).getLast().equals("_ftsx")),
        "a unique one cannot be partial or have fields after the text");
    require(
        Collation.parse(index.document("collation")).equals(Collation.SIMPLE),
        "it cannot have a collation");
    require(index.count("textIndexVersion", VERSION) == VERSION, "textIndexVersion must be 3");
    BsonDocument all = Values.copy(index.all()).append("key", key).append("weights", checked);
    all.keySet().removeAll(Set.of("collation", "textIndexVersion"));
    all.putIfAbsent("default_language", Values.of("english"));
    all.putIfAbsent("language_override", Values.of("language"));
    Fields normalized = new Fields("index", all.append("textIndexVersion", Values.of(VERSION)));
    require(
        normalized.text("language_override").matches("[^$.][^.]*"),
        "language_override must be a field name");
    TextFields _ = new TextFields(normalized);
    return normalized;
  }

  private static BsonValue weight(String path, BsonValue weight) {
    require(
        path.equals(TextFields.WILDCARD)
            || Values.path(path).stream().noneMatch(name -> name.isEmpty() || name.startsWith("$")),
        "invalid path " + path);
    require(
        weight.isNumber() && Numbers.real(weight) >= 1 && Numbers.real(weight) <= WEIGHT_MAX,
        "a weight must be between 1 and " + WEIGHT_MAX);
    return Values.of(weight.asNumber().intValue());
  }

  private static void require(boolean holds, String requirement) {
    Code.CANNOT_CREATE_INDEX.unless(holds, "invalid text index: " + requirement);
  }

  /// Returns the parts of a normalized specification that determine the entries.
  private static BsonDocument essentials(Fields index) {
    BsonDocument essentials = new BsonDocument();
    Stream.of("key", "weights", "default_language", "language_override")
        .forEach(name -> essentials.put(name, index.value(name)));
    return essentials;
  }

  /// Rejects a second text index, and another definition of the first.
  static void requireCompatible(Fields wanted, Fields known) {
    Code.INDEX_OPTIONS_CONFLICT.unless(
        !isOne(wanted)
            || !isOne(known)
            || (wanted.text("name").equals(known.text("name"))
                && Collation.SIMPLE.compare(essentials(wanted), essentials(known)) == 0),
        "a collection can have only one text index: drop " + known.text("name") + " first");
  }

  private static List<String> prefixOf(Fields index) {
    return index.document("key").keySet().stream().takeWhile(path -> !path.equals(TERM)).toList();
  }

  /// Returns the engine's definition of an index with a normalized specification.
  static ComputedIndex definition(Fields index) {
    Set<String> paths = index.document("weights").keySet();
    return new ComputedIndex(
        FUNCTION,
        3,
        new String(StoredJson.write(essentials(index)), UTF_8),
        paths.contains(TextFields.WILDCARD)
            ? List.of(ComputedIndex.ALL_FIELDS)
            : Stream.of(prefixOf(index), paths, List.of(index.text("language_override")))
                .flatMap(each -> each.stream())
                .map(path -> Values.path(path).getFirst())
                .map(field -> field.equals("_id") ? Ids.MEMBER : field)
                .distinct()
                .toList());
  }

  static TextIndex of(String name, ComputedIndex definition) {
    Fields index =
        new Fields(
            "index", StoredJson.read(definition.specification().getBytes(UTF_8)).asDocument());
    return new TextIndex(name, prefixOf(index), new TextFields(index));
  }

  /// Returns the text index of a collection, or null if it has none.
  static @Nullable TextIndex of(Catalog catalog, Namespace namespace) {
    if (catalog.has(namespace)) {
      for (IndexDefinition index : catalog.require(namespace).indexes()) {
        ComputedIndex computed = ComputedIndex.of(index);
        if (computed != null && computed.function().equals(FUNCTION)) {
          return of(index.name(), computed);
        }
      }
    }
    return null;
  }

  private String prefixKey(Function<String, BsonValue> values) {
    String key =
        prefix.stream()
            .map(path -> SortKey.of(Values.orNull(values.apply(path)), Collation.SIMPLE, false))
            .collect(Collectors.joining());
    return key.length() <= PREFIX_CHARS_MAX
        ? key
        : UUID.nameUUIDFromBytes(key.getBytes(UTF_8)).toString();
  }

  Stream<List<String>> entries(BsonDocument document) {
    String key =
        prefixKey(
            dotted -> {
              BsonValue value = document;
              for (String field : Values.path(dotted)) {
                value = Values.at(value, List.of(field));
                Code.CANNOT_BUILD_INDEX_KEYS.unless(
                    !value.isArray(), "the field " + dotted + " of a text index contains an array");
              }
              return value;
            });
    return fields.scores(document, _ -> true).entrySet().stream()
        .map(
            term ->
                List.of(
                    key,
                    term.getKey(),
                    HexFormat.of().toHexDigits(Double.doubleToLongBits(term.getValue()))));
  }

  static double score(IndexCursor entry) {
    return Double.longBitsToDouble(HexFormat.fromHexDigitsToLong((String) entry.value(2)));
  }

  /// Returns the first value of the entries that a filter can match.
  String prefixKey(BsonDocument filter) {
    return prefixKey(
        path ->
            Filters.conjuncts(filter)
                .filter(condition -> condition.getKey().equals(path))
                .map(condition -> Filters.wanted(condition.getValue()))
                .filter(values -> values != null && values.size() == 1)
                .flatMap(List::stream)
                .findFirst()
                .orElseThrow(
                    () ->
                        Code.NO_QUERY_EXECUTION_PLANS.of(
                            "the text index requires an equality condition on " + path)));
  }
}
