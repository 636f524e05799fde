package dev.pinfold.pins.tiers;

import dev.pinfold.model.Cid;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.ConcurrentWrites;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;

/// The pins whose tier must be reviewed, by time. An entry's id is `SECONDS CID`. Entries are only
/// reminders, so an outdated or duplicate one costs a lookup and changes nothing.
///
/// The *head* is a stored lower bound of the ids. A poll reads nothing else until an entry is due,
/// and a listing skips the tombstones before it. Every addition changes the head's record, which
/// keeps a concurrent listing from raising the head past the new entries.
///
/// Thread-safe, also across servers.
record DueIndex(Registry registry) {

  private static final String HEAD = "head";
  private static final String NEVER = "999999999999";

  /// @param id repeats the id of the record, for the index that release 1.0.0 has created
  record Entry(String id) {
    Cid cid() {
      return Cid.parse(id.substring(NEVER.length() + 1));
    }
  }

  /// @param after the lower bound
  /// @param writes the number of changes
  private record Head(String after, long writes) {

    Head moved(String bound) {
      return new Head(bound, writes + 1);
    }
  }

  private static final RecordTable<Entry> ENTRIES =
      RecordTable.of(RecordKind.TIER_DUE, Entry.class);
  private static final RecordTable<Head> HEADS =
      RecordTable.of(RecordKind.TIER_PROGRESS, Head.class).withDefault(new Head(NEVER, 0));

  private static String prefix(Instant time) {
    return String.format(Locale.ROOT, "%012d", time.getEpochSecond());
  }

  private static Instant timeOf(String id) {
    return Instant.ofEpochSecond(Long.parseLong(id, 0, NEVER.length(), 10));
  }

  void add(Map<Cid, Instant> times) {
    if (times.isEmpty()) {
      return;
    }
    List<Runnable> writes = new ArrayList<>();
    times.forEach((cid, time) -> writes.add(() -> putIfAbsent(prefix(time) + " " + cid)));
    ConcurrentWrites.runAll(writes);
    String first = prefix(Collections.min(times.values()));
    HEADS.edit(registry, HEAD, head -> head.moved(Collections.min(List.of(first, head.after))));
  }

  private void putIfAbsent(String id) {
    if (!ENTRIES.contains(registry, id)) {
      ENTRIES.put(registry, id, new Entry(id));
    }
  }

  /// Returns a time before which no entry is due.
  Instant earliest() {
    return timeOf(HEADS.getOrDefault(registry, HEAD).after);
  }

  /// Returns the first entries that are due. They stay until they are [removed][#remove].
  List<Entry> due(Instant now, int max) {
    Head head = HEADS.getOrDefault(registry, HEAD);
    SortedMap<String, Entry> page = ENTRIES.list(registry, head.after, max);
    String raised =
        page.isEmpty() ? NEVER : page.firstKey().substring(0, page.firstKey().length() - 1);
    if (!raised.equals(head.after)) {
      HEADS.edit(registry, HEAD, stored -> stored.equals(head) ? head.moved(raised) : stored);
    }
    return page.keySet().stream()
        .takeWhile(id -> !timeOf(id).isAfter(now))
        .map(Entry::new)
        .toList();
  }

  void remove(List<Entry> entries) {
    ConcurrentWrites.runAll(
        entries.stream()
            .<Runnable>map(entry -> () -> ENTRIES.remove(registry, entry.id()))
            .toList());
  }
}
