package dev.pinfold.feeds.webhooks;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The durable queue of one webhook, which is also its delivery log.
///
/// Messages are stored in numbered [Segments]. Every step is one atomic update, so several servers
/// may use a queue at once. Thread-safe.
public final class MessageQueue {

  static final int SEGMENT_MESSAGES = Segments.SIZE;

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
  public record Health(
      long pending, long dropped, long announced, long failingSince, @Nullable String lastError) {
    static final Health NEW = new Health(0, 0, 0, 0, null);
  }

  /// A page of the delivery log.
  ///
  /// @param next the position of the next page; null on the last page
  public record Page(List<Message> messages, @Nullable Long next) {}

  private final String webhook;
  private final Records<Head> heads;
  private final Segments segments;

  /// The position after the last append of this instance, or -1 if the last segment must be read.
  private long end = -1;

  MessageQueue(Registry registry, String webhook) {
    this.webhook = webhook;
    this.heads =
        new Records<>(
            registry, RecordKind.WEBHOOK_QUEUES, Head.class, new Head(0, 0, 0, Health.NEW));
    this.segments = new Segments(registry, webhook);
  }

  public Head head() {
    return heads.get(webhook);
  }

  Segments segments() {
    return segments;
  }

  /// Appends messages durably. After a restart or a failed append, it omits those that are already
  /// in the last segment.
  synchronized void append(List<Message> messages) {
    Map<String, Message> left = new LinkedHashMap<>();
    messages.forEach(message -> left.putIfAbsent(message.id(), message));
    long last = head().last();
    int size =
        Math.floorDiv(end - 1, SEGMENT_MESSAGES) == last
            ? (int) (end - last * SEGMENT_MESSAGES)
            : omitStored(last, left);
    end = -1;
    while (!left.isEmpty()) {
      if (size == SEGMENT_MESSAGES) {
        last = startSegmentAfter(last);
        size = omitStored(last, left);
        continue;
      }
      List<Message> batch = left.values().stream().limit(SEGMENT_MESSAGES - size).toList();
      if (segments.add(new Segments.Batch(last, size, batch))) {
        batch.forEach(message -> left.remove(message.id()));
        size += batch.size();
      } else {
        int stored = omitStored(last, left);
        // If the segment has not grown, the slot belongs to a later one.
        size = stored > size ? stored : SEGMENT_MESSAGES;
      }
    }
    end = last * SEGMENT_MESSAGES + size;
  }

  /// Removes a segment's messages from `left`, and returns the size of the segment.
  private int omitStored(long segment, Map<String, Message> left) {
    List<Message> stored = segments.read(segment);
    stored.forEach(message -> left.remove(message.id()));
    return stored.size();
  }

  private long startSegmentAfter(long full) {
    segments.merge(full, UnaryOperator.identity());
    return heads
        .update(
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
    heads.update(webhook, h -> new Head(Math.max(h.first(), first), h.last(), h.replays(), health));
  }

  /// Deletes up to `max` segments, and returns whether the whole queue is gone.
  boolean delete(int max) {
    Head head = head();
    advance(Math.min(head.last() + 1, head.first() + max), head.health());
    boolean done = head.first() + max > head.last();
    if (done) {
      segments.removeSlots();
      heads.remove(webhook);
    }
    return done;
  }

  /// Makes the matching messages due now with a new retry schedule, and returns their number.
  int replay(Predicate<Message> filter) {
    Head head = head();
    int count = 0;
    try {
      for (long number = head.first(); number <= head.last(); number++) {
        long matches = segments.read(number).stream().filter(filter).count();
        if (matches > 0) {
          segments.merge(number, message -> filter.test(message) ? message.restart() : message);
          count += (int) matches;
        }
      }
    } finally {
      heads.update(webhook, h -> new Head(h.first(), h.last(), h.replays() + 1, h.health()));
    }
    return count;
  }

  /// Lists matching messages, newest first. A page may be short without being the last.
  ///
  /// @param before the `next` of the previous page, or [Long#MAX_VALUE]
  public Page page(Predicate<Message> filter, long before, int max) {
    Head head = head();
    List<Message> found = new ArrayList<>();
    long top = Math.min(head.last(), Math.floorDiv(before - 1, SEGMENT_MESSAGES));
    for (long number = top; number >= head.first(); number--) {
      if (top - number == PAGE_SEGMENTS) {
        return new Page(found, (number + 1) * SEGMENT_MESSAGES);
      }
      List<Message> messages = segments.read(number);
      for (int i = messages.size() - 1; i >= 0; i--) {
        long position = number * SEGMENT_MESSAGES + i;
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
