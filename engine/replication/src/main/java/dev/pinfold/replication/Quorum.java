package dev.pinfold.replication;

import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.Dialer;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.Topic;
import dev.pinfold.replication.log.Group;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/// Confirms leadership for linearizable reads. A member was the leader at some time if a majority
/// was still in its term after that time. The check compares no clocks and writes nothing.
///
/// A committed entry proves the same, so a caller that has just written does not wait again.
/// Ratis's read index is not used: it asks the voters only once per commit index, so a leader that
/// was paused would respond from stale state.
///
/// Safe for use by many threads.
final class Quorum implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration WAIT_MAX = Duration.ofSeconds(10);

  /// A voter's response.
  record Vote(String voter, long term) {}

  private final Group group;
  private final MemberDirectory.Membership self;
  private final long term;
  private final Dialer dialer;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition wanted = lock.newCondition();
  private final Condition answered = lock.newCondition();
  private final Set<String> asked = new HashSet<>();

  // All times are in nanoseconds since this origin.
  private final long origin = System.nanoTime();

  /// For each voter, the send time of the last request that it answered in this term.
  private final Map<String, Long> heard = new HashMap<>();

  private final AtomicLong confirmed = new AtomicLong(Long.MIN_VALUE);
  private long needed;
  private volatile boolean closed;

  Quorum(Group group, MemberDirectory.Membership self, long term, Dialer dialer) {
    this.group = group;
    this.self = self;
    this.term = term;
    this.dialer = dialer;
  }

  /// Records that an entry proposed at the given time has been committed.
  void agreed(long proposed) {
    confirmed.accumulateAndGet(proposed - origin, Math::max);
  }

  /// Returns whether this member was still the leader at the given time. Concurrent callers share
  /// one round of requests.
  boolean await(long moment) {
    long since = moment - origin;
    if (confirmed.get() > since) {
      return true;
    }
    long deadline = System.nanoTime() + WAIT_MAX.toNanos();
    // A request that has timed out is interrupted, but still needs this result.
    boolean interrupted = false;
    lock.lock();
    try {
      needed = Math.max(needed, since);
      wanted.signalAll();
      boolean late = asked.isEmpty();
      while (confirmed.get() <= since && !closed && System.nanoTime() - deadline < 0) {
        if (late) {
          count();
        }
        try {
          late = confirmed.get() <= since && answered.awaitNanos(PAUSE.toNanos()) <= 0;
        } catch (InterruptedException _) {
          interrupted = true;
        }
      }
      return confirmed.get() > since;
    } finally {
      lock.unlock();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Computes the latest time that a majority has confirmed, and starts polling all voters.
  private void count() {
    long now = System.nanoTime() - origin;
    List<Map<String, String>> electorates = group.electorates();
    if (group.term() != term) {
      return;
    }
    heard.put(self.voter(), now);
    long least = now;
    for (Map<String, String> voters : electorates) {
      long[] times =
          voters.keySet().stream()
              .mapToLong(voter -> heard.getOrDefault(voter, Long.MIN_VALUE))
              .sorted()
              .toArray();
      least = Math.min(least, times[(times.length - 1) / 2]);
      voters.forEach(
          (voter, address) -> {
            if (!voter.equals(self.voter()) && asked.add(voter)) {
              Thread.startVirtualThread(() -> ask(voter, address));
            }
          });
    }
    confirmed.accumulateAndGet(least, Math::max);
    answered.signalAll();
  }

  /// Polls a voter on demand, until it fails to respond.
  private void ask(String voter, String address) {
    try (Link link = dialer.open(address, Topic.TERM, self.cluster())) {
      for (long last = Long.MIN_VALUE; awaitNeed(last); ) {
        long put = System.nanoTime() - origin;
        link.send(new byte[1]);
        Vote vote = link.receive(Vote.class, TIMEOUT);
        if (vote.term() <= term && vote.voter().equals(voter)) {
          locked(
              () -> {
                heard.put(voter, put);
                count();
              });
        }
        last = put;
      }
    } catch (ProblemException _) {
      // The voter is not counted and will be polled again. PeerPoller reports why it is down.
      LockSupport.parkNanos(PAUSE.toNanos());
    } finally {
      locked(() -> asked.remove(voter));
    }
  }

  private boolean awaitNeed(long last) {
    locked(
        () -> {
          while (!closed && needed < last) {
            wanted.awaitUninterruptibly();
          }
        });
    return !closed;
  }

  private void locked(Runnable body) {
    lock.lock();
    try {
      body.run();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    closed = true;
    locked(
        () -> {
          wanted.signalAll();
          answered.signalAll();
        });
  }
}
