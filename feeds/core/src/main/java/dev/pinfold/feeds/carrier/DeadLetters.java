package dev.pinfold.feeds.carrier;

import dev.pinfold.base.Backoff;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// The rows that a sink has rejected. Each is retried when it changes and on every check, and a
/// sample is retried with a backoff. Beyond a limit they are only counted, so invalid rows cannot
/// stop a feed.
///
/// Used by one thread.
final class DeadLetters {
  private static final int LISTED_MAX = 1_000;
  private static final int REASON_MAX = 300;
  private static final int RETRIED_MAX = 16;
  private static final Duration RETRY_MAX = Duration.ofHours(1);

  /// @param reason the sink's
  record Entry(String key, String reason) {}

  /// @param unlisted the rejections beyond the limit since the last full scan began
  record Stored(List<Entry> entries, long unlisted) {}

  private static final RecordTable<Stored> TABLE =
      RecordTable.of(RecordKind.FEED_REFUSALS, Stored.class);

  private final Notes notes;
  private final SequencedMap<String, Entry> listed = new LinkedHashMap<>();
  private long unlisted;
  private boolean changed;
  private int retries;
  private long retriedMillis;

  /// One without rows, which replaces what is stored when it is saved.
  DeadLetters(Notes notes) {
    this.notes = notes;
    this.changed = notes.get(Notes.Kind.DEAD_LETTERS) != null;
  }

  static DeadLetters load(Notes notes) {
    DeadLetters aside = new DeadLetters(notes);
    Stored stored = stored(notes);
    stored.entries().forEach(entry -> aside.listed.put(entry.key(), entry));
    aside.unlisted = stored.unlisted();
    aside.changed = false;
    return aside;
  }

  static Stored stored(Notes notes) {
    byte[] json = notes.get(Notes.Kind.DEAD_LETTERS);
    return json == null ? new Stored(List.of(), 0) : TABLE.decode(json);
  }

  /// @param confirmed false if the sink may be at fault, which resets the backoff
  void add(String key, String reason, boolean confirmed) {
    if (count() == 0 || (!confirmed && !listed.containsKey(key))) {
      retries = 0;
    }
    if (listed.size() < LISTED_MAX || listed.containsKey(key)) {
      int[] first = reason.codePoints().limit(REASON_MAX).toArray();
      listed.put(key, new Entry(key, new String(first, 0, first.length)));
    } else {
      unlisted++;
    }
    changed = true;
  }

  void remove(String key) {
    changed |= listed.remove(key) != null;
  }

  boolean lists(String key) {
    return listed.containsKey(key);
  }

  /// Whether a row may be among them.
  boolean mayHave(String key) {
    return unlisted > 0 || listed.containsKey(key);
  }

  /// Returns the newest keys if a retry is due, and otherwise none. Call it at each heartbeat.
  ///
  /// @param nowMillis a reading of a monotonic timer
  List<String> due(long nowMillis, Duration heartbeat) {
    if (listed.isEmpty() || retriedMillis == 0) {
      retriedMillis = nowMillis;
      return List.of();
    }
    long delay = Backoff.delay(heartbeat, RETRY_MAX, retries / 2).toMillis();
    if (nowMillis - retriedMillis < Math.max(1, delay)) {
      return List.of();
    }
    retriedMillis = nowMillis;
    retries++;
    return listed.sequencedKeySet().reversed().stream().limit(RETRIED_MAX).toList();
  }

  /// Returns whether some rows are only counted, so that only a full scan finds them.
  boolean hasUnlisted() {
    return unlisted > 0;
  }

  /// Prepares a walk, which meets all of them again.
  ///
  /// @return the keys that are listed
  List<String> recount() {
    changed |= unlisted > 0;
    unlisted = 0;
    return List.copyOf(listed.keySet());
  }

  long count() {
    return listed.size() + unlisted;
  }

  void save() {
    if (changed) {
      notes.update(
          Notes.Kind.DEAD_LETTERS,
          json -> TABLE.encode(new Stored(List.copyOf(listed.values()), unlisted), json));
      changed = false;
    }
  }
}
