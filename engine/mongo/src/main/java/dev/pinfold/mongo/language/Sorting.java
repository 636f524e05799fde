package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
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

  private static BsonValue valueOf(BsonDocument document, Key key) {
    // An empty array sorts before null.
    return PathResolver.ends(document, key.path()).stream()
        .map(
            end ->
                end.isArray()
                    ? end.asArray().stream().min(key.order()).orElse(Values.MISSING)
                    : Values.orNull(end))
        .min(key.order())
        .orElse(BsonNull.VALUE);
  }

  /// Returns the first documents in sort order, keeping no others in memory.
  public Stream<BsonDocument> first(long wanted, Stream<BsonDocument> documents) {
    TreeSet<Keyed> kept =
        new TreeSet<>(
            Comparator.comparing(Keyed::values, this::compare).thenComparingLong(Keyed::number));
    AtomicLong numbers = new AtomicLong();
    documents.forEachOrdered(
        document -> {
          kept.add(
              new Keyed(
                  keys.stream().map(key -> valueOf(document, key)).toList(),
                  numbers.incrementAndGet(),
                  context.memory().hold(document)));
          if (kept.size() > wanted) {
            context.memory().release(kept.removeLast().document());
          }
        });
    return kept.stream().map(Keyed::document);
  }
}
