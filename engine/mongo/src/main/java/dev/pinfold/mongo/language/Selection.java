package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/// A query on a collection: filter, sort and limit.
///
/// @param sort the sort; empty for the default order, or null if the order does not matter
/// @param wanted the maximum number of results that the caller reads
public record Selection(
    BsonDocument filter, @Nullable BsonDocument sort, long wanted, Context context) {
  public static final long ALL = Long.MAX_VALUE;

  public boolean sorts() {
    return sort != null && !sort.isEmpty();
  }

  /// Returns the documents that match the filter.
  public Stream<BsonDocument> matching(Stream<BsonDocument> documents) {
    Predicate<BsonDocument> matches = new Filters(context).compile(filter);
    return documents.filter(
        document -> {
          Operation.progress(Operation.STEP);
          return matches.test(document);
        });
  }

  /// Returns the documents that match the filter, sorted in memory.
  public Stream<BsonDocument> among(Stream<BsonDocument> documents) {
    return sorts()
        ? new Sorting(Objects.requireNonNull(sort), context)
            .first(wanted, matching(documents))
            .onClose(documents::close)
        : matching(documents);
  }
}
