package dev.pinfold.feeds.search;

import dev.pinfold.model.RequestId;
import dev.pinfold.pins.RequestQuery;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The range of request ids allowed by a query's time limits and a cursor.
///
/// @param from the inclusive lower bound
/// @param to the exclusive upper bound
public record IdRange(RequestId from, RequestId to) {
  private static final Instant END = Instant.ofEpochMilli((1L << 48) - 2);

  public static IdRange of(RequestQuery query, @Nullable RequestId behind) {
    RequestId to = above(query.before() == null ? END : query.before().minusNanos(1));
    return new IdRange(
        above(query.after() == null ? Instant.MIN : query.after()),
        behind != null && behind.compareTo(to) < 0 ? behind : to);
  }

  /// The least id with a later time.
  private static RequestId above(Instant time) {
    return RequestId.of(
        time.isBefore(Instant.EPOCH) ? 0 : (time.isAfter(END) ? END : time).toEpochMilli() + 1,
        0,
        0);
  }
}
