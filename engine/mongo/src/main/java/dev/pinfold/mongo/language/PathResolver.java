package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Resolves the path of a filter or sort. A path descends into the documents in an array, and a
/// numeric name also selects an element.
public final class PathResolver {
  private PathResolver() {}

  /// Returns the values at a path, with [Values#MISSING] for each document that lacks it.
  static List<BsonValue> ends(BsonValue value, List<String> path) {
    List<BsonValue> ends = new ArrayList<>(1);
    walk(value, path, 0, ends, null);
    return ends;
  }

  /// Returns the values at a path, with each array replaced by its elements.
  public static Stream<BsonValue> elements(BsonValue value, List<String> path) {
    return ends(value, path).stream()
        .flatMap(end -> end.isArray() ? end.asArray().stream() : Stream.of(end));
  }

  /// Returns the only value at a path, in which a number selects an element of an array.
  static BsonValue one(BsonValue value, List<String> path) {
    BsonValue at = value;
    for (String name : path) {
      int position = Values.position(name);
      at =
          at instanceof BsonArray array && position >= 0 && position < array.size()
              ? array.get(position)
              : Values.at(at, List.of(name));
    }
    return at;
  }

  /// @param visited the visits below the first numeric name on an array, or null above it
  private static void walk(
      BsonValue value,
      List<String> path,
      int depth,
      List<BsonValue> ends,
      @Nullable Visits visited) {
    Operation.progress(Operation.STEP);
    if (depth == path.size()) {
      ends.add(value);
    } else if (value instanceof BsonDocument document) {
      walk(document.get(path.get(depth), Values.MISSING), path, depth + 1, ends, visited);
    } else if (!(value instanceof BsonArray array)) {
      ends.add(Values.MISSING);
    } else if (visited == null || visited.isFirst(array, depth)) {
      int position = Values.position(path.get(depth));
      Visits below = visited == null && position >= 0 ? new Visits() : visited;
      for (BsonValue element : array) {
        if (element.isDocument()) {
          walk(element, path, depth, ends, below);
        }
      }
      if (position >= 0
          && position < array.size()
          && (depth + 1 == path.size()
              || array.get(position).isDocument()
              || array.get(position).isArray())) {
        BsonValue element = array.get(position);
        if (depth + 1 == path.size() && element instanceof BsonArray inner) {
          Operation.progress(inner.size());
          ends.add(new Selected(inner));
        } else {
          walk(element, path, depth + 1, ends, below);
        }
      }
    }
  }

  /// An array that the last name of a path selects by its position. A comparison does not look at
  /// its elements.
  static final class Selected extends BsonArray {
    Selected(BsonArray array) {
      super(array);
    }
  }

  /// The arrays that a walk has entered, and at which names of the path. A numeric name is both a
  /// position and a field name, so exponentially many routes can lead to one array.
  static final class Visits {
    private final IdentityHashMap<BsonArray, BitSet> depths = new IdentityHashMap<>(2);

    boolean isFirst(BsonArray array, int depth) {
      BitSet seen = depths.computeIfAbsent(array, _ -> new BitSet());
      boolean isFirst = !seen.get(depth);
      seen.set(depth);
      return isFirst;
    }
  }
}
