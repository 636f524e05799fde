package dev.pinfold.pins.records;

import dev.pinfold.pins.Registry;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// Finds the records of a table by terms, such as their owner. The terms of a record never change.
///
/// An entry is written before its record and removed after it, so a crash leaves only entries
/// without a record. Release 1.0.0 writes no entries, and no copy of a store has them. Lists
/// therefore scan the table until [#backfill] has finished. Thread-safe.
///
/// @param terms returns the terms of a record
public record RecordIndex<T>(RecordTable<T> table, Function<T, List<String>> terms) {

  /// An entry, or the mark of a complete index. Its id has all the information.
  private record Entry() {}

  private static final RecordTable<Entry> ENTRIES =
      RecordTable.of(RecordKind.RECORD_INDEX, Entry.class);
  private static final int BACKFILL_PAGE = 100;

  private String mark() {
    return table.kind().storedName();
  }

  private String prefix(String term) {
    return mark() + "/" + term + "/";
  }

  /// Adds the entries of a record that is about to be stored.
  public void add(Registry registry, String id, T record) {
    terms.apply(record).forEach(term -> ENTRIES.put(registry, prefix(term) + id, new Entry()));
  }

  /// Removes a record and its entries.
  public void remove(Registry registry, String id, T record) {
    table.remove(registry, id);
    terms.apply(record).forEach(term -> ENTRIES.remove(registry, prefix(term) + id));
  }

  /// Returns the next records that may have one of some terms, or none after the last one. The
  /// caller must check each record.
  ///
  /// @param wanted empty for all records
  /// @param max the number of matches that the caller needs
  public SortedMap<String, T> candidates(
      Registry registry, List<String> wanted, String after, int max) {
    if (wanted.isEmpty() || !ENTRIES.contains(registry, mark())) {
      return table.list(registry, after, Registry.PAGE);
    }
    SortedMap<String, T> found = new TreeMap<>();
    String last = after;
    while (found.isEmpty()) {
      List<String> ids = ids(registry, wanted, last, max);
      if (ids.isEmpty()) {
        break;
      }
      ids.forEach(id -> found.compute(id, (_, _) -> table.get(registry, id)));
      last = ids.getLast();
    }
    return found;
  }

  private List<String> ids(Registry registry, List<String> wanted, String after, int max) {
    SortedSet<String> ids = new TreeSet<>();
    for (String term : wanted) {
      String prefix = prefix(term);
      ENTRIES
          .list(registry, prefix, prefix + after, max)
          .forEach((id, _) -> ids.add(id.substring(prefix.length())));
    }
    return ids.stream().limit(max).toList();
  }

  /// Adds the entries of one page of records. Call it only once every writer maintains the index.
  ///
  /// @param after the result of the previous call, or an empty string
  /// @return the id to continue after, or an empty string once the index is complete
  public String backfill(Registry registry, String after) {
    if (ENTRIES.contains(registry, mark())) {
      return "";
    }
    SortedMap<String, T> page = table.list(registry, after, BACKFILL_PAGE);
    page.forEach((id, record) -> add(registry, id, record));
    if (page.size() == BACKFILL_PAGE) {
      return page.lastKey();
    }
    ENTRIES.put(registry, mark(), new Entry());
    return "";
  }

  /// Has all indexes completed again, before records are written that bypass them.
  public static void invalidateAll(Registry registry) {
    for (RecordKind kind : RecordKind.values()) {
      if (ENTRIES.contains(registry, kind.storedName())) {
        ENTRIES.remove(registry, kind.storedName());
      }
    }
  }
}
