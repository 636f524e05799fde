package dev.pinfold.documents.transaction;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.storage.WriteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Named counters that many transactions can increment concurrently. Each counter that a commit
/// group touches is read once and written once, in the group's batch.
///
/// Invariants:
///
/// 1. A cached value is that of the last batch: it is replaced after that was written or proposed.
/// 2. A counter of 0 has no record.
///
/// Sums wrap around like `long`, so additions commute and cannot fail. Used by the committer's
/// leader only.
final class Counters {

  /// Maximum number of cached values.
  static final int REMEMBERED_MAX = 8_192;

  private static final int NAME_BYTES_MAX = 255;

  private final Catalog catalog;
  private final Runnable beforeReading;
  private final Map<String, Long> remembered =
      new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
          return size() > REMEMBERED_MAX;
        }
      };

  /// New values of the counters that the group touches.
  private final Map<String, Sum> sums = new HashMap<>();

  /// A counter's value on disk and with the group.
  private static final class Sum {
    private final long before;
    private long after;

    Sum(long before) {
      this.before = before;
      this.after = before;
    }
  }

  /// @param beforeReading waits until the database has all earlier groups
  Counters(Catalog catalog, Runnable beforeReading) {
    this.beforeReading = beforeReading;
    this.catalog = catalog;
  }

  /// A counter's name in UTF-8.
  ///
  /// @throws ProblemException `invalid_counter`
  static byte[] name(String counter) {
    byte[] utf8 = counter.getBytes(StandardCharsets.UTF_8);
    if (utf8.length == 0 || utf8.length > NAME_BYTES_MAX || !Engine.isUnicode(counter)) {
      throw invalid(utf8.length);
    }
    return utf8;
  }

  /// The prefix of counter names in UTF-8; empty for all.
  ///
  /// @throws ProblemException `invalid_counter`
  static byte[] prefix(String prefix) {
    return prefix.isEmpty() ? new byte[0] : name(prefix);
  }

  private static ProblemException invalid(int bytes) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.INVALID_COUNTER,
                "a counter name must have 1 to "
                    + NAME_BYTES_MAX
                    + " bytes of valid Unicode; this one has "
                    + bytes)
            .with("found", bytes));
  }

  /// Computes the new values. A failure changes nothing.
  void add(List<Commit> group) {
    sums.clear();
    for (Commit commit : group) {
      for (Map.Entry<String, Long> counter : commit.counters().entrySet()) {
        sum(counter.getKey()).after += counter.getValue();
      }
    }
  }

  private Sum sum(String counter) {
    Sum sum = sums.get(counter);
    if (sum == null) {
      Long known = remembered.get(counter);
      if (known == null) {
        beforeReading.run();
        known = catalog.counter(name(counter));
      }
      sum = new Sum(known);
      sums.put(counter, sum);
    }
    return sum;
  }

  /// Adds the new values to the batch.
  void putInto(WriteBuffer batch) {
    for (Map.Entry<String, Sum> counter : sums.entrySet()) {
      Sum sum = counter.getValue();
      if (sum.after != sum.before) {
        catalog.putCounter(batch, name(counter.getKey()), sum.after);
      }
    }
  }

  /// Caches the new values.
  void written() {
    sums.forEach((counter, sum) -> remembered.put(counter, sum.after));
    sums.clear();
  }
}
