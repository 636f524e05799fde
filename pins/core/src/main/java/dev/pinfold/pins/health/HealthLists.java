package dev.pinfold.pins.health;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lists the pins of any range that are not healthy: from this server's table, or from the lists
/// that the range's holder has stored.
///
/// @param held the ranges of this server
/// @param summaries all ranges, in order
record HealthLists(
    PinStore store,
    Registry registry,
    Map<KeyRange, RangeHealth> held,
    List<RangeSummary> summaries) {

  /// Limits the stored parts that one page reads.
  private static final int READS_MAX = 64;

  static ProblemException notReady() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            ErrorCodes.HEALTH_NOT_READY,
            "this server has not counted the pins by health yet; retry later, and do not allow a stale read"));
  }

  /// Returns the order of all lists.
  Comparator<Cid> order() {
    return Comparator.comparingLong(store::keyOf)
        .thenComparing(Cid::bytes, Arrays::compareUnsigned);
  }

  /// Returns a page of the pins in `within`, which is [KeyRange#ALL] or one of the ranges.
  ///
  /// @throws ProblemException `health_not_ready`
  HealthMonitor.Page page(PinHealth health, KeyRange within, @Nullable Cid after, int max) {
    long from = after == null ? within.first() : store.keyOf(after);
    List<Cid> found = new ArrayList<>();
    int reads = 0;
    for (RangeSummary summary : summaries) {
      KeyRange range = summary.range();
      if (!within.overlaps(range) || range.last() < from) {
        continue;
      }
      RangeHealth own = held.get(range);
      Cid start = range.contains(from) ? after : null;
      if (own != null && own.isScanned()) {
        own.table()
            .list(health, range, start, max - found.size())
            .forEach(row -> found.add(row.cid()));
      } else {
        for (KeyRange part : parts(summary, health)) {
          if (part.last() >= from && found.size() < max) {
            read(range, health, part, start).limit(max - found.size()).forEach(found::add);
            if (++reads >= READS_MAX && !found.isEmpty()) {
              return new HealthMonitor.Page(found, found.getLast());
            }
          }
        }
      }
      if (found.size() == max) {
        return new HealthMonitor.Page(found, found.getLast());
      }
    }
    return new HealthMonitor.Page(found, null);
  }

  private static List<KeyRange> parts(RangeSummary summary, PinHealth health) {
    RangeSummary.Lists lists = summary.lists();
    if (lists == null) {
      throw notReady();
    }
    Integer level = lists.levels().get(health);
    return level == null ? List.of() : summary.range().at(level);
  }

  private Stream<Cid> read(KeyRange range, PinHealth health, KeyRange part, @Nullable Cid after) {
    List<Cid> cids = SharedLists.read(registry, range, health, part);
    if (cids == null) {
      throw notReady();
    }
    Comparator<Cid> order = order();
    return cids.stream().dropWhile(cid -> after != null && order.compare(cid, after) <= 0);
  }

  /// Corrects a page by the pins that have changed since other servers stored their lists.
  HealthMonitor.Page update(
      HealthMonitor.Page page, @Nullable Cid after, int max, Predicate<Pin> matches) {
    OptionalLong position =
        summaries.stream()
            .filter(summary -> !held.containsKey(summary.range()))
            .flatMap(summary -> Stream.ofNullable(summary.lists()))
            .mapToLong(RangeSummary.Lists::position)
            .min();
    if (position.isEmpty()) {
      return page;
    }
    Comparator<Cid> order = order();
    Cid last = page.next();
    NavigableSet<Cid> cids = new TreeSet<>(order);
    cids.addAll(page.cids());
    PinBatches.changed(store, store.changes(position.getAsLong(), PinStore.BATCH_MAX).changes())
        .forEach((cid, pin) -> {
          if (pin == null || !matches.test(pin)) {
            cids.remove(cid);
          } else if ((after == null || order.compare(cid, after) > 0)
              && (last == null || order.compare(cid, last) <= 0)) {
            cids.add(cid);
          }
        });
    List<Cid> first = cids.stream().limit(max).toList();
    return new HealthMonitor.Page(first, cids.size() > max ? first.getLast() : last);
  }
}
