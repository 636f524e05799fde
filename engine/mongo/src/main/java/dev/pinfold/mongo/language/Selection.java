package dev.pinfold.mongo.language;

import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/// Which documents of a collection are wanted.
///
/// @param sort empty for the usual order; null if the order does not matter
/// @param wanted how many of the first are looked at
public record Selection(
    BsonDocument filter, @Nullable BsonDocument sort, long wanted, Context context) {
  public static final long ALL = Long.MAX_VALUE;

  public boolean sorts() {
    return sort != null && !sort.isEmpty();
  }

  /// Those of some documents that match.
  public Stream<BsonDocument> matching(Stream<BsonDocument> documents) {
    Predicate<BsonDocument> matches = new Filters(context).compile(filter);
    return documents.filter(
        document -> {
          context.tick().run();
          return matches.test(document);
        });
  }

  /// The same, sorted in memory.
  public Stream<BsonDocument> among(Stream<BsonDocument> documents) {
    return sorts()
        ? new Sorting(Objects.requireNonNull(sort), context)
            .first(wanted, matching(documents))
            .onClose(documents::close)
        : matching(documents);
  }
}
