package dev.pinfold.documents;

import dev.pinfold.documents.storage.RecordCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Counts the entries of a scan that occur in one group of other scans and not in a second group,
/// using a leapfrog join. Entries are compared by their *tails*, the part after their fixed values.
///
/// Single use; not thread-safe.
final class Intersection implements AutoCloseable {

  /// So many steps cost about as much as a new cursor.
  private static final int STEPS_MAX = 16;

  private final List<Tails> opened = new ArrayList<>();

  /// See [IndexScan#count(int, List, List)].
  int count(IndexScan scan, int max, List<IndexScan> with, List<IndexScan> without) {
    Tails lead = open(scan);
    List<Tails> required = with.stream().map(this::open).toList();
    List<Tails> excluded = without.stream().map(this::open).toList();
    if (required.isEmpty() && excluded.stream().allMatch(tails -> tails.ended)) {
      return lead.remaining(max);
    }
    int count = 0;
    while (count < max && agree(lead, required)) {
      count += isInAny(lead, excluded) ? 0 : 1;
      lead.step();
    }
    return count;
  }

  private Tails open(IndexScan scan) {
    opened.add(new Tails(scan));
    return opened.getLast();
  }

  /// Advances all cursors to the next common tail; returns false at the end.
  private static boolean agree(Tails lead, List<Tails> others) {
    int agreeing = 0;
    while (!lead.ended && agreeing < others.size()) {
      Tails other = others.get(agreeing);
      if (other.reach(lead)) {
        agreeing++;
      } else if (other.ended) {
        return false;
      } else {
        lead.reach(other);
        agreeing = 0;
      }
    }
    return !lead.ended;
  }

  private static boolean isInAny(Tails lead, List<Tails> others) {
    for (Tails other : others) {
      if (other.reach(lead)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void close() {
    opened.forEach(tails -> tails.entries.close());
  }

  /// The tails of one scan, ascending.
  private static final class Tails {

    private final IndexScan scan;
    private final int start;
    private RecordCursor entries;
    private byte[] key = {};
    private boolean ended;

    Tails(IndexScan scan) {
      this.scan = scan;
      this.start = scan.tailStart();
      this.entries = scan.fromTail(key);
      step();
    }

    void step() {
      ended = !entries.next();
      key = ended ? key : entries.key();
    }

    /// Counts from here on.
    int remaining(int max) {
      return ended || max < 1 ? 0 : 1 + entries.countRemaining(max - 1);
    }

    /// Moves to the first tail that is not less than the other's.
    ///
    /// @return whether it is the same
    boolean reach(Tails other) {
      for (int steps = 1; !ended; steps++) {
        int order =
            Arrays.compareUnsigned(
                key, start, key.length, other.key, other.start, other.key.length);
        if (order >= 0) {
          return order == 0;
        }
        if (steps == STEPS_MAX) {
          // Cursors of shards cannot seek.
          RecordCursor passed = entries;
          entries = scan.fromTail(Arrays.copyOfRange(other.key, other.start, other.key.length));
          passed.close();
        }
        step();
      }
      return false;
    }
  }
}
