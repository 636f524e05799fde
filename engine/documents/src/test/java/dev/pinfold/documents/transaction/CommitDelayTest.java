package dev.pinfold.documents.transaction;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/// The clock moves only when a test moves it, so a delay that misses its end never returns.
class CommitDelayTest {

  private static final Duration NEVER = Duration.ofMinutes(1);

  private final AtomicLong nanos = new AtomicLong();
  private final CommitDelay delay = new CommitDelay(nanos::get);

  @Test
  void endsWhenTheWritersOfThePreviousGroupHaveReturned() throws InterruptedException {
    Thread leader = waitingAfter(2, Duration.ofMillis(10));
    delay.arrived();
    assertTrue(isWaiting(leader));
    delay.arrived();
    assertTrue(leader.join(NEVER));
  }

  @Test
  void lastsNoLongerThanThePreviousGroup() throws InterruptedException {
    Thread leader = waitingAfter(2, Duration.ofMillis(10));
    nanos.addAndGet(Duration.ofMillis(10).toNanos());
    assertTrue(leader.join(NEVER));
  }

  @Test
  void isShortAfterAStall() throws InterruptedException {
    Thread leader = waitingAfter(2, Duration.ofMinutes(10));
    nanos.addAndGet(Duration.ofMillis(25).toNanos());
    assertTrue(leader.join(NEVER));
  }

  private Thread waitingAfter(int groupSize, Duration took) {
    delay.started(groupSize);
    nanos.addAndGet(took.toNanos());
    Thread leader = Thread.ofPlatform().daemon().start(delay::await);
    assertTrue(isWaiting(leader));
    return leader;
  }

  private boolean isWaiting(Thread leader) {
    while (leader.isAlive()) {
      if (delay.equals(LockSupport.getBlocker(leader))) {
        return true;
      }
      LockSupport.parkNanos(100_000);
    }
    return false;
  }
}
