package dev.pinfold.pins.tiers;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.ConcurrentWrites;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// The pins of one range whose tier must be reviewed, by time. Entries are only reminders, so an
/// outdated or duplicate one costs a lookup and changes nothing.
///
/// The index is a timing wheel. A *slot* has the reminders of a period, in numbered records that
/// never change. The further ahead a reminder is, the longer is its slot's period. When a slot
/// starts, its later reminders move to shorter slots. The *head* therefore lists a few hundred
/// slots at most, and no record grows with the number of pins.
///
/// Thread-safe, also across servers.
record DueIndex(Registry registry, KeyRange range) {

  private static final int RECORD_MAX = 200;
  private static final int READS_MAX = 64;

  /// A slot is at most this fraction of the time until its reminders are due.
  private static final int RESOLUTION = 8;

  /// @param due in seconds since 1970, as are all times here
  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  private record Reminder(Cid cid, long due) {}

  private record Reminders(List<Reminder> pins) {}

  /// @param first with `end`, the numbers of the records. Some of them may be missing
  /// @param writes shows a reader that records were added since it read the head
  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  private record Slot(long start, int first, int end, long writes) {}

  /// @param slots ordered by their start
  private record Head(List<Slot> slots) {}

  private static final RecordTable<Reminders> RECORDS =
      RecordTable.of(RecordKind.TIER_REMINDERS, Reminders.class);
  private static final RecordTable<Head> HEADS =
      RecordTable.of(RecordKind.TIER_REMINDERS, Head.class);

  private String id(long start, int number) {
    return range + " " + start + " " + number;
  }

  private List<Slot> slots() {
    return HEADS.getOrDefault(registry, range.toString()).slots();
  }

  private void changeSlots(Consumer<Map<Long, Slot>> change) {
    HEADS.edit(
        registry,
        range.toString(),
        head -> {
          Map<Long, Slot> slots = new TreeMap<>();
          head.slots().forEach(slot -> slots.put(slot.start(), slot));
          change.accept(slots);
          return new Head(List.copyOf(slots.values()));
        });
  }

  /// Adds reminders. The records are written first, so the head never passes an unwritten one.
  void add(Map<Cid, Instant> times, Instant now) {
    Map<Long, List<Reminder>> byStart = new TreeMap<>();
    times.forEach((cid, time) -> {
      long due = time.getEpochSecond() + Integer.signum(time.getNano());
      long length = Long.highestOneBit(Math.max(1, (due - now.getEpochSecond()) / RESOLUTION));
      byStart
          .computeIfAbsent(due / length * length, _ -> new ArrayList<>())
          .add(new Reminder(cid, due));
    });
    if (byStart.isEmpty()) {
      return;
    }
    Map<Long, Integer> ends = slots().stream().collect(Collectors.toMap(Slot::start, Slot::end));
    List<Slot> added = new ArrayList<>();
    byStart.forEach(
        (start, reminders) -> added.add(write(start, ends.getOrDefault(start, 0), reminders)));
    changeSlots(slots -> {
      for (Slot slot : added) {
        slots.merge(
            slot.start(),
            slot,
            (old, _) ->
                new Slot(
                    slot.start(),
                    Math.min(old.first(), slot.first()),
                    Math.max(old.end(), slot.end()),
                    old.writes() + 1));
      }
    });
  }

  private Slot write(long start, int first, List<Reminder> reminders) {
    int end = first;
    for (List<Reminder> some :
        reminders.stream().gather(Gatherers.windowFixed(RECORD_MAX)).toList()) {
      Reminders record = new Reminders(some);
      while (!RECORDS.putIfAbsent(registry, id(start, end), record).equals(record)) {
        end++;
      }
      end++;
    }
    return new Slot(start, first, end, 0);
  }

  /// Returns a time before which no reminder is due, or null if the index is empty.
  @Nullable Instant earliest() {
    return slots().stream()
        .findFirst()
        .map(slot -> Instant.ofEpochSecond(slot.start()))
        .orElse(null);
  }

  /// Passes the first reminders of the slots that have started to an action, and then removes them.
  /// The action must add those that are not due yet again.
  void take(Instant now, int max, Consumer<List<Map.Entry<Cid, Instant>>> action) {
    Set<Reminder> taken = new LinkedHashSet<>();
    Map<String, Reminders> read = new HashMap<>();
    Map<Slot, Integer> reached = new HashMap<>();
    int reads = 0;
    for (Slot slot : slots()) {
      int number = slot.first();
      while (slot.start() <= now.getEpochSecond()
          && number < slot.end()
          && taken.size() < max
          && reads++ < READS_MAX) {
        String id = id(slot.start(), number++);
        Reminders record = RECORDS.get(registry, id);
        if (record != null) {
          read.put(id, record);
          taken.addAll(record.pins());
        }
        reached.put(slot, number);
      }
    }
    action.accept(
        taken.stream()
            .map(each -> Map.entry(each.cid(), Instant.ofEpochSecond(each.due())))
            .toList());
    ConcurrentWrites.runAll(
        read.entrySet().stream()
            .<Runnable>map(record ->
                () -> RECORDS.replaceIf(registry, record.getKey(), record.getValue()::equals, null))
            .toList());
    changeSlots(slots ->
        reached.forEach((slot, first) -> {
          if (slots.remove(slot.start(), slot) && first < slot.end()) {
            slots.put(slot.start(), new Slot(slot.start(), first, slot.end(), slot.writes()));
          }
        }));
  }
}
