package dev.pinfold.feeds.webhooks;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.CamelCase;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The durable queue of one webhook, which is also its delivery log.
///
/// Messages are stored in numbered [Segments]. Every step is one atomic update, so several servers
/// may use a queue at once. Thread-safe.
public final class MessageQueue {

  /// The number of segments that one page of the log examines.
  private static final int PAGE_SEGMENTS = 64;

  /// The range of segments, and the state of the queue as a whole.
  ///
  /// @param replays counts replays, after which the sender must read all segments again
  public record Head(long first, long last, long replays, Health health) {}

  /// The state that the sender last stored.
  ///
  /// @param dropped the number of pending messages that were dropped because the queue was full
  /// @param announced the value of `dropped` that the receiver was last notified of
  /// @param failingSince the Unix time in milliseconds since which all attempts have failed, or 0
  @CamelCase
  public record Health(
      long pending, long dropped, long announced, long failingSince, @Nullable String lastError) {
    static final Health NEW = new Health(0, 0, 0, 0, null);
  }

  /// @param end the offset of the segment's next batch
  private record Tail(long segment, int end, Set<String> ids) {}

  /// A page of the delivery log.
  ///
  /// @param next the position of the next page; null on the last page
  public record Page(List<Message> messages, @Nullable Long next) {}

  private static final RecordTable<Head> HEADS =
      RecordTable.of(RecordKind.WEBHOOK_QUEUES, Head.class)
          .withDefault(new Head(0, 0, 0, Health.NEW));

  private final String webhook;
  private final Registry registry;
  private final Segments segments;

  /// The last segment as this instance last saw it.
  private Tail tail = new Tail(-1, 0, Set.of());

  MessageQueue(Registry registry, String webhook) {
    this.webhook = webhook;
    this.registry = registry;
    this.segments = new Segments(registry, webhook);
  }

  public Head head() {
    return HEADS.getOrDefault(registry, webhook);
  }

  Segments segments() {
    return segments;
  }

  /// Appends messages durably, except for those that are already in the last segment.
  synchronized void append(List<Message> messages) {
    Map<String, Message> left = new LinkedHashMap<>();
    messages.forEach(message -> left.putIfAbsent(message.id(), message));
    Head head = head();
    if (tail.segment() != head.last()) {
      tail = readTail(head.last());
    }
    for (tail.ids().forEach(left::remove); !left.isEmpty(); tail.ids().forEach(left::remove)) {
      List<Message> fitting = left.values().stream().limit(Segments.SIZE - tail.end()).toList();
      tail =
          fitting.isEmpty()
              ? readTail(startSegmentAfter(tail.segment()))
              : add(fitting, head.first());
    }
  }

  /// Returns the tail after an attempt to add messages to it.
  private Tail add(List<Message> messages, long first) {
    Segments.Batch batch = new Segments.Batch(tail.segment(), tail.end(), messages);
    if (segments.add(batch, first)) {
      Set<String> ids = ids(messages);
      ids.addAll(tail.ids());
      return new Tail(tail.segment(), batch.end(), ids);
    }
    Tail stored = readTail(tail.segment());
    // If the segment has not grown, the slot belongs to a later one.
    return stored.end() > tail.end()
        ? stored
        : new Tail(tail.segment(), Segments.SIZE, stored.ids());
  }

  private Tail readTail(long segment) {
    Segments.Contents contents = segments.read(segment);
    return new Tail(segment, contents.end(), ids(contents.all()));
  }

  private static Set<String> ids(List<Message> messages) {
    return messages.stream().map(Message::id).collect(Collectors.toCollection(HashSet::new));
  }

  private long startSegmentAfter(long full) {
    return HEADS
        .edit(
            registry,
            webhook,
            h -> new Head(h.first(), Math.max(h.last(), full + 1), h.replays(), h.health()))
        .last();
  }

  /// Deletes the segments below `first`, and stores the sender's state.
  void advance(long first, Health health) {
    // Deleting first leaves no unreachable segment after a crash.
    for (long number = head().first(); number < first; number++) {
      segments.remove(number);
    }
    HEADS.edit(
        registry,
        webhook,
        h -> new Head(Math.max(h.first(), first), h.last(), h.replays(), health));
  }

  /// Deletes up to `max` segments, and returns whether the whole queue is gone.
  boolean delete(int max) {
    Head head = head();
    advance(Math.min(head.last() + 1, head.first() + max), head.health());
    boolean done = head.first() + max > head.last();
    if (done) {
      segments.removeSlots();
      HEADS.remove(registry, webhook);
    }
    return done;
  }

  /// Makes the matching messages due now with a new retry schedule, and returns their number.
  int replay(Predicate<Message> filter) {
    Head head = head();
    int count = 0;
    try {
      for (long number = head.first(); number <= head.last(); number++) {
        long matches = segments.read(number).all().stream().filter(filter).count();
        if (matches > 0) {
          segments.merge(number, message -> filter.test(message) ? message.restart() : message);
          count += (int) matches;
        }
      }
    } finally {
      HEADS.edit(
          registry, webhook, h -> new Head(h.first(), h.last(), h.replays() + 1, h.health()));
    }
    return count;
  }

  /// Lists matching messages, newest first. A page may be short without being the last.
  ///
  /// @param before the `next` of the previous page, or [Long#MAX_VALUE]
  public Page page(Predicate<Message> filter, long before, int max) {
    Head head = head();
    List<Message> found = new ArrayList<>();
    long top = Math.min(head.last(), Math.floorDiv(before - 1, Segments.SIZE));
    for (long number = top; number >= head.first(); number--) {
      if (top - number == PAGE_SEGMENTS) {
        return new Page(found, (number + 1) * Segments.SIZE);
      }
      List<Message> messages = segments.read(number).all();
      for (int i = messages.size() - 1; i >= 0; i--) {
        long position = number * Segments.SIZE + i;
        if (position < before && filter.test(messages.get(i))) {
          if (found.size() == max) {
            return new Page(found, position + 1);
          }
          found.add(messages.get(i));
        }
      }
    }
    return new Page(found, null);
  }
}
