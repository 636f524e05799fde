package dev.pinfold.feeds.caches;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/// Tracks the cache invalidations that a server has received, and detects missed ones.
///
/// Redis gives each message an increasing timestamp. A cached value is tagged with the timestamp of
/// the last message received before the store was read. It is valid until a later message names its
/// subject. Servers number their messages and send empty heartbeats when idle. A lost message
/// therefore shows as a gap, and a server that cannot publish shows as unresponsive.
///
/// Safe for use by many threads.
final class InvalidationLog {
  private static final Duration SILENCE = Duration.ofMillis(700);
  private static final Duration FORGOTTEN = Duration.ofMinutes(1);

  /// Subjects share these by their hashes; a collision costs a read.
  private static final int MARKS = 1 << 18;

  private record Heard(long number, long nanos) {}

  private final LongSupplier nanos;
  private final AtomicLongArray marks = new AtomicLongArray(MARKS);
  private final Map<String, Heard> heard = new ConcurrentHashMap<>();
  private volatile Set<String> servers = Set.of();
  private volatile long now;

  /// No older value holds.
  private volatile long floor;

  InvalidationLog(LongSupplier nanos) {
    this.nanos = nanos;
  }

  long now() {
    return now;
  }

  /// Sets the expected servers. A server that left may not have published its last change.
  synchronized void expect(Set<String> present) {
    if (!present.equals(servers)) {
      floor = now + 1;
      servers = Set.copyOf(present);
    }
    heard.values().removeIf(last -> nanos.getAsLong() - last.nanos() > FORGOTTEN.toNanos());
  }

  synchronized void hear(long time, String server, long number, List<String> subjects) {
    Heard last = heard.get(server);
    if (last == null || number != last.number() + 1 || !hears(server) || time <= now) {
      floor = Math.max(time, now + 1);
    }
    mark(time, subjects);
    now = Math.max(now, time);
    heard.put(server, new Heard(number, nanos.getAsLong()));
  }

  void mark(long time, Collection<String> subjects) {
    subjects.forEach(
        subject ->
            marks.accumulateAndGet(Math.floorMod(subject.hashCode(), MARKS), time, Math::max));
  }

  boolean hears(String server) {
    Heard last = heard.get(server);
    return last != null && nanos.getAsLong() - last.nanos() < SILENCE.toNanos();
  }

  /// The number of the last message that was heard of a server.
  long number(String server) {
    Heard last = heard.get(server);
    return last == null ? 0 : last.number();
  }

  int servers() {
    return servers.size();
  }

  int silent() {
    return (int) servers.stream().filter(server -> !hears(server)).count();
  }

  /// Returns whether a value with this timestamp is valid, provided all servers are responsive.
  boolean holds(long time, String subject) {
    return time >= floor && time >= marks.get(Math.floorMod(subject.hashCode(), MARKS));
  }
}
