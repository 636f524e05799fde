package dev.pinfold.feeds.carrier;

import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Source;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Distinguishes real differences between a source and its copy from changes that are in flight.
record Differences(Source source) {
  private static final int CHANGES_MAX = 10_000;

  /// Returns the given keys that have no row in the source.
  List<String> absent(List<String> keys) {
    List<String> absent = new ArrayList<>();
    for (int at = 0; at < keys.size(); ) {
      for (Row row : source.read(keys.subList(at, keys.size()))) {
        if (row == null) {
          absent.add(keys.get(at));
        }
        at++;
      }
    }
    return absent;
  }

  /// Returns the given keys that have not changed after a position.
  Set<String> unexplained(List<String> keys, long position) {
    Set<String> left = new HashSet<>(keys);
    long end = left.isEmpty() ? position : source.settled();
    for (long at = position; at < end && !left.isEmpty(); ) {
      Source.Changes changes = source.changes(at, CHANGES_MAX);
      left.removeAll(changes.keys().keySet());
      at = changes.last() > at ? changes.last() : end;
    }
    return left;
  }
}
