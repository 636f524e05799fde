package dev.pinfold.documents.query;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.OrderedKey;
import dev.pinfold.documents.value.ValueReader;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The constraints of an index: uniqueness and time to live (TTL).
///
/// @param unique whether to reject, with `duplicate_value`, a write that would give two documents
///     the same values. A missing value counts as a value unless the index is sparse
/// @param lifetime the TTL: a document expires this long after the time at the index's path; null
///     for no expiry. A TTL index stores expiry times and is not used by queries
public record IndexRule(boolean unique, @Nullable Duration lifetime) {

  /// Nothing.
  public static final IndexRule NONE = new IndexRule(false, null);

  /// No two documents have the same values.
  public static final IndexRule UNIQUE = new IndexRule(true, null);

  private static final Duration LIFETIME_MAX = Duration.ofDays(36_500);

  /// Each document ends within some seconds after the time that it has at the index's path, and
  /// `lifetime`. A time is a text with date and zone, such as `2027-01-31T18:00:00Z`. Documents
  /// without one stay.
  public static IndexRule endingAfter(Duration lifetime) {
    return new IndexRule(false, lifetime);
  }

  /// Refuses a definition that the rule does not go with.
  ///
  /// @throws ProblemException `invalid_index`
  public void check(IndexDefinition index) {
    if (lifetime == null) {
      return;
    }
    if (lifetime.isNegative() || lifetime.compareTo(LIFETIME_MAX) > 0) {
      throw invalid("the TTL must be between 0 and " + LIFETIME_MAX.toDays() + " days");
    }
    if (index.paths().size() > 1
        || IndexDefinition.isWildcard(index.paths().getFirst())
        || index.sparse()
        || unique) {
      throw invalid(
          "a TTL index must have exactly one path and cannot be unique, sparse or a wildcard index");
    }
  }

  private static ProblemException invalid(String what) {
    return new ProblemException(Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_INDEX, what));
  }

  /// The values of a document's entries, see [IndexDefinition#entriesOf].
  ///
  /// @param key the document's key
  public List<byte[]> entriesOf(IndexDefinition index, byte[] key, byte[] packed, NodeNames names) {
    return index.hasDocumentIds()
        ? List.of(OrderedKey.ofString(Keys.id(key)))
        : entriesOf(index, packed, names);
  }

  /// Returns the entries of a document in an index of its fields.
  public List<byte[]> entriesOf(IndexDefinition index, byte[] packed, NodeNames names) {
    if (lifetime == null) {
      return index.entriesOf(packed, names);
    }
    ComputedIndex computed = ComputedIndex.of(index);
    Instant time =
        computed == null
            ? TimeAt.first(packed, index.paths().getFirst(), names)
            : computed
                .keys()
                .entries(computed, new ValueReader(packed, names))
                .findFirst()
                .map(entry -> Instant.parse(entry.getFirst()))
                .orElse(null);
    return time == null ? List.of() : List.of(endingAt(time.plus(lifetime)));
  }

  /// The entry of a document that ends then.
  public static byte[] endingAt(Instant end) {
    return OrderedKey.ofInteger(end.toEpochMilli());
  }
}
