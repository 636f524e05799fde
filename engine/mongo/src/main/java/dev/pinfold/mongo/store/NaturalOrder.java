package dev.pinfold.mongo.store;

import dev.pinfold.mongo.language.Context;
import dev.pinfold.mongo.language.LazyStreams;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/// Reads a collection in the order of insertion, for `$natural`. Documents that are older than the
/// change feed come first, in the order of `_id`.
record NaturalOrder(
    Snapshot snapshot, Namespace namespace, InsertionOrder inserted, Context context) {
  /// @param total returns the number of documents in the snapshot
  /// @param estimate about that number, which is cheaper to get
  Stream<BsonDocument> read(boolean backward, long estimate, LongSupplier total) {
    Set<String> seen = new HashSet<>();
    AtomicLong exact = new AtomicLong(-1);
    Stream<Map.Entry<String, BsonDocument>> newestFirst =
        LazyStreams.stream(
            () -> {
              // The rest of the feed is irrelevant once all documents have been found.
              while (seen.size() < estimate
                  || seen.size()
                      < exact.updateAndGet(known -> known < 0 ? total.getAsLong() : known)) {
                String key = inserted.get();
                if (key == null) {
                  break;
                }
                BsonDocument document = seen.contains(key) ? null : snapshot.get(namespace, key);
                if (document != null) {
                  context.memory().reserve(MemoryBudget.FIELD_BYTES + 2L * key.length());
                  seen.add(key);
                  return Map.entry(key, document);
                }
              }
              return null;
            });
    if (backward) {
      return LazyStreams.concat(
          newestFirst.map(Map.Entry::getValue),
          () -> older(seen, -1).map(NaturalOrder::requireNumericId));
    }
    List<String> keys = newestFirst.map(Map.Entry::getKey).toList().reversed();
    return LazyStreams.concat(
        older(seen, 1),
        () -> keys.stream().map(key -> Objects.requireNonNull(snapshot.get(namespace, key))));
  }

  private Stream<BsonDocument> older(Set<String> seen, int direction) {
    return snapshot
        .find(
            namespace,
            new Selection(
                new BsonDocument(), Values.document("_id", direction), Selection.ALL, context),
            _ -> {})
        .filter(document -> !seen.contains(Ids.key(Ids.of(document))));
  }

  private static BsonDocument requireNumericId(BsonDocument document) {
    Code.NOT_IMPLEMENTED.unless(
        Ids.of(document).isNumber(),
        "the insertion order of older documents is no longer known: sort by a field instead of $natural");
    return document;
  }
}
