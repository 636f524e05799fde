package dev.pinfold.agent.follow;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.NamedPins;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Makes a daemon's pins match a published pinset. It stores nothing itself: its pins are those
/// that have its name in the daemon, and it never touches any other pin.
///
/// Not thread-safe.
public final class Mirror {
  /// A CID that keeps failing is retried after at most two to the power of this many rounds.
  private static final int BACKOFF_MAX = 6;

  /// A CID that has failed this often no longer delays unpins. That takes about 1,500 rounds.
  private static final int AWAITED_FAILURES = 50;

  /// The result of one round.
  ///
  /// @param selected the number of published pins with the chosen tags
  /// @param held the number of this mirror's pins after the round
  /// @param heldBytes the sum of their published sizes
  /// @param pending the number of pins that were not started before the round ended
  /// @param failure the reason for one of the failures, or null
  public record Round(
      int selected,
      int held,
      long heldBytes,
      int pinned,
      int unpinned,
      int failed,
      int pending,
      @Nullable String failure) {}

  private record Retry(int failures, long round) {}

  private final RemotePinset pinset;
  private final NamedPins daemon;
  private final long bytesMax;
  private final int concurrency;
  private final RandomGenerator random;
  private final Map<String, Retry> retries = new ConcurrentHashMap<>();
  private long round;

  /// Pins that have left the listing, and the new pins that must be fetched before they are
  /// removed.
  private Set<NamedPins.Held> leaving = new HashSet<>();

  private Set<String> awaited = new HashSet<>();

  /// @param bytesMax the limit for the sum of the published sizes; [Long#MAX_VALUE] for none
  /// @param random orders new pins, so that followers with a limit store different parts
  public Mirror(
      RemotePinset pinset,
      KuboClient daemon,
      long bytesMax,
      int concurrency,
      RandomGenerator random) {
    this.pinset = pinset;
    this.daemon = daemon.named(pinset.pinName());
    this.bytesMax = bytesMax;
    this.concurrency = concurrency;
    this.random = random;
  }

  /// Runs one round. Nothing is unpinned unless the complete listing was downloaded.
  ///
  /// @param time no pin starts after this time, so that a large backlog does not delay updates
  /// @throws ProblemException if the pinset or the daemon is unavailable
  public Round sync(Duration time) throws InterruptedException {
    return reconcile(pinset.download(), time);
  }

  /// Removes all pins of this mirror, without contacting the server.
  public Round leave() throws InterruptedException {
    return reconcile(List.of(), Duration.ZERO);
  }

  private Round reconcile(List<PublishedPin> published, Duration time) throws InterruptedException {
    round++;
    Map<String, PublishedPin> missing = new HashMap<>();
    published.forEach(pin -> missing.put(pin.cid(), pin));
    retries.keySet().retainAll(missing.keySet());
    Tally tally = new Tally();
    List<NamedPins.Held> surplus = new ArrayList<>();
    Set<NamedPins.Held> unlisted = new HashSet<>();
    daemon.list(
        held -> {
          PublishedPin wanted = missing.remove(held.cid());
          if (!held.named()) {
            return;
          }
          if (wanted == null) {
            unlisted.add(held);
          } else if (wanted.recursive() != held.recursive()) {
            missing.put(wanted.cid(), wanted);
            surplus.add(held);
          } else if (!tally.reserve(wanted)) {
            surplus.add(held);
          }
        });
    int unpinned = unpinAll(surplus);
    List<PublishedPin> due = new ArrayList<>(missing.values());
    due.removeIf(
        pin ->
            (pin.size() == 0 && bytesMax != Long.MAX_VALUE)
                || retries.getOrDefault(pin.cid(), new Retry(0, 0)).round() > round);
    Collections.shuffle(due, random);
    Queue<PublishedPin> queue = new ConcurrentLinkedQueue<>(due);
    pinAll(queue, tally, Deadline.in(time));
    Set<String> unfetched = new HashSet<>();
    if (!unlisted.isEmpty()) {
      queue.forEach(pin -> unfetched.add(pin.cid()));
      missing.values().stream()
          .filter(this::isRetryAwaited)
          .forEach(pin -> unfetched.add(pin.cid()));
    }
    unpinned += unpinAll(removable(unlisted, unfetched));
    return tally.result(published.size(), unpinned, queue.size());
  }

