package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// Resolves the path of a filter or sort. A path descends into the documents in an array, and a
/// numeric name also selects an element.
public final class PathResolver {
  private PathResolver() {}

  /// Returns the values at a path, with [Values#MISSING] for each document that lacks it.
  static List<BsonValue> ends(BsonValue value, List<String> path) {
    List<BsonValue> ends = new ArrayList<>(1);
    walk(value, path, 0, ends);
    return ends;
  }

  /// Returns the values at a path, with each array replaced by its elements.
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
