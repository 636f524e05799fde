package dev.pinfold.feeds.webhooks;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The durable queue of one webhook, which is also its delivery log.
///
/// Messages are stored in numbered segments, so that one registry write covers many of them. Every
/// step is one atomic update, so several servers may use a queue at once. Thread-safe.
public final class MessageQueue {

  static final int SEGMENT_MESSAGES = 64;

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

  record Segment(List<Message> messages) {}

  /// A page of the delivery log.
  ///
  /// @param next the position of the next page; null on the last page
  public record Page(List<Message> messages, @Nullable Long next) {}

  private final String webhook;
  private final Records<Head> heads;
  private final Records<Segment> segments;

  MessageQueue(Registry registry, String webhook) {
    this.webhook = webhook;
    this.heads =
        new Records<>(
            registry, RecordKind.WEBHOOK_QUEUES, Head.class, new Head(0, 0, 0, Health.NEW));
    this.segments =
        new Records<>(registry, RecordKind.WEBHOOK_MESSAGES, Segment.class, new Segment(List.of()));
  }

  public Head head() {
    return heads.get(webhook);
  }

  private String key(long segment) {
    return webhook + "-" + segment;
  }

  List<Message> segment(long number) {
    return segments.get(key(number)).messages();
  }

  /// Appends messages durably, except for those that are already in the last segment.
  void append(List<Message> messages) {
    long last = head().last();
    for (int from = 0; from < messages.size(); ) {
      List<Message> batch = messages.subList(from, messages.size());
      Set<String> stored = ids(segments.update(key(last), tail -> fill(tail, batch)).messages());
      while (from < messages.size() && stored.contains(messages.get(from).id())) {
        from++;
      }
      if (from < messages.size()) {
        long next = last + 1;
        last =
            heads
                .update(
                    webhook,
                    h -> new Head(h.first(), Math.max(h.last(), next), h.replays(), h.health()))
                .last();
      }
    }
  }

  private static Segment fill(Segment tail, List<Message> batch) {
    List<Message> filled = new ArrayList<>(tail.messages());
    Set<String> ids = ids(filled);
    for (int i = 0; i < batch.size() && filled.size() < SEGMENT_MESSAGES; i++) {
      if (ids.add(batch.get(i).id())) {
        filled.add(batch.get(i));
      }
    }
    return new Segment(filled);
  }

  private static Set<String> ids(List<Message> messages) {
    return messages.stream().map(Message::id).collect(Collectors.toCollection(HashSet::new));
  }

  /// Changes the messages of a segment, and returns them.
  List<Message> change(long segment, UnaryOperator<Message> change) {
    return segments
        .update(key(segment), old -> new Segment(old.messages().stream().map(change).toList()))
        .messages();
  }

  /// Deletes the segments below `first`, and stores the sender's state.
  void advance(long first, Health health) {
    // Deleting first leaves no unreachable segment after a crash.
    for (long number = head().first(); number < first; number++) {
      segments.remove(key(number));
    }
    heads.update(webhook, h -> new Head(Math.max(h.first(), first), h.last(), h.replays(), health));
  }

  /// Deletes up to `max` segments, and returns whether the whole queue is gone.
  boolean delete(int max) {
    Head head = head();
    advance(Math.min(head.last() + 1, head.first() + max), head.health());
    boolean done = head.first() + max > head.last();
    if (done) {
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
        long matches = segment(number).stream().filter(filter).count();
        if (matches > 0) {
          change(number, message -> filter.test(message) ? message.restart() : message);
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
      List<Message> messages = segment(number);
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
