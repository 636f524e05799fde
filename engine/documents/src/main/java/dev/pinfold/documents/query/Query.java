package dev.pinfold.documents.query;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/// A query of one collection.
///
/// @param limit maximum number of results; 0 for all
/// @param pageToken the token of the previous page, or null for the first
public record Query(Filter filter, Sort sort, int limit, @Nullable String pageToken) {

  /// All documents, in key order.
  public static final Query ALL = new Query(Filter.all(), Sort.NONE, 0, null);

  public Query {
    if (limit < 0) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_LIMIT,
              "the limit must not be negative: " + limit));
    }
  }

  /// A query with a filter in MongoDB's syntax.
  public static Query where(String filter) {
    return new Query(FilterParser.parse(filter), Sort.NONE, 0, null);
  }

  public Query sortedBy(String newSort) {
    return new Query(filter, Sort.parse(newSort), limit, pageToken);
  }

  public Query limitedTo(int newLimit) {
    return new Query(filter, sort, newLimit, pageToken);
  }

  public Query from(@Nullable String token) {
    return new Query(filter, sort, limit, token);
  }

  /// A hash of filter and sort: page tokens are valid for one fingerprint.
  int fingerprint() {
    CRC32 crc = new CRC32();
    crc.update(ByteBuffer.wrap((filter + "|" + sort).getBytes(StandardCharsets.UTF_8)));
    return (int) crc.getValue();
  }
}
