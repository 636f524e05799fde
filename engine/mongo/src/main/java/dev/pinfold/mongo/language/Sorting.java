package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonNumber;
import org.bson.BsonValue;

/// A stable in-memory sort. A missing value sorts as null. An array sorts as its smallest element,
/// or as its largest in a descending sort.
public final class Sorting {
  private static final int KEYS_MAX = 32;

  private record Key(List<String> path, Comparator<BsonValue> order) {}

  private record Keyed(List<BsonValue> values, long number, BsonDocument document) {}

  private final List<Key> keys;
  private final Context context;

  public Sorting(BsonDocument given, Context context) {
    Code.BAD_VALUE.unless(given.size() <= KEYS_MAX, "a sort has too many keys");
    this.keys =
        given.entrySet().stream()
            .map(key -> new Key(Values.path(key.getKey()), directed(key.getValue(), context)))
            .toList();
    this.context = context;
  }

  private static Comparator<BsonValue> directed(BsonValue direction, Context context) {
    Code.BAD_VALUE.unless(
        direction instanceof BsonNumber && Math.abs(Numbers.real(direction)) == 1,
        "a sort direction must be 1 or -1");
    return Numbers.real(direction) > 0 ? context.collation() : context.collation().reversed();
  }

  /// Returns a comparator for array elements, by value or by paths in them.
  static Comparator<BsonValue> ofElements(BsonValue given, Context context) {
    if (!given.isDocument()) {
      return directed(given, context);
    }
    Sorting sorting = new Sorting(given.asDocument(), context);
    return Comparator.comparing(
        element ->
            sorting.keys.stream()
                .map(key -> Values.orNull(Values.at(element, key.path())))
                .toList(),
        sorting::compare);
  }

  private int compare(List<BsonValue> a, List<BsonValue> b) {
    int order = 0;
    for (int i = 0; i < keys.size() && order == 0; i++) {
      order = keys.get(i).order().compare(a.get(i), b.get(i));
    }
    return order;
  }

  /// Returns the smallest sort key. Paths through one array take their values from the same
  /// element.
  private List<BsonValue> smallest(List<Place> from) {
    Operation.progress((long) Operation.STEP * from.size());
    List<Place> places = from.stream().map(Place::advanced).toList();
    List<Place> open = places.stream().filter(Place::isOpen).toList();
    if (open.isEmpty()) {
      return places.stream().map(Place::value).toList();
    }
    Code.BAD_VALUE.unless(
        open.stream().allMatch(place -> place.walked().equals(open.getFirst().walked())),
        "cannot sort by paths that lead to different arrays");
    BsonArray array = open.getFirst().value().asArray();
    return (array.isEmpty() ? Stream.of(Values.MISSING) : array.stream())
        .map(
            element ->
                smallest(
                    places.stream()
                        .map(place -> place.isOpen() ? place.in(element) : place)
                        .toList()))
        .min(this::compare)
        .orElseThrow();
  }

  /// The value after the first `depth` names of a sort path.
  ///
  /// @param isFinal whether the value is the sort key, even if it is an array
  private record Place(BsonValue value, List<String> path, int depth, boolean isFinal) {
    List<String> walked() {
      return path.subList(0, depth);
    }

    boolean isOpen() {
      return !isFinal && value.isArray();
    }

    /// Follows the path to its end, or to an array whose elements must be tried in turn.
    Place advanced() {
      if (depth == path.size()) {
        return this;
      }
      String name = path.get(depth);
      if (!(value instanceof BsonArray array)) {
        return new Place(Values.orNull(Values.at(value, List.of(name))), path, depth + 1, false)
            .advanced();
      }
      int position = Values.position(name);
      if (position < 0 || position >= array.size()) {
        return this;
      }
      Code.BAD_VALUE.unless(
          array.stream().allMatch(element -> Values.isMissing(Values.at(element, List.of(name)))),
          "a number in a sort path is both an array position and a field name");
      return new Place(array.get(position), path, depth + 1, depth + 1 == path.size()).advanced();
    }

    /// Continues with an element. That of an empty array is missing, which sorts before null.
    Place in(BsonValue element) {
      return depth == path.size()
          ? new Place(element, path, depth, true)
          : new Place(element.isDocument() ? element : BsonNull.VALUE, path, depth, false);
    }
  }

  /// Returns the first documents in sort order, keeping no others in memory.
  public Stream<BsonDocument> first(long wanted, Stream<BsonDocument> documents) {
    TreeSet<Keyed> kept =
        new TreeSet<>(
            Comparator.comparing(Keyed::values, this::compare).thenComparingLong(Keyed::number));
    AtomicLong numbers = new AtomicLong();
    long entryBytes = MemoryBudget.FIELD_BYTES + (long) Long.BYTES * keys.size();
    documents.forEachOrdered(
        document -> {
          context.memory().reserve(entryBytes);
          kept.add(
              new Keyed(
                  smallest(
                      keys.stream().map(key -> new Place(document, key.path(), 0, false)).toList()),
                  numbers.incrementAndGet(),
                  context.memory().hold(document)));
          if (kept.size() > wanted) {
            context.memory().release(kept.removeLast().document());
            context.memory().release(entryBytes);
          }
        });
    return kept.stream().map(Keyed::document);
  }
}
