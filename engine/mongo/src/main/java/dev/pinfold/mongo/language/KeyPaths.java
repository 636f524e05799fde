package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// The paths of a sort or an index. A document has a key for each element of an array on them, and
/// paths through one array take their values from the same element.
public record KeyPaths(List<List<String>> paths) {
  /// The value after the first `depth` names of a path.
  ///
  /// @param value null if the path does not exist
  /// @param isFinal whether the value belongs in the key, even if it is an array
  private record Place(@Nullable BsonValue value, List<String> path, int depth, boolean isFinal) {
    List<String> walked() {
      return path.subList(0, depth);
    }

    boolean isOpen() {
      return !isFinal && value instanceof BsonArray;
    }

    /// Follows the path to its end, or to an array whose elements must be tried in turn.
    Place advanced() {
      if (depth == path.size()) {
        return this;
      }
      String name = path.get(depth);
      if (!(value instanceof BsonArray array)) {
        return new Place(
                value instanceof BsonDocument document ? document.get(name) : null,
                path,
                depth + 1,
                false)
            .advanced();
      }
      int position = Values.position(name);
      if (position < 0 || position >= array.size()) {
        return this;
      }
      Code.BAD_VALUE.unless(
          array.stream().allMatch(element -> Values.isMissing(Values.at(element, List.of(name)))),
          "a number in the path of a sort or an index is both an array position and a field name");
      return new Place(array.get(position), path, depth + 1, depth + 1 == path.size()).advanced();
    }

    /// Continues with an element. An empty array has the element `undefined`, which sorts before
    /// null.
    Place in(BsonValue element) {
      return depth == path.size()
          ? new Place(element, path, depth, true)
          : new Place(element.isDocument() ? element : null, path, depth, false);
    }
  }

  public static KeyPaths of(BsonDocument pattern) {
    return new KeyPaths(pattern.keySet().stream().map(Values::path).toList());
  }

  /// Passes each key of a document to an action. A path that does not exist gives null.
  ///
  /// @param sparse whether to skip keys in which no path exists
  /// @param parallel the error code for paths that lead to different arrays
  public void forEach(
      BsonDocument document, boolean sparse, Code parallel, Consumer<List<BsonValue>> action) {
    visit(
        paths.stream().map(path -> new Place(document, path, 0, false)).toList(),
        sparse,
        parallel,
        action);
  }

  private static void visit(
      List<Place> from, boolean sparse, Code parallel, Consumer<List<BsonValue>> action) {
    Operation.progress((long) Operation.STEP * from.size());
    List<Place> places = from.stream().map(Place::advanced).toList();
    List<Place> open = places.stream().filter(Place::isOpen).toList();
    if (open.isEmpty()) {
      if (!sparse || places.stream().anyMatch(place -> place.value() != null)) {
        action.accept(
            places.stream()
                .<BsonValue>map(place -> Objects.requireNonNullElse(place.value(), BsonNull.VALUE))
                .toList());
      }
      return;
    }
    parallel.unless(
        open.stream().allMatch(place -> place.walked().equals(open.getFirst().walked())),
        "the paths of a sort or an index cannot lead to different arrays");
    BsonArray array = Objects.requireNonNull(open.getFirst().value()).asArray();
    for (BsonValue element : array.isEmpty() ? List.of(Values.MISSING) : array) {
      visit(
          places.stream().map(place -> place.isOpen() ? place.in(element) : place).toList(),
          sparse,
          parallel,
          action);
    }
  }
}
