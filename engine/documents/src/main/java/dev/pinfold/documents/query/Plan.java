package dev.pinfold.documents.query;

import dev.pinfold.documents.value.OrderedKey;
import dev.pinfold.documents.value.Path;
import java.util.Arrays;
import java.util.List;

/// An access path: the documents that are read and checked against the filter.
sealed interface Plan {

  /// Estimated number of documents read.
  long estimate();

  /// A scan of all documents.
  record Scan(long estimate) implements Plan {}

  /// Look-ups by id.
  record Ids(List<String> ids) implements Plan {
    @Override
    public long estimate() {
      return ids.size();
    }
  }

  /// Range scans of an index.
  ///
  /// @param down whether to scan in descending order
  /// @param eachSorted whether the order within each range is the query's sort order
  /// @param repeats whether a document may have several entries in the ranges
  record IndexRanges(
      IndexDefinition index,
      List<Range> ranges,
      boolean down,
      boolean eachSorted,
      boolean repeats,
      long estimate)
      implements Plan {

    /// Returns whether the scan yields the documents in the query's sort order.
    boolean sorted() {
      return eachSorted && ranges.size() == 1;
    }
  }

  /// The union of several plans, as for a disjunction.
  record Union(List<Plan> parts) implements Plan {
    @Override
    public long estimate() {
      return parts.stream().mapToLong(Plan::estimate).sum();
    }
  }

  /// An index range from `from` (inclusive) to `to` (exclusive).
  ///
  /// @param text for display
  record Range(byte[] from, byte[] to, String text) {}

  /// Returns the exclusive upper bound of the entries that start with these complete values. The
  /// byte after a value in an entry is always less than `FF`. Only a longer string that continues
  /// with a zero byte has `FF` there, and it sorts after the bound.
  static byte[] end(byte[] values) {
    byte[] end = Arrays.copyOf(values, values.length + 1);
    end[values.length] = (byte) 0xFF;
    return end;
  }

  /// Returns whether a literal's key is complete, not shortened to a prefix and a hash.
  static boolean isExact(Literal literal) {
    return !OrderedKey.isShortened(literal.key());
  }

  /// Returns whether `path` is a member of the map that `wildcard` indexes.
  static boolean isMemberOf(Path path, Path wildcard) {
    return path.segments().size() == wildcard.segments().size()
        && path.segments().getLast() instanceof Path.Name
        && path.parent().equals(wildcard.parent());
  }
}
