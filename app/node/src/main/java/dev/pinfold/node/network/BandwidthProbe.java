package dev.pinfold.node.network;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.Link;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Measures the throughput of a link. A node takes part in one measurement at a time.
///
/// The receiver acknowledges each frame. The sender increases the unacknowledged bytes only while
/// acknowledgements arrive without much queueing delay, so it does not fill the network's buffers
/// in front of Raft's heartbeats.
///
/// Thread-safe.
final class BandwidthProbe {
  static final long BYTES_MAX = 256 << 20;
  static final Duration DURATION = Duration.ofSeconds(2);

  /// The time for the last acknowledgements, and for an earlier measurement to end.
  private static final Duration GRACE = Duration.ofSeconds(3);

  private static final int FRAME_MIN = 4 << 10;
  private static final int FRAME_MAX = 256 << 10;
  private static final int WINDOW_MAX = 4 << 20;
  private static final byte[] ACKNOWLEDGEMENT = {};

  private record Sent(int bytes, long nanos) {}

  private final Semaphore running = new Semaphore(1);
  private final Duration queueingMax;

  /// @param election the shortest election timeout of the node's Raft groups
  BandwidthProbe(Duration election) {
    this.queueingMax = election.dividedBy(8);
  }

  /// Sends data to a peer that runs [#receive], and returns the throughput in bits per second.
  ///
  /// @param latency the round-trip time of the idle link
  long send(Link link, Duration latency) {
    acquire();
    try {
      byte[] _ = link.receive(GRACE.multipliedBy(2));
      Thread deadline = closeAtDeadline(link);
      try {
        return transmit(link, latency.plus(queueingMax).toNanos());
      } finally {
        deadline.interrupt();
      }
    } finally {
      running.release();
    }
  }

  private static long transmit(Link link, long delayMaxNanos) {
    Deque<Sent> unacknowledged = new ArrayDeque<>();
    int window = 4 * FRAME_MIN;
    long sent = 0;
    long acknowledged = 0;
    long start = System.nanoTime();
    while (true) {
      int size = Math.clamp(window / 4, FRAME_MIN, FRAME_MAX);
      while (sent - acknowledged + size <= window
          && sent + size <= BYTES_MAX
          && (sent == 0 || System.nanoTime() - start < DURATION.toNanos())) {
        unacknowledged.add(new Sent(size, System.nanoTime()));
        link.send(new byte[size]);
        sent += size;
      }
      if (unacknowledged.isEmpty()) {
        return Math.round(acknowledged * 8e9 / (double) (System.nanoTime() - start));
      }
      byte[] _ = link.receive(GRACE);
      Sent oldest = unacknowledged.remove();
      acknowledged += oldest.bytes();
      boolean queued = System.nanoTime() - oldest.nanos() > delayMaxNanos;
      window =
          Math.clamp(
              (long) window + (queued ? -oldest.bytes() / 2 : oldest.bytes()),
              FRAME_MIN,
              WINDOW_MAX);
    }
  }

  /// Acknowledges frames until the link closes or a limit is reached.
  void receive(Link link) {
    acquire();
    Thread deadline = closeAtDeadline(link);
    try {
      for (long bytes = 0; bytes <= BYTES_MAX; bytes += link.receive(GRACE).length) {
        // The first acknowledgement lets the sender start.
        link.send(ACKNOWLEDGEMENT);
      }
    } finally {
      deadline.interrupt();
      running.release();
    }
  }

  private void acquire() {
    try {
      if (running.tryAcquire(GRACE.toMillis(), TimeUnit.MILLISECONDS)) {
        return;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    throw new ProblemException(
        Problem.of(
            Problem.Kind.BUSY, ErrorCodes.MEMBER_UNREACHABLE, "another bandwidth test is running"));
  }

  /// Ends a measurement in which a send blocks, unless the returned thread is interrupted first.
  private static Thread closeAtDeadline(Link link) {
    return Thread.startVirtualThread(
        () -> {
          try {
            Thread.sleep(DURATION.plus(GRACE));
            link.close();
          } catch (InterruptedException _) {
            // The measurement has ended in time.
          }
        });
  }
}