  /// A pin without a size is not on the operator's peers either, so the server still lists the root
  /// that it replaces.
  private boolean isRetryAwaited(PublishedPin pin) {
    Retry retry = retries.get(pin.cid());
    return retry != null && pin.size() > 0 && retry.failures() < AWAITED_FAILURES;
  }

  /// Selects the unlisted pins that can be removed now. Any unfetched pin may be their replacement.
  /// They wait in batches, so that a steady arrival of new pins does not delay them forever.
  private Set<NamedPins.Held> removable(Set<NamedPins.Held> unlisted, Set<String> unfetched) {
    leaving.retainAll(unlisted);
    awaited.retainAll(unfetched);
    if (leaving.isEmpty() || unfetched.isEmpty()) {
      leaving = unlisted;
      awaited = unfetched;
    }
    return awaited.isEmpty() ? leaving : Set.of();
  }

  private int unpinAll(Collection<NamedPins.Held> pins) {
    int unpinned = 0;
    for (NamedPins.Held held : pins) {
      unpinned += daemon.unpin(held) ? 1 : 0;
    }
    return unpinned;
  }

  /// Leaves the pins that were not considered before the deadline in the queue.
  private void pinAll(Queue<PublishedPin> queue, Tally tally, Deadline deadline)
      throws InterruptedException {
    Callable<Void> worker =
        () -> {
          while (!deadline.passed() && !Thread.currentThread().isInterrupted()) {
            PublishedPin pin = queue.poll();
            if (pin == null) {
              break;
            }
            if (tally.reserve(pin)) {
              pin(pin, tally);
            } else {
              retries.remove(pin.cid());
            }
          }
          return null;
        };
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Void> result : threads.invokeAll(Collections.nCopies(concurrency, worker))) {
        result.get();
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof ProblemException problem
          ? problem
          : new IllegalStateException(e);
    }
  }

  private void pin(PublishedPin pin, Tally tally) {
    try {
      tally.finished(pin, daemon.pin(pin.cid(), pin.recursive()));
      retries.remove(pin.cid());
    } catch (ProblemException e) {
      if (!Set.of(ErrorCodes.DAEMON_FAILED, ErrorCodes.DAEMON_TIMEOUT)
          .contains(e.problem().code())) {
        // The daemon is at fault, and would fail every other pin too.
        throw e;
      }
      int failures = retries.getOrDefault(pin.cid(), new Retry(0, 0)).failures() + 1;
      retries.put(
          pin.cid(), new Retry(failures, round + (1L << (Math.min(BACKOFF_MAX, failures) - 1))));
      tally.failed(pin, DaemonProblem.text(e));
    }
  }

  /// Counts the pins of one round, and enforces the size limit. Thread-safe.
  private final class Tally {
    private int held;
    private long bytes;
    private int pinned;
    private int failed;
    private @Nullable String failure;

    synchronized boolean reserve(PublishedPin pin) {
      if (pin.size() > bytesMax - bytes) {
        return false;
      }
      held++;
      bytes += pin.size();
      return true;
    }

    synchronized void finished(PublishedPin pin, boolean made) {
      if (made) {
        pinned++;
      } else {
        held--;
        bytes -= pin.size();
      }
    }

    synchronized void failed(PublishedPin pin, String reason) {
      finished(pin, false);
      failed++;
      failure = pin.cid() + ": " + reason;
    }

    synchronized Round result(int selected, int unpinned, int pending) {
      return new Round(selected, held, bytes, pinned, unpinned, failed, pending, failure);
    }
  }
}
