package dev.pinfold.cql.pins;

import dev.pinfold.cql.pins.counts.CountSubject;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Share;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a [Check] compares only after it has seen all pins.
///
/// @param counts the counts that follow from the pins
record CheckTotals(Summary summary, Map<CountSubject, long[]> counts) {
  private static final int COUNTS_PER_RECORD = 2_000;

  /// @param before the end of the feed when the scan started
  /// @param oldest the number of the first change that a pin remembers
  /// @param allPins whether all pins were scanned and could be decoded
  /// @param allRequests whether all their requests were seen too
  /// @param repaired whether the missing list entries were inserted
  /// @param sizes see [dev.pinfold.cql.pins.stats.RangeSizes#values]
  record Summary(
      long before,
      long oldest,
      boolean allPins,
      boolean allRequests,
      boolean repaired,
      List<Long> sizes) {
    Summary and(Summary other) {
      return new Summary(
          Math.min(before, other.before),
          Math.min(oldest, other.oldest),
          allPins && other.allPins,
          allRequests && other.allRequests,
          repaired && other.repaired,
          IntStream.range(0, sizes.size())
              .mapToObj(i -> sizes.get(i) + other.sizes.get(i))
              .toList());
    }
  }

  /// The record `SHARE`, which is written after its pages `SHARE/NUMBER`.
  private record Head(Summary summary, int pages) {}

  private record Page(Map<String, List<Long>> counts) {}

  private static final RecordTable<Head> HEADS =
      RecordTable.of(RecordKind.CHECK_TOTALS, Head.class);
  private static final RecordTable<Page> PAGES =
      RecordTable.of(RecordKind.CHECK_TOTALS, Page.class);

  /// Deletes the totals that a share has left in an earlier check.
  static void begin(Registry registry, Share share) {
    if (!share.isWhole()) {
      HEADS.remove(registry, share.toString());
    }
  }

  /// Stores the totals of a share. The last share to do so gets those of all, and deletes them.
  ///
  /// @return null if a share is missing, or if another one has got the totals
  @Nullable CheckTotals exchange(Registry registry, Share share) {
    if (share.isWhole()) {
      return this;
    }
    store(registry, share.toString());
    List<String> shares = share.allNames();
    List<Head> heads =
        shares.stream().flatMap(id -> Stream.ofNullable(HEADS.get(registry, id))).toList();
    // Only one machine may correct the counts.
    if (heads.size() < shares.size() || !HEADS.remove(registry, shares.getFirst())) {
      return null;
    }
    Map<CountSubject, long[]> sums = new TreeMap<>();
    for (int i = 0; i < shares.size(); i++) {
      HEADS.remove(registry, shares.get(i));
      for (int number = 0; number < heads.get(i).pages(); number++) {
        Page page = PAGES.get(registry, shares.get(i) + "/" + number);
        if (page == null) {
          return null;
        }
        page.counts()
            .forEach((name, values) -> add(sums, new CountSubject(name, values.size()), values));
        PAGES.remove(registry, shares.get(i) + "/" + number);
      }
    }
    return new CheckTotals(
        heads.stream().map(Head::summary).reduce(Summary::and).orElseThrow(), sums);
  }

  private static void add(Map<CountSubject, long[]> sums, CountSubject subject, List<Long> values) {
    long[] sum = sums.computeIfAbsent(subject, _ -> new long[values.size()]);
    Arrays.setAll(sum, i -> sum[i] + values.get(i));
  }

  private void store(Registry registry, String id) {
    int pages = 0;
    for (List<CountSubject> some :
        counts.keySet().stream().gather(Gatherers.windowFixed(COUNTS_PER_RECORD)).toList()) {
      Map<String, List<Long>> page = new TreeMap<>();
      some.forEach(subject ->
          page.put(
              subject.name(),
              Arrays.stream(Objects.requireNonNull(counts.get(subject))).boxed().toList()));
      PAGES.put(registry, id + "/" + pages++, new Page(page));
    }
    HEADS.put(registry, id, new Head(summary, pages));
  }
}
