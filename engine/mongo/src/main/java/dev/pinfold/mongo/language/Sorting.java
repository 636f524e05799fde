package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.ExternalSort;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Scored;
import dev.pinfold.mongo.values.SortKey;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonNumber;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// A stable sort. A missing value sorts as null. An array sorts as its smallest element,
/// or as its largest in a descending sort.
public final class Sorting {
  static final int KEYS_MAX = 32;
  private static final int FEW = 10_000;

  /// The field under which a sort sees the text score. No BSON document has it.
  private static final String SCORE = "\0";

  private record Key(List<String> path, Comparator<BsonValue> order, boolean descending) {}

  private record Keyed(List<BsonValue> values, long number, BsonDocument document, long bytes) {}

  private final List<Key> keys;
  private final KeyPaths paths;
  private final boolean scores;
  private final Context context;

  public Sorting(BsonDocument sort, Context context) {
    BsonDocument given = withScoreField(sort);
    this.scores = given.containsKey(SCORE);
    Code.BAD_VALUE.unless(given.size() <= KEYS_MAX, "a sort has too many keys");
    this.keys =
        given.entrySet().stream()
            .map(
                key ->
                    new Key(
                        Values.path(key.getKey()),
                        directed(key.getValue(), context),
                        Numbers.real(key.getValue()) < 0))
            .toList();
    this.paths = KeyPaths.of(given);
    this.context = context;
  }

  private static BsonDocument withScoreField(BsonDocument sort) {
    BsonDocument given = new BsonDocument();
    sort.forEach(
        (path, direction) -> {
          boolean isScore = Scored.isRequestedBy(direction);
          given.put(isScore ? SCORE : path, isScore ? Values.of(-1) : direction);
        });
    return given;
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
                .map(
                    key ->
                        Values.orNull(
                            element.isDocument()
                                ? PathResolver.one(element, key.path())
                                : Values.MISSING))
                .toList(),
        sorting::compare);
  }

  /// Returns the values by which a document sorts.
  List<BsonValue> keyOf(BsonDocument document) {
    return smallestKey(
        scores ? Values.copy(document).append(SCORE, Scored.scoreOf(document)) : document);
  }

  int compare(List<BsonValue> a, List<BsonValue> b) {
    int order = 0;
    for (int i = 0; i < keys.size() && order == 0; i++) {
      order = keys.get(i).order().compare(a.get(i), b.get(i));
    }
    return order;
  }

  private List<BsonValue> smallestKey(BsonDocument document) {
    List<BsonValue> smallest = new ArrayList<>(keys.size());
    for (Key key : keys) {
      BsonValue value = Values.at(document, key.path());
      if (value.isArray() || Values.isMissing(value)) {
        return smallestOfSeveral(document);
      }
      smallest.add(value);
    }
    return smallest;
  }

  private List<BsonValue> smallestOfSeveral(BsonDocument document) {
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

  /// Returns the first documents in sort order. The caller must close the stream.
  public Stream<BsonDocument> first(long wanted, Stream<BsonDocument> documents) {
    return first(wanted).apply(documents);
  }

  BlockingStage first(long wanted) {
    return () -> new Run(wanted);
  }

  /// Keeps the first documents as objects while they are few, and then uses an [ExternalSort].
  private final class Run implements BlockingStage.Run {
    private final MemoryBudget memory = context.memory();
    private final long wanted;
    private final long bytesMax;
    private final TreeSet<Keyed> kept =
        new TreeSet<>(
            Comparator.comparing(Keyed::values, Sorting.this::compare)
                .thenComparingLong(Keyed::number));
    private @Nullable ExternalSort external;

    /// A key that enough earlier documents are not greater than.
    private @Nullable List<BsonValue> cutoff;

    private long count;
    private long bytes;

    Run(long wanted) {
      this.wanted = wanted;
      // Only the objects are pruned as documents arrive, which pays off for a small limit.
      this.bytesMax = wanted <= FEW ? 3 * memory.bufferBytes() : memory.bufferBytes() / 2;
    }

    @Override
    public void add(BsonDocument document) {
      List<BsonValue> key = keyOf(document);
      if (wanted == 0 || (cutoff != null && compare(key, cutoff) >= 0)) {
        return;
      }
      if (external == null) {
        long size =
            MemoryBudget.sizeOf(document)
                + MemoryBudget.FIELD_BYTES
                + (long) Long.BYTES * keys.size();
        if (bytes + size <= bytesMax && memory.tryReserve(size)) {
          keep(new Keyed(key, count++, document, size));
          return;
        }
        external = new ExternalSort(memory, wanted);
        while (!kept.isEmpty()) {
          Keyed each = released(kept.removeFirst());
          external.add(encode(each.values()), each.document());
        }
      }
      external.add(encode(key), document);
    }

    private void keep(Keyed entry) {
      bytes += entry.bytes();
      kept.add(entry);
      if (kept.size() > wanted) {
        released(kept.removeLast());
        cutoff = kept.last().values();
      }
    }

    private Keyed released(Keyed entry) {
      bytes -= entry.bytes();
      memory.release(entry.bytes());
      return entry;
    }

    private String encode(List<BsonValue> key) {
      StringBuilder all = new StringBuilder();
      for (int i = 0; i < keys.size(); i++) {
        all.append(SortKey.of(key.get(i), context.collation(), keys.get(i).descending()));
      }
      return all.toString();
    }

    @Override
    public Stream<BsonDocument> results() {
      return external == null
          ? LazyStreams.stream(
              () -> kept.isEmpty() ? null : released(kept.removeFirst()).document())
          : LazyStreams.stream(external::next).limit(wanted).onClose(external::close);
    }
  }
}
