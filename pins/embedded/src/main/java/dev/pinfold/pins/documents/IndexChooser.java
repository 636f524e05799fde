package dev.pinfold.pins.documents;

import dev.pinfold.documents.IndexCursor;
import dev.pinfold.documents.IndexScan;
import dev.pinfold.documents.ReadView;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.RequestQuery.NameMatch;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Chooses the index for a query on an owner's requests. The order of preference is: rare statuses,
/// the rarest metadata entry or tag, an exact name, rare priorities, and finally status and time.
final class IndexChooser {

  /// The most conditions, beside the first, that are looked up in an index.
  private static final int CONDITIONS_MAX = 4;

  /// How many entries show which condition is the rarest.
  private static final int LOOK_MAX = 100;

  /// So many requests of a status are few: reading all of them takes as long as some pages.
  private static final int FEW_MAX = 1_000;

  private IndexChooser() {}

  /// An entry that a request must have in an index of owner, values and time.
  private record Condition(String index, List<Object> values) {

    static Condition of(PinStatus status) {
      return new Condition(PinIndexes.BY_STATUS, List.of(status.number()));
    }

    IndexScan scan(ReadView view, int owner) {
      return view.entries(DocumentPinStore.REQUESTS, index).equal(owner).equal(values.toArray());
    }

    /// Requests that have it.
    NewestFirstCursor newest(
        ReadView view, RequestQuery query, NewestFirstCursor.@Nullable Place behind) {
      return new NewestFirstCursor(
          List.of(IndexChooser.newest(scan(view, query.owner()), query, behind)),
          1 + values.size(),
          behind);
    }
  }

  private static List<Condition> conditions(RequestQuery query) {
    List<Condition> conditions = new ArrayList<>();
    query
        .metadata()
        .forEach(
            (key, value) -> conditions.add(new Condition(PinIndexes.BY_META, List.of(key, value))));
    query.tags().forEach(tag -> conditions.add(new Condition(PinIndexes.BY_TAG, List.of(tag))));
    return conditions;
  }

  static Set<PinStatus> statuses(RequestQuery query) {
    return query.statuses().isEmpty() ? EnumSet.allOf(PinStatus.class) : query.statuses();
  }

  /// Entries that all requests of a query have, the newest first.
  static NewestFirstCursor open(
      ReadView view, RequestQuery query, NewestFirstCursor.@Nullable Place behind) {
    List<Condition> conditions = conditions(query);
    if (!conditions.isEmpty() && !hasRareStatuses(view, query)) {
      Condition first = rarest(view, query.owner(), conditions);
      NewestFirstCursor lead = first.newest(view, query, behind);
      conditions.stream()
          .filter(other -> !other.equals(first))
          .limit(CONDITIONS_MAX)
          .forEach(other -> lead.within(other.newest(view, query, behind)));
      return lead;
    }
    List<IndexCursor> cursors = new ArrayList<>();
    for (Condition each : alternatives(view, query)) {
      cursors.add(newest(each.scan(view, query.owner()), query, behind));
    }
    NewestFirstCursor lead = new NewestFirstCursor(cursors, 2, behind);
    conditions.stream()
        .limit(CONDITIONS_MAX)
        .forEach(other -> lead.within(other.newest(view, query, behind)));
    return lead;
  }

  private static boolean hasRareStatuses(ReadView view, RequestQuery query) {
    return !query.statuses().isEmpty()
        && requests(view, query.owner(), query.statuses()) <= FEW_MAX;
  }

  /// How many requests of an owner have one of the statuses.
  static long requests(ReadView view, int owner, Set<PinStatus> statuses) {
    long[] counts = CounterSet.REQUESTS.ofOwner(view, owner);
    long count = 0;
    for (PinStatus status : statuses) {
      count += counts[status.number()];
    }
    return count;
  }

  /// Returns whether the index covers the query, so that no document has to be read.
  static boolean isDecidedByEntries(RequestQuery query) {
    return query.withTimes(null, null).withMetadata(Map.of()).withTags(Set.of()).isByStatus()
        && conditions(query).stream()
            .flatMap(condition -> condition.values().stream())
            .allMatch(value -> RequestLists.isInEntries(value.toString()));
  }

