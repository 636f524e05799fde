package dev.pinfold.feeds.webhooks;

import dev.pinfold.base.Backoff;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Seldom;
import dev.pinfold.base.TaskStatus;
import dev.pinfold.feeds.webhooks.Message.State;
import dev.pinfold.feeds.webhooks.MessageQueue.Head;
import dev.pinfold.feeds.webhooks.MessageQueue.Health;
import dev.pinfold.feeds.webhooks.Transport.Response;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.service.Owners;
import java.lang.System.Logger;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Delivers the queue of one webhook on its own virtual thread, so that a slow receiver delays only
/// its own messages.
///
/// Each message follows the retry schedule. In addition, a receiver that is unreachable or
/// overloaded gets only one request at a time, with growing pauses.
final class Sender implements AutoCloseable {

  private static final Logger LOG = System.getLogger(Sender.class.getName());

  private static final int CONCURRENCY = 8;

  /// Settled segments are kept as the delivery log until this many newer ones exist.
  private static final int LOG_SEGMENTS = 16;

  private static final int GONE = 410;
  private static final Set<Integer> OVERLOADED = Set.of(0, 429, 502, 503, 504);
  private static final Duration ROUND = Duration.ofSeconds(1);
  private static final Duration KEY_POLL = Duration.ofSeconds(5);
  private static final Duration IDLE = Duration.ofMinutes(10);
  private static final Duration RETRY_AFTER_MAX = Duration.ofHours(1);
  private static final Duration DISABLE_AFTER = Duration.ofDays(5);

  /// A newer message cannot disable its webhook, whose previous failure may be weeks old.
  private static final Duration GRACE = Duration.ofDays(1);

  /// The components that all senders share.
  record Shared(
      Registry registry,
      Subscriptions subscriptions,
      Owners owners,
      Transport transport,
      SecretCipher cipher,
      DeliveryPolicy policy,
      DeliveryCounters counters,
      Seldom seldom,
      Clock clock) {}

  /// The pending messages of a segment.
  private record Waiting(long count, long due) {}

  private final Shared shared;
  private final Clock clock;
  private final MessageQueue queue;
  private final PeriodicTask task;
  private final AtomicBoolean resumed = new AtomicBoolean();
  private volatile Webhook webhook;
  private volatile Health health = Health.NEW;

