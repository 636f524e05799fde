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

/// Chooses the index for a query on an owner's requests: that of the rarest condition among the
/// exact name, the metadata entries, the tags, the priorities and the statuses.
final class IndexChooser {

  /// The most conditions, beside the first, that are looked up in an index.
  private static final int CONDITIONS_MAX = 4;

  /// How many entries show which condition is the rarest.
  private static final int LOOK_MAX = 100;

  /// So many requests of a status are few: reading all of them takes as long as some pages.
  private static final int FEW_MAX = 1_000;

  /// Reading this number of documents is cheaper than filtering them with other indexes.
  private static final int UNFILTERED_MAX = 8;

  private IndexChooser() {}

  /// An entry that a request must have in an index of owner, values and time.
  private record Condition(String index, List<Object> values) {

    static Condition of(PinStatus status) {
      return new Condition(PinIndexes.BY_STATUS, List.of(status.number()));
    }

    IndexScan scan(ReadView view, int owner) {
      return view.entries(DocumentPinStore.REQUESTS, index).equal(owner).equal(values.toArray());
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
    List<List<Condition>> choices = choices(query);
    if (choices.isEmpty()) {
      return newest(view, query, ofStatuses(view, query.owner(), statuses(query)), behind);
    }
    long ofStatuses =
        query.statuses().isEmpty()
            ? Long.MAX_VALUE
            : requests(view, query.owner(), query.statuses());
    boolean areFew = ofStatuses <= FEW_MAX;
    List<Condition> lead =
        areFew ? ofStatuses(view, query.owner(), query.statuses()) : choices.getFirst();
    if (areFew || choices.size() > 1) {
      long least = areFew ? Math.min(ofStatuses, LOOK_MAX) : LOOK_MAX;
      for (List<Condition> choice : choices) {
        int entries = entries(view, query, choice, least);
        if (entries < least) {
          lead = choice;
          least = entries;
        }
      }
      if (least <= UNFILTERED_MAX) {
        choices.clear();
      }
    }
    choices.remove(lead);
    NewestFirstCursor cursor = newest(view, query, lead, behind);
    choices.stream()
        .limit(CONDITIONS_MAX)
        .forEach(other -> cursor.within(newest(view, query, other, behind)));
    return cursor;
  }

  /// Counts up to `max` entries of some conditions in the period of a query.
  private static int entries(
      ReadView view, RequestQuery query, List<Condition> conditions, long max) {
    int entries = 0;
    for (IndexScan scan : scans(view, query, conditions)) {
      try (IndexCursor cursor = scan.open()) {
        while (entries < max && cursor.next()) {
          entries++;
        }
      }
    }
    return entries;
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

  /// Returns lists of alternatives, apart from the statuses. A match has an entry in each list.
  private static List<List<Condition>> choices(RequestQuery query) {
    List<List<Condition>> choices = new ArrayList<>();
    String name = query.wholeName();
    if (name != null) {
      choices.add(List.of(new Condition(PinIndexes.BY_NAME, List.of(NameMatch.lowerCase(name)))));
    }
    conditions(query).forEach(condition -> choices.add(List.of(condition)));
    // The index has no entries for the normal priority.
    if (!query.priorities().isEmpty() && !query.priorities().contains(Priority.NORMAL)) {
      choices.add(
          query.priorities().stream()
              .map(priority -> new Condition(PinIndexes.BY_PRIORITY, List.of(priority.word())))
              .toList());
    }
    return choices;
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

  /// Merges the entries of conditions on one index.
  private static NewestFirstCursor newest(
      ReadView view,
      RequestQuery query,
      List<Condition> alternatives,
      NewestFirstCursor.@Nullable Place behind) {
    return new NewestFirstCursor(
        scans(view, query, alternatives).stream()
            .map(
                scan -> (behind == null ? scan : scan.atMost(behind.created())).descending().open())
            .toList(),
        1 + (alternatives.isEmpty() ? 0 : alternatives.getFirst().values().size()),
        behind);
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
}