  /// Counts up to `max` requests of a query that [#isDecidedByEntries].
  static int count(ReadView view, RequestQuery query, int max) {
    Set<PinStatus> wanted = statuses(query);
    Set<PinStatus> others = EnumSet.complementOf(EnumSet.copyOf(wanted));
    List<IndexScan> required = scans(view, query, conditions(query));
    long unwanted = requests(view, query.owner(), others);
    if (required.size() == 1 && unwanted <= FEW_MAX) {
      // The engine counts a single range by buckets, but an intersection entry by entry.
      int count =
          required
              .getFirst()
              .count(Math.clamp(max + unwanted, 0, Integer.MAX_VALUE), List.of(), List.of());
      for (IndexScan other : scans(view, query, ofStatuses(view, query.owner(), others))) {
        count -= other.count(FEW_MAX, required, List.of());
      }
      return Math.min(count, max);
    }
    if (!required.isEmpty() && unwanted < requests(view, query.owner(), wanted)) {
      return required
          .getFirst()
          .count(
              max,
              required.subList(1, required.size()),
              scans(view, query, ofStatuses(view, query.owner(), others)));
    }
    int count = 0;
    long[] counts = CounterSet.REQUESTS.ofOwner(view, query.owner());
    for (PinStatus status : wanted) {
      long length = counts[status.number()];
      if (length > 0 && count < max) {
        IndexScan scan = inTime(Condition.of(status).scan(view, query.owner()), query);
        count += scan.count(max - count, required, List.of());
      }
    }
    return count;
  }

  private static List<IndexScan> scans(
      ReadView view, RequestQuery query, List<Condition> conditions) {
    return conditions.stream().map(each -> inTime(each.scan(view, query.owner()), query)).toList();
  }

  /// Each request of a query without other conditions has one of these.
  private static List<Condition> alternatives(ReadView view, RequestQuery query) {
    NameMatch name = query.name();
    if (name != null && name.kind() == NameMatch.Kind.WHOLE && !name.text().isEmpty()) {
      return List.of(new Condition(PinIndexes.BY_NAME, List.of(NameMatch.lowerCase(name.text()))));
    }
    List<Condition> alternatives = new ArrayList<>();
    // Normal is what documents leave out.
    if (!query.priorities().isEmpty() && !query.priorities().contains(Priority.NORMAL)) {
      query
          .priorities()
          .forEach(
              priority ->
                  alternatives.add(
                      new Condition(PinIndexes.BY_PRIORITY, List.of(priority.word()))));
      return alternatives;
    }
    return ofStatuses(view, query.owner(), statuses(query));
  }

  private static List<Condition> ofStatuses(ReadView view, int owner, Set<PinStatus> statuses) {
    long[] counts = CounterSet.REQUESTS.ofOwner(view, owner);
    List<Condition> alternatives = new ArrayList<>();
    for (PinStatus status : statuses) {
      // The index may have to step over old entries of a status that no request has now.
      if (counts[status.number()] > 0) {
        alternatives.add(Condition.of(status));
      }
    }
    return alternatives;
  }

  private static IndexCursor newest(
      IndexScan scan, RequestQuery query, NewestFirstCursor.@Nullable Place behind) {
    IndexScan bounded = inTime(scan, query);
    return (behind == null ? bounded : bounded.atMost(behind.created())).descending().open();
  }

  private static IndexScan inTime(IndexScan scan, RequestQuery query) {
    IndexScan bounded = scan;
    Instant after = query.after();
    if (after != null) {
      bounded = bounded.moreThan(SpecFields.millis(after));
    }
    Instant before = query.before();
    if (before != null) {
      long millis = SpecFields.millis(before);
      bounded =
          before.equals(Instant.ofEpochMilli(millis))
              ? bounded.lessThan(millis)
              : bounded.atMost(millis);
    }
    return bounded;
  }

  /// The rarest condition, as far as the first entries of each show.
  private static Condition rarest(ReadView view, int owner, List<Condition> conditions) {
    Condition best = conditions.getFirst();
    if (conditions.size() == 1) {
      return best;
    }
    int least = Integer.MAX_VALUE;
    for (Condition condition : conditions) {
      int entries = 0;
      try (IndexCursor cursor = condition.scan(view, owner).open()) {
        while (entries < Math.min(LOOK_MAX, least) && cursor.next()) {
          entries++;
        }
      }
      if (entries < least) {
        best = condition;
        least = entries;
      }
    }
    return best;
  }
}
