package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonNumber;
import org.bson.BsonValue;

/// A stable in-memory sort. A missing value sorts as null. An array sorts as its smallest element,
/// or as its largest in a descending sort.
public final class Sorting {
  private static final int KEYS_MAX = 32;

  private record Key(List<String> path, Comparator<BsonValue> order) {}

  private record Keyed(List<BsonValue> values, long number, BsonDocument document) {}

  private final List<Key> keys;
  private final KeyPaths paths;
  private final Context context;

  public Sorting(BsonDocument given, Context context) {
    Code.BAD_VALUE.unless(given.size() <= KEYS_MAX, "a sort has too many keys");
    this.keys =
        given.entrySet().stream()
            .map(key -> new Key(Values.path(key.getKey()), directed(key.getValue(), context)))
            .toList();
    this.paths = KeyPaths.of(given);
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

  private List<BsonValue> smallestKey(BsonDocument document) {
    List<BsonValue> smallest = new ArrayList<>(keys.size());
    paths.forEach(
        document,
        false,
        Code.BAD_VALUE,
        key -> {
          if (smallest.isEmpty() || compare(key, smallest) < 0) {
            smallest.clear();
            smallest.addAll(key);
          }
        });
    return smallest;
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
                  smallestKey(document),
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
