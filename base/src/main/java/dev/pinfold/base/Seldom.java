package dev.pinfold.base;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// A log throttle: it passes a message at most once a minute, together with the number of similar
/// messages that it suppressed. This keeps one repeated line from flooding the log.
///
/// ```java
/// seldom.say("slow", more -> LOG.log(WARNING, "it took " + millis + " ms" + more));
/// ```
///
/// Safe for use by many threads.
public final class Seldom {

  private static final Duration PAUSE = Duration.ofMinutes(1);
  private static final int KINDS_MAX = 1_000;

  /// @param since the time of the last logged message
  /// @param left the number of messages suppressed since then
  private record Said(long since, long left) {}

  private final LongSupplier nanos;
  private final Map<String, Said> kinds = new LinkedHashMap<>();

  public Seldom() {
    this(System::nanoTime);
  }

  /// @param nanos a monotonic clock
  public Seldom(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /// Logs a message, or counts it as suppressed.
  ///
  /// @param kind the key by which messages are throttled together
  /// @param message logs the message; it receives a suffix with the number of suppressed messages
  public void say(String kind, Consumer<String> message) {
    long left;
    synchronized (kinds) {
      long now = nanos.getAsLong();
      Said last = kinds.get(kind);
      if (last != null && now - last.since < PAUSE.toNanos()) {
        kinds.put(kind, new Said(last.since, last.left + 1));
        return;
      }
      left = last == null ? 0 : last.left;
      if (last == null && kinds.size() == KINDS_MAX) {
        kinds.remove(kinds.keySet().iterator().next());
      }
      kinds.put(kind, new Said(now, 0));
    }
    message.accept(left == 0 ? "" : " (and " + left + " similar messages were suppressed)");
  }
}
