package dev.pinfold.feeds.carrier;

import dev.pinfold.feeds.RowJson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The rows that a sink has permanently rejected. Each is retried when it changes and on every
/// check. Beyond a limit they are only counted, so invalid rows cannot stop a feed.
///
/// Used by one thread.
final class DeadLetters {
  private static final String KIND = "refusals";
  private static final int LISTED_MAX = 1_000;
  private static final int REASON_MAX = 300;

  /// @param reason the sink's
  record Entry(String key, String reason) {}

  /// @param unlisted the rejections beyond the limit since the last full scan began
  record Stored(List<Entry> entries, long unlisted) {}

  private final Notes notes;
  private final Map<String, Entry> listed = new LinkedHashMap<>();
  private long unlisted;
  private boolean changed;

  /// One without rows, which replaces what is stored when it is saved.
  DeadLetters(Notes notes) {
    this.notes = notes;
    this.changed = notes.get(KIND) != null;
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
    byte[] json = notes.get(KIND);
    return json == null ? new Stored(List.of(), 0) : RowJson.read(json, Stored.class);
  }

  void add(String key, String reason) {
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

  /// Whether a row may be among them.
  boolean mayHave(String key) {
    return unlisted > 0 || listed.containsKey(key);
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
      notes.update(KIND, _ -> RowJson.write(new Stored(List.copyOf(listed.values()), unlisted)));
      changed = false;
    }
  }
}
