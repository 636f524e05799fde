package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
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
  /// @param inArray whether an array position has selected an element that is an array
  private record Place(
      @Nullable BsonValue value, List<String> path, int depth, boolean isFinal, boolean inArray) {
    boolean isOpen() {
      return !isFinal && value instanceof BsonArray;
    }

    /// Returns whether two open places are at one array. One of them may have reached it by a
    /// position, as `b.0.x` reaches the first of the arrays `b.x`.
    @SuppressWarnings("ReferenceEquality") // Equal arrays in different elements are parallel.
    boolean isAtSameArray(Place other) {
      return followed().equals(other.followed())
          || (value == other.value && fieldNames().equals(other.fieldNames()));
    }

    private List<String> followed() {
      return path.subList(0, depth);
    }

    private List<String> fieldNames() {
      return followed().stream().filter(name -> Values.position(name) < 0).toList();
    }

    /// Follows the path to its end, or to an array.
    Place advanced() {
      if (depth == path.size() || value instanceof BsonArray) {
        return this;
      }
      BsonValue next =
          value instanceof BsonDocument document ? document.get(path.get(depth)) : null;
      return new Place(next, path, depth + 1, false, inArray).advanced();
    }

    /// Returns whether the next name of the path is a position in an array.
    boolean selectsFrom(BsonArray array) {
      int position = depth == path.size() ? -1 : Values.position(path.get(depth));
      return position >= 0 && position < array.size();
    }

    /// Continues with an element. An empty array has the element `undefined`, which sorts before
    /// null.
    ///
    /// @param whole whether a path that ends at the array takes the array, not the element
    Place in(BsonArray array, BsonValue element, boolean whole) {
      if (depth == path.size()) {
        return new Place(whole ? array : element, path, depth, true, false);
      }
      if (!selectsFrom(array)) {
        return new Place(element.isDocument() ? element : null, path, depth, false, false)
            .advanced();
      }
      BsonValue selected = array.get(Values.position(path.get(depth)));
      return new Place(selected, path, depth + 1, false, selected.isArray()).advanced();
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
    List<Place> places = new ArrayList<>(paths.size());
    for (List<String> path : paths) {
      places.add(new Place(document, path, 0, false, false).advanced());
    }
    visit(places, sparse, parallel, action);
  }

  private static void visit(
      List<Place> places, boolean sparse, Code parallel, Consumer<List<BsonValue>> action) {
    Operation.progress((long) Operation.STEP * places.size());
    List<Place> open = new ArrayList<>(0);
    List<BsonValue> key = new ArrayList<>(places.size());
    boolean exists = false;
    for (Place place : places) {
      if (place.isOpen()) {
        open.add(place);
      }
      key.add(Objects.requireNonNullElse(place.value(), BsonNull.VALUE));
      exists |= place.value() != null;
    }
    if (open.isEmpty()) {
      if (exists || !sparse) {
        action.accept(key);
      }
      return;
    }
    BsonArray array = Objects.requireNonNull(open.getFirst().value()).asArray();
    parallel.unless(
        open.stream().allMatch(open.getFirst()::isAtSameArray),
        "the paths of a sort or an index cannot lead to different arrays");
    List<Place> selecting = open.stream().filter(place -> place.selectsFrom(array)).toList();
    for (Place place : selecting) {
      List<String> name = List.of(place.path().get(place.depth()));
      Operation.progress((long) Operation.STEP * array.size());
      Code.BAD_VALUE.unless(
          array.stream().allMatch(element -> Values.isMissing(Values.at(element, name))),
          "a number in the path of a sort or an index is both an array position and a field name");
    }
    boolean whole = !array.isEmpty() && open.stream().anyMatch(Place::inArray);
    // If all paths name a position, every element gives the same keys.
    boolean once = array.isEmpty() || selecting.size() == open.size();
    for (BsonValue element : once ? List.of(Values.MISSING) : array) {
      visit(
          places.stream()
              .map(place -> place.isOpen() ? place.in(array, element, whole) : place)
              .toList(),
          sparse,
          parallel,
          action);
    }
  }
}
