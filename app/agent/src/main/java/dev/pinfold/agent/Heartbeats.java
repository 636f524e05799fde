package dev.pinfold.agent;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tells the server at the intervals that it names, and whenever the daemon goes or comes, that the
/// peer lives.
final class Heartbeats {

  private static final Duration INTERVAL_MIN = Duration.ofMillis(100);
  private static final Duration INTERVAL_MAX = Duration.ofHours(1);

  /// Until the server has named one.
  private static final Duration INTERVAL_FIRST = Duration.ofSeconds(10);

  private final Coordinator coordinator;
  private final Supplier<Heartbeat> current;
  private final Consumer<Heartbeat.Answer> onAnswer;
  private final Runnable onRestore;
  private final Backoff backoff;
  private final ServerLine server;
  private final Clock clock;
  private final Signal now = new Signal();
  private final CountDownLatch known = new CountDownLatch(1);
  private volatile @Nullable Instant last;
  private @Nullable String restore;

  /// @param onAnswer receives each response
  /// @param onRestore runs when the store of the server was restored since its last answer
  Heartbeats(
      Coordinator coordinator,
      Supplier<Heartbeat> current,
      Consumer<Heartbeat.Answer> onAnswer,
      Runnable onRestore,
      Backoff backoff,
      ServerLine server,
      Clock clock) {
    this.coordinator = coordinator;
    this.current = current;
    this.onAnswer = onAnswer;
    this.onRestore = onRestore;
    this.backoff = backoff;
    this.server = server;
    this.clock = clock;
  }

  void run() throws InterruptedException {
    Duration interval = INTERVAL_FIRST;
    while (true) {
      try {
        Heartbeat.Answer answer = coordinator.heartbeat(current.get());
        if (last != null && !Objects.equals(restore, answer.restore())) {
          onRestore.run();
        }
        restore = answer.restore();
        last = clock.instant();
        known.countDown();
        server.answered(ServerLine.Call.HEARTBEAT);
        backoff.succeeded();
        onAnswer.accept(answer);
        interval = clamp(answer.interval());
        now.await(backoff.around(interval));
      } catch (RuntimeException e) {
        server.failed(ServerLine.Call.HEARTBEAT, e);
        // A server that is back waits for three intervals, and then takes the peer for down.
        now.await(Collections.min(List.of(backoff.failed(), backoff.around(interval))));
      }
    }
  }

  /// Does not wait for the interval to end.
  void hurry() {
    now.raise();
  }

  /// Waits until the server knows the peer and this session of its agent.
  void awaitKnown() throws InterruptedException {
    known.await();
  }

  /// When the server last answered; null if it never has.
  @Nullable Instant last() {
    return last;
  }

  private static Duration clamp(Duration interval) {
    if (interval.compareTo(INTERVAL_MIN) < 0) {
      return INTERVAL_MIN;
    }
    return interval.compareTo(INTERVAL_MAX) > 0 ? INTERVAL_MAX : interval;
  }
}
