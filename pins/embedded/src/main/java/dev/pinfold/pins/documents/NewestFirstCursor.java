package dev.pinfold.pins.documents;

import dev.pinfold.documents.IndexCursor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Merges several index ranges, newest first and by descending key within a millisecond. It reads
/// one entry ahead in each range, and reads all entries of a millisecond together.
///
/// It can also intersect such lists if none is much longer than the first. Advancing each list is
/// then cheaper than reading the documents.
///
/// Not thread-safe. Closing it closes the underlying cursors.
final class NewestFirstCursor implements AutoCloseable {

  /// The most steps for a list to catch up with the first one before it is left out: it then has
  /// nearly everything, or entries where the first one has none.
  private static final int STEPS_MAX = 64;

  /// Position of a request in lists.
  record Place(long created, String key) implements Comparable<Place> {

    /// The newest first.
    @Override
    public int compareTo(Place other) {
      int time = Long.compare(other.created, created);
      return time != 0 ? time : other.key.compareTo(key);
    }

    /// As a page token.
    String token() {
      return created + "." + key;
    }

    /// @throws IllegalArgumentException if the token is invalid
    static Place parse(String token) {
      int dot = token.indexOf('.');
      if (dot < 1) {
        throw new IllegalArgumentException("invalid page token");
      }
      Place place = new Place(Long.parseLong(token.substring(0, dot)), token.substring(dot + 1));
      RequestKey.parse(place.key);
      return place;
    }
  }

  /// A range, and the time of its current entry.
  private static final class Head {
    private final IndexCursor cursor;
    private long created;

    Head(IndexCursor cursor) {
      this.cursor = cursor;
    }
  }

  private final List<IndexCursor> cursors;
  private final List<Head> heads = new ArrayList<>();
  private final int timeField;
  private final @Nullable Place behind;
  private final ArrayDeque<Place> ready = new ArrayDeque<>();

  /// Lists that must have an entry, too.
  private final List<NewestFirstCursor> others = new ArrayList<>();

  /// These lists, and the ones that were left out.
  private final List<NewestFirstCursor> owned = new ArrayList<>();

  /// @param cursors descending, of ranges in which all values before the time are fixed
  /// @param timeField position of the time among the values of an entry
  /// @param behind position to continue after; null for all
  NewestFirstCursor(List<IndexCursor> cursors, int timeField, @Nullable Place behind) {
    this.cursors = cursors;
    this.timeField = timeField;
    this.behind = behind;
    for (IndexCursor cursor : cursors) {
      advance(new Head(cursor));
    }
  }

  /// Advances a range to its next entry, and drops it at its end.
  private void advance(Head head) {
    heads.remove(head);
    if (head.cursor.next()) {
      head.created = ((Number) head.cursor.value(timeField)).longValue();
      heads.add(head);
    }
  }

  /// Skips entries that another list lacks, as far as that is cheap: all conditions are checked on
  /// the documents anyway.
  void within(NewestFirstCursor other) {
    others.add(other);
    owned.add(other);
  }

  /// The next place, or null.
  @Nullable Place next() {
    Place place = own();
    while (place != null && !isInOthers(place)) {
      place = own();
    }
    return place;
  }

  private boolean isInOthers(Place place) {
    for (NewestFirstCursor other : List.copyOf(others)) {
      int steps = 0;
      Place at = other.peek();
      while (at != null && at.compareTo(place) < 0 && steps < STEPS_MAX) {
        other.own();
        at = other.peek();
        steps++;
      }
      if (at != null && at.compareTo(place) < 0) {
        others.remove(other);
      } else if (!place.equals(at)) {
        return false;
      }
    }
    return true;
  }

  private @Nullable Place own() {
    Place place = peek();
    ready.poll();
    return place;
  }

  private @Nullable Place peek() {
    while (ready.isEmpty() && !heads.isEmpty()) {
      long newest =
          heads.stream().max(Comparator.comparingLong(head -> head.created)).orElseThrow().created;
      TreeSet<Place> same = new TreeSet<>();
      for (Head head : List.copyOf(heads)) {
        while (heads.contains(head) && head.created == newest) {
          Place place = new Place(newest, head.cursor.id());
          if (behind == null || place.compareTo(behind) > 0) {
            same.add(place);
          }
          advance(head);
        }
      }
      ready.addAll(same);
    }
    return ready.peek();
  }

  @Override
  public void close() {
    owned.forEach(NewestFirstCursor::close);
    cursors.forEach(IndexCursor::close);
  }
}
