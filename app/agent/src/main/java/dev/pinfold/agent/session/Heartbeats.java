package dev.pinfold.agent.session;

import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.protocol.Heartbeat;
import dev.pinfold.base.Backoff;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends heartbeats at the interval that the server requests, and immediately when the daemon goes
/// up or down.
public final class Heartbeats {

  private static final Duration INTERVAL_MIN = Duration.ofMillis(100);
  private static final Duration INTERVAL_MAX = Duration.ofHours(1);

  /// The interval before the first response from the server.
  private static final Duration INTERVAL_FIRST = Duration.ofSeconds(10);

  private final Coordinator coordinator;
  private final Supplier<Heartbeat> current;
  private final BiConsumer<Heartbeat, Heartbeat.Answer> onAnswer;
  private final Runnable onRestore;
  private final Backoff backoff;
  private final ServerOutageLog server;
  private final Clock clock;
  private final Signal now = new Signal();
  private final CountDownLatch known = new CountDownLatch(1);
  private volatile @Nullable Instant last;
  private @Nullable String restore;

  /// @param onAnswer receives each heartbeat with its response
  /// @param onRestore runs when the server's store has been restored since the previous response
  public Heartbeats(
      Coordinator coordinator,
      Supplier<Heartbeat> current,
      BiConsumer<Heartbeat, Heartbeat.Answer> onAnswer,
      Runnable onRestore,
      Backoff backoff,
      ServerOutageLog server,
      Clock clock) {
    this.coordinator = coordinator;
    this.current = current;
    this.onAnswer = onAnswer;
    this.onRestore = onRestore;
    this.backoff = backoff;
    this.server = server;
    this.clock = clock;
  }

  public void run() throws InterruptedException {
    Duration interval = INTERVAL_FIRST;
    while (true) {
      try {
        Heartbeat sent = current.get();
        Heartbeat.Answer answer = coordinator.heartbeat(sent);
        if (last != null && !Objects.equals(restore, answer.restore())) {
          onRestore.run();
        }
        restore = answer.restore();
        last = clock.instant();
        known.countDown();
        server.answered(ServerOutageLog.Call.HEARTBEAT);
        backoff.reset();
        onAnswer.accept(sent, answer);
        interval = clamp(answer.interval());
        now.await(backoff.around(interval));
      } catch (RuntimeException e) {
        server.failed(ServerOutageLog.Call.HEARTBEAT, e);
        // The backoff is capped: a restarted server marks the peer as down after three intervals.
        now.await(Collections.min(List.of(backoff.next(), backoff.around(interval))));
      }
    }
  }

  /// Sends the next heartbeat immediately.
  public void hurry() {
    now.raise();
  }

  /// Waits until the server has accepted a heartbeat from this session.
  public void awaitKnown() throws InterruptedException {
    known.await();
  }

  /// Returns the time of the last successful heartbeat, or null.
  public @Nullable Instant last() {
    return last;
  }

  private static Duration clamp(Duration interval) {
    if (interval.compareTo(INTERVAL_MIN) < 0) {
      return INTERVAL_MIN;
    }
    return interval.compareTo(INTERVAL_MAX) > 0 ? INTERVAL_MAX : interval;
  }
}
