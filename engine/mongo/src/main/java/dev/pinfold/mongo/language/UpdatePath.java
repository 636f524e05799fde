package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Values;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonValue;

/// Changes the values at an update path, copying every container along the path.
///
/// @param filters the array filters by their names in paths, such as `$[]` and `$[big]`
/// @param unsets whether a path through a value without fields is ignored instead of rejected
record UpdatePath(
    List<String> path,
    Map<String, Predicate<BsonValue>> filters,
    UnaryOperator<BsonValue> change,
    boolean unsets) {
  private static final int PADDING_MAX = 1_500_000;

  BsonDocument in(BsonDocument document) {
    return in(document, 0).asDocument();
  }

  private BsonValue in(BsonValue value, int depth) {
    if (depth == path.size()) {
      return change.apply(value);
    }
    String name = path.get(depth);
    Predicate<BsonValue> filter = filters.get(name);
    if (filter != null) {
      Code.BAD_VALUE.unless(
          value.isArray(), "expected an array before " + name + " in " + String.join(".", path));
      return Expressions.array(
          value.asArray().stream()
              .map(element -> filter.test(element) ? in(element, depth + 1) : element));
    }
    if (value instanceof BsonArray array && Values.position(name) >= 0) {
      return inArray(array, Values.position(name), depth);
    }
    BsonValue changed = in(Values.at(value, List.of(name)), depth + 1);
    if (!value.isDocument() && Values.isMissing(changed) && (unsets || Values.isMissing(value))) {
      return value;
    }
    if (!value.isDocument() && !Values.isMissing(value)) {
      throw Code.PATH_NOT_VIABLE.of(
          "cannot create field '"
              + name
              + "' of "
              + String.join(".", path)
              + " in a value of type "
              + Values.typeName(value.getBsonType()));
    }
    return Values.with(value, List.of(name), changed);
  }

  private BsonValue inArray(BsonArray array, int position, int depth) {
    BsonValue changed =
        in(position < array.size() ? array.get(position) : Values.MISSING, depth + 1);
    if (position >= array.size() && Values.isMissing(changed)) {
      return array;
    }
    Code.BAD_VALUE.unless(
        position - array.size() < PADDING_MAX, "the index is too far past the end of the array");
    BsonArray copy = new BsonArray(array);
    copy.addAll(Collections.nCopies(Math.max(0, position + 1 - array.size()), BsonNull.VALUE));
    copy.set(position, Values.orNull(changed));
    return copy;
  }
}
