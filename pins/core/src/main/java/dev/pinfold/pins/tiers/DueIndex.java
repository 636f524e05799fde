package dev.pinfold.pins.tiers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.ConcurrentWrites;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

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

  record Entry(String id) {
    Cid cid() {
      return Cid.parse(id.substring(NEVER.length() + 1));
    }
  }

  private static String prefix(Instant time) {
    return String.format(Locale.ROOT, "%012d", time.getEpochSecond());
  }

  private static Instant timeOf(String id) {
    return Instant.ofEpochSecond(Long.parseLong(id, 0, NEVER.length(), 10));
  }

  private static String bound(byte @Nullable [] head) {
    return RecordJson.readOrEmpty(head).path("after").asText(NEVER);
  }

  private static byte[] moved(byte @Nullable [] head, String bound) {
    ObjectNode node = RecordJson.readOrEmpty(head);
    return RecordJson.write(
        node.put("after", bound).put("writes", node.path("writes").asLong() + 1));
  }

  void add(Map<Cid, Instant> times) {
    if (times.isEmpty()) {
      return;
    }
    List<Runnable> writes = new ArrayList<>();
    times.forEach((cid, time) -> writes.add(() -> putIfAbsent(prefix(time) + " " + cid)));
    ConcurrentWrites.runAll(writes);
    String first = prefix(Collections.min(times.values()));
    RecordKind.TIER_PROGRESS.update(
        registry, HEAD, head -> moved(head, Collections.min(List.of(first, bound(head)))));
  }

  private void putIfAbsent(String id) {
    if (RecordKind.TIER_DUE.get(registry, id) == null) {
      RecordKind.TIER_DUE.put(
          registry, id, RecordJson.write(RecordJson.readOrEmpty(null).put("id", id)));
    }
  }

  /// Returns a time before which no entry is due.
  Instant earliest() {
    return timeOf(bound(RecordKind.TIER_PROGRESS.get(registry, HEAD)));
  }

  /// Returns the first entries that are due. They stay until they are [removed][#remove].
  List<Entry> due(Instant now, int max) {
    byte[] head = RecordKind.TIER_PROGRESS.get(registry, HEAD);
    SortedMap<String, byte[]> page = RecordKind.TIER_DUE.list(registry, bound(head), max);
    String raised =
        page.isEmpty() ? NEVER : page.firstKey().substring(0, page.firstKey().length() - 1);
    if (!raised.equals(bound(head))) {
      RecordKind.TIER_PROGRESS.update(
          registry, HEAD, stored -> Arrays.equals(stored, head) ? moved(head, raised) : stored);
    }
    return page.keySet().stream()
        .takeWhile(id -> !timeOf(id).isAfter(now))
        .map(Entry::new)
        .toList();
  }

  void remove(List<Entry> entries) {
    ConcurrentWrites.runAll(
        entries.stream()
            .<Runnable>map(entry -> () -> RecordKind.TIER_DUE.remove(registry, entry.id()))
            .toList());
  }
}