  // The remaining fields belong to the sender's thread.
  private final NavigableMap<Long, Waiting> waiting = new TreeMap<>();
  private final Backoff pauses = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));
  private @Nullable Head loaded;
  private boolean throttled;
  private long pausedUntil;

  Sender(Shared shared, Webhook webhook) {
    this.shared = shared;
    this.clock = shared.clock();
    this.webhook = webhook;
    this.queue = new MessageQueue(shared.registry(), webhook.id());
    this.task =
        new PeriodicTask("webhook-deliveries", this::step, this::failed).on(Thread.ofVirtual());
  }

  void start() {
    task.start();
  }

  Webhook webhook() {
    return webhook;
  }

  Health health() {
    return health;
  }

  /// Applies a change that an owner made, and ends a pause.
  void resume(Webhook changed) {
    webhook = changed;
    resumed.set(true);
    task.wake();
  }

  void enqueue(List<Message> messages) {
    queue.append(messages);
    task.wake();
  }

  private Duration failed(Exception e) {
    loaded = null;
    if (!task.isStopped()) {
      shared
          .seldom()
          .say(
              "sender",
              more ->
                  LOG.log(
                      Logger.Level.WARNING,
                      "cannot process a webhook queue; retrying: " + TaskStatus.reason(e) + more,
                      TaskStatus.trace(e)));
    }
    return Duration.ofSeconds(5);
  }

  private Duration step() throws InterruptedException, ExecutionException {
    Webhook to = webhook;
    if (!shared.owners().nameOf(to.owner()).equals(to.ownerName())) {
      shared.subscriptions().remove(to);
      return IDLE;
    }
    if (resumed.getAndSet(false)) {
      pausedUntil = 0;
    }
    Head head = load();
    long now = clock.millis();
    if (!to.keys().canSign(shared.cipher())) {
      // The messages keep their attempts until the key is back.
      pausedUntil = now + KEY_POLL.toMillis();
    }
    if (to.enabled() && now >= pausedUntil) {
      for (Map.Entry<Long, Waiting> segment : waiting.entrySet()) {
        if (segment.getValue().due() <= now) {
          deliver(to, segment.getKey());
          break;
        }
      }
    }
    trim(to, head);
    long due = waiting.values().stream().mapToLong(Waiting::due).min().orElse(Long.MAX_VALUE);
    return webhook.enabled()
        ? Duration.ofMillis(
            Math.clamp(Math.max(due, pausedUntil) - clock.millis(), 0, IDLE.toMillis()))
        : IDLE;
  }

  /// Reads the segments that others may have changed.
  private Head load() {
    Head head = queue.head();
    Head before = loaded;
    long from = before == null || before.replays() != head.replays() ? 0 : before.last();
    for (long number = Math.max(from, head.first()); number <= head.last(); number++) {
      index(number);
    }
    waiting.headMap(head.first()).clear();
    health = head.health();
    loaded = head;
    return head;
  }

  private void index(long segment) {
    List<Long> due = queue.segments().pending(segment).stream().map(Message::due).toList();
    if (due.isEmpty()) {
      waiting.remove(segment);
    } else {
      waiting.put(segment, new Waiting(due.size(), Collections.min(due)));
    }
  }

  /// Sends due messages of a segment for about one [#ROUND], and stores the results.
  private void deliver(Webhook to, long segment) throws InterruptedException, ExecutionException {
    long start = clock.millis();
    Deque<Message> due =
        queue.segments().pending(segment).stream()
            .filter(each -> each.due() <= start)
            .collect(Collectors.toCollection(ArrayDeque::new));
    Map<Message, Message> results = new HashMap<>();
    do {
      Map<Message, Future<Response>> sent = new LinkedHashMap<>();
      while (!due.isEmpty() && sent.size() < (throttled ? 1 : CONCURRENCY)) {
        Message message = due.removeFirst();
        sent.put(
            message,
            shared
                .transport()
                .post(
                    to.target().url(),
                    to.keys().headers(to.id(), shared.cipher(), message, clock.millis()),
                    message.body()));
      }
      List<Response> responses = new ArrayList<>();
      for (Map.Entry<Message, Future<Response>> each : sent.entrySet()) {
        Response response = each.getValue().get();
        responses.add(response);
        results.put(each.getKey(), settle(to, each.getKey(), response));
      }
      throttle(responses);
    } while (!due.isEmpty()
        && !throttled
        && webhook.enabled()
        && clock.millis() - start < ROUND.toMillis());
    // A message that was replayed meanwhile differs from its key, and stays due.
    queue.segments().settle(segment, results);
    index(segment);
  }

  private void throttle(List<Response> responses) {
    throttled = responses.stream().anyMatch(each -> OVERLOADED.contains(each.status()));
    if (!throttled) {
      pauses.reset();
      return;
    }
    long asked = responses.stream().mapToLong(Sender::retryAfterMillis).max().orElse(0);
    pausedUntil = clock.millis() + Math.max(asked, pauses.next().toMillis());
  }

  private static long retryAfterMillis(Response response) {
    return Math.min(response.retryAfter().toMillis(), RETRY_AFTER_MAX.toMillis());
  }

  /// Returns a message after an attempt, and updates the health of the webhook.
  private Message settle(Webhook to, Message message, Response response) {
    long now = clock.millis();
    int status = response.status();
    boolean delivered = status / 100 == 2;
    String error = delivered ? null : status == 0 ? response.error() : "HTTP status " + status;
    Health old = health;
    long failingSince = delivered ? 0 : old.failingSince() == 0 ? now : old.failingSince();
    health = new Health(old.pending(), old.dropped(), old.announced(), failingSince, error);
    Message.Attempt attempt = new Message.Attempt(now, status, error);
    if (delivered) {
      shared.counters().delivered().increment();
      return message.after(attempt, State.DELIVERED, 0);
    }
    long failingFrom = Math.max(failingSince, to.since().at());
    if (status == GONE) {
      disable(to, "the receiver responded with 410 Gone");
    } else if (now - failingFrom >= DISABLE_AFTER.toMillis()
        && now - message.at() >= GRACE.toMillis()) {
      disable(to, "all deliveries have failed for " + DISABLE_AFTER.toDays() + " days");
    }
    List<Duration> retries = shared.policy().retries();
    if (message.attempts() >= retries.size()) {
      shared.counters().failed().increment();
      return message.after(attempt, State.FAILED, 0);
    }
    shared.counters().retried().increment();
    long delay = retries.get(message.attempts()).toMillis();
    long jitter = ThreadLocalRandom.current().nextLong(delay / 10 + 1);
    return message.after(
        attempt, State.PENDING, now + Math.max(delay + jitter, retryAfterMillis(response)));
  }

  /// Disables the webhook, unless the owner has changed its URL since the attempt.
  private void disable(Webhook to, String reason) {
    if (webhook.enabled()) {
      String url = to.target().url();
      shared
          .subscriptions()
          .change(to, now -> now.target().url().equals(url) ? now.disable(reason) : now)
          .webhooks()
          .stream()
          .filter(stored -> stored.id().equals(to.id()))
          .forEach(stored -> webhook = stored);
    }
  }

  /// Deletes old segments, and stores the health if it has changed.
  private void trim(Webhook to, Head head) {
    long segmentsMax = Math.ceilDiv(shared.policy().queueMax(), Segments.SIZE);
    long oldestPending = waiting.isEmpty() ? head.last() : waiting.firstKey();
    long first =
        Math.max(
            Math.max(head.first(), head.last() - segmentsMax),
            Math.min(oldestPending, head.last() - LOG_SEGMENTS));
    if (first > head.first() && queue.head().replays() != head.replays()) {
      // Segments that look settled may be pending again.
      task.wake();
      return;
    }
    long overflow = count(waiting.headMap(first));
    waiting.headMap(first).clear();
    shared.counters().dropped().add(overflow);
    Health old = health;
    long dropped = old.dropped() + overflow;
    long announced = old.announced();
    if (dropped > announced && waiting.size() <= segmentsMax / 2) {
      enqueue(
          List.of(Message.missed(to, "overflow " + dropped, clock.millis(), "the queue was full")));
      announced = dropped;
    }
    health = new Health(count(waiting), dropped, announced, old.failingSince(), old.lastError());
    if (first > head.first() || !health.equals(head.health())) {
      queue.advance(first, health);
    }
  }

  private static long count(Map<Long, Waiting> segments) {
    return segments.values().stream().mapToLong(Waiting::count).sum();
  }

  /// Interrupts the sender without waiting for it. Messages in flight stay pending.
  void cancel() {
    task.cancel();
  }

  @Override
  public void close() {
    task.close();
  }
}
