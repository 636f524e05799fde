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

/// Finds out that no other leader had been elected at some moment: a majority was in this term
/// after it. No clocks are compared, and nothing is written.
///
/// An entry that is agreed shows it too, so who has changed something does not wait again. The read
/// index of Ratis is not used: it asks the voters once for each commit, so a leader that stood
/// still answers from its old state.
///
/// Safe for use by many threads.
final class Quorum implements AutoCloseable {

  private static final Duration PATIENCE = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration WAIT_MAX = Duration.ofSeconds(10);

  /// What a voter answers.
  record Vote(String voter, long term) {}

  private final Group group;
  private final Home.Membership self;
  private final long term;
  private final Dialer dialer;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition wanted = lock.newCondition();
  private final Condition answered = lock.newCondition();
  private final Set<String> asked = new HashSet<>();

  // All times are nanoseconds since this one.
  private final long origin = System.nanoTime();

  /// When the last question was put that each voter has answered with this term.
  private final Map<String, Long> heard = new HashMap<>();

  private final AtomicLong confirmed = new AtomicLong(Long.MIN_VALUE);
  private long needed;
  private volatile boolean closed;

  Quorum(Group group, Home.Membership self, long term, Dialer dialer) {
    this.group = group;
    this.self = self;
    this.term = term;
    this.dialer = dialer;
  }

  /// Notes that an entry is agreed that was proposed at that moment.
  void agreed(long proposed) {
    confirmed.accumulateAndGet(proposed - origin, Math::max);
  }

  /// Whether this member still led at a moment. Those who wait together share a question.
  boolean await(long moment) {
    long since = moment - origin;
    if (confirmed.get() > since) {
      return true;
    }
    long deadline = System.nanoTime() + WAIT_MAX.toNanos();
    // A request whose time is over is interrupted, and has an answer all the same.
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

  /// Finds the last moment that a majority vouches for, and has all voters asked.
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

  /// Asks a voter whenever that is needed, until it fails to answer.
  private void ask(String voter, String address) {
    try (Link link = dialer.open(address, Topic.TERM, self.cluster())) {
      for (long last = Long.MIN_VALUE; awaitNeed(last); ) {
        long put = System.nanoTime() - origin;
        link.send(new byte[1]);
        Vote vote = link.receive(Vote.class, PATIENCE);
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
      // It does not count, and is asked again. The survey tells why it is away.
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
