package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// The values that a path of a filter or sort leads to: through the documents of an array, and to
/// the element that a number names.
public final class Reach {
  private Reach() {}

  /// The values at the end of a path; [Values#MISSING] for each document that lacks it.
  static List<BsonValue> ends(BsonValue value, List<String> path) {
    List<BsonValue> ends = new ArrayList<>(1);
    walk(value, path, 0, ends);
    return ends;
  }

  /// The same, with the elements of arrays in their place.
  public static Stream<BsonValue> elements(BsonValue value, List<String> path) {
    return ends(value, path).stream()
        .flatMap(end -> end.isArray() ? end.asArray().stream() : Stream.of(end));
  }

  private static void walk(BsonValue value, List<String> path, int depth, List<BsonValue> ends) {
    if (depth == path.size()) {
      ends.add(value);
    } else if (value instanceof BsonDocument document) {
      walk(document.get(path.get(depth), Values.MISSING), path, depth + 1, ends);
    } else if (value instanceof BsonArray array) {
      array.stream()
          .filter(BsonValue::isDocument)
          .forEach(element -> walk(element, path, depth, ends));
      int position = Values.position(path.get(depth));
      if (position >= 0 && position < array.size()) {
        walk(array.get(position), path, depth + 1, ends);
      }
    } else {
      ends.add(Values.MISSING);
    }
  }
}
