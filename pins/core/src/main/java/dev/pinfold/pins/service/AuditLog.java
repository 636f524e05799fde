package dev.pinfold.pins.service;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordIndex;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The audit log, listed newest first. It is limited by a retention period and by [#EVENTS_MAX].
///
/// Thread-safe.
public final class AuditLog {

  /// The most events that are kept.
  public static final int EVENTS_MAX = 100_000;

  private static final int PAGE = 1_000;
  private static final Duration FORGET_EVERY = Duration.ofHours(1);

  /// Microseconds up to the year 10,000; ids are what is missing to that.
  private static final long MICROS_MAX = 253_402_300_800_000_000L;

  /// @param id repeats the id of the record. Ids sort newest first
  private record Entry(String id, @JsonUnwrapped AuditEvent event) {}

  private static final RecordTable<Entry> ENTRIES = RecordTable.of(RecordKind.AUDIT, Entry.class);
  private static final RecordIndex<Entry> BY_SUBJECT = new RecordIndex<>(ENTRIES, AuditLog::terms);
  static final RecordIndex<?> INDEX = BY_SUBJECT;

  private final Registry registry;
  private final Duration kept;
  private final Clock clock;
  private final SecureRandom random;
  private volatile Instant forgotten = Instant.MIN;

  /// @param kept how long events are kept
  public AuditLog(Registry registry, Duration kept, Clock clock, SecureRandom random) {
    this.registry = registry;
    this.kept = kept;
    this.clock = clock;
    this.random = random;
  }

  // ---- writing

  /// Records a change; durable when this returns.
  public void add(
      AuditEvent.Kind kind,
      String caller,
      String requestId,
      @Nullable String owner,
      String details) {
    add(kind.word(), caller, requestId, owner, details);
  }

  /// Records a change whose kind is not an [AuditEvent.Kind].
  public void add(
      String kind, String caller, String requestId, @Nullable String owner, String details) {
    Instant now = clock.instant().truncatedTo(ChronoUnit.MICROS);
    // Several may be of one microsecond.
    String id = id(now) + String.format("%08x", random.nextInt());
    Entry entry = new Entry(id, new AuditEvent(now, kind, caller, requestId, owner, details));
    BY_SUBJECT.add(registry, id, entry);
    ENTRIES.put(registry, id, entry);
  }

  private static List<String> terms(Entry entry) {
    String kind = "kind/" + entry.event().kind();
    String owner = entry.event().owner();
    return owner == null ? List.of(kind) : List.of(kind, "owner/" + owner);
  }

  /// The least id of a time: 16 digits that get less as time goes by.
  private static String id(Instant time) {
    long micros = ChronoUnit.MICROS.between(Instant.EPOCH, time);
    return String.format("%016x", Math.clamp(MICROS_MAX - micros, 0, Long.MAX_VALUE));
  }

  // ---- reading

  /// Chooses events. All conditions must hold.
  ///
  /// @param after later than this; null for any
  /// @param before earlier than this; null for any
  /// @param caller null for any
  /// @param kinds words of any of these; empty for all
  /// @param owner whose things were changed; null for any
  public record Query(
      @Nullable Instant after,
      @Nullable Instant before,
      @Nullable String caller,
      List<String> kinds,
      @Nullable String owner) {

    public Query {
      kinds = List.copyOf(kinds);
    }

    private List<String> terms() {
      return owner != null && Owners.NAME.matcher(owner).matches()
          ? List.of("owner/" + owner)
          : kinds.stream().map(kind -> "kind/" + kind).toList();
    }

    private boolean matches(AuditEvent event) {
      return (after == null || event.at().isAfter(after))
          && (before == null || event.at().isBefore(before))
          && (caller == null || caller.equals(event.caller()))
          && (kinds.isEmpty() || kinds.contains(event.kind()))
          && (owner == null || owner.equals(event.owner()));
    }
  }

  /// A page of events.
  ///
  /// @param next the token of the next page; null on the last page
  public record Page(List<AuditEvent> events, @Nullable String next) {}

  /// Events, the newest first.
  ///
  /// @param token of the page before; null for the first
  public Page list(Query query, int max, @Nullable String token) {
    Instant oldest = clock.instant().minus(kept);
    Instant after = query.after();
    Instant end = after == null || after.isBefore(oldest) ? oldest : after;
    Instant before = query.before();
    String behind = token != null ? token : before == null ? "" : id(before);
    List<AuditEvent> events = new ArrayList<>();
    String last = behind;
    SortedMap<String, Entry> records;
    do {
      records = BY_SUBJECT.candidates(registry, query.terms(), last, max + 1);
      for (Entry entry : records.values()) {
        AuditEvent event = entry.event();
        if (!event.at().isAfter(end)) {
          return new Page(events, null);
        }
        if (query.matches(event)) {
          if (events.size() == max) {
            return new Page(events, last);
          }
          events.add(event);
        }
        last = entry.id();
      }
    } while (!records.isEmpty());
    return new Page(events, null);
  }

  // ---- forgetting

  /// Removes events that are too old or too many; looks once an hour.
  ///
  /// @return whether there is more to remove
  public boolean forget() {
    return forget(clock.instant());
  }

  /// @param now null while the clock is unconfirmed
  boolean forget(@Nullable Instant now) {
    if (now == null || (!now.isBefore(forgotten) && now.isBefore(forgotten.plus(FORGET_EVERY)))) {
      return false;
    }
    SortedMap<String, Entry> old = ENTRIES.list(registry, lastKept(now), PAGE);
    old.forEach((id, entry) -> BY_SUBJECT.remove(registry, id, entry));
    if (old.size() < PAGE) {
      forgotten = now;
    }
    return old.size() == PAGE;
  }

  /// An id behind which all events are to go.
  private String lastKept(Instant now) {
    String byAge = id(now.minus(kept));
    String last = "";
    for (int count = 0; count < EVENTS_MAX; count += PAGE) {
      SortedMap<String, byte[]> page = RecordKind.AUDIT.list(registry, last, PAGE);
      if (page.size() < PAGE || page.lastKey().compareTo(byAge) > 0) {
        return byAge;
      }
      last = page.lastKey();
    }
    return last;
  }
}
