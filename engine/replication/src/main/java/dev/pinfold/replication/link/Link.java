package dev.pinfold.replication.link;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/// Frames in both directions between two members, with calls that block. A sender waits for a slow
/// receiver, so few frames are in memory.
///
/// One thread sends and one receives; any may close it.
public abstract class Link implements AutoCloseable {

  /// The code of the problem that a link has ended, or was silent for too long.
  public static final String BROKEN = "member_unreachable";

  static final Metadata.Key<String> CLUSTER =
      Metadata.Key.of("cluster", Metadata.ASCII_STRING_MARSHALLER);

  /// Frames that may have arrived before they are taken.
  static final int AHEAD = 4;

  /// Bytes that are sent without asking whether the other side takes them.
  private static final int UNASKED_BYTES = 32 << 10;

  private static final Duration SEND_MAX = Duration.ofMinutes(2);

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final ArrayDeque<byte[]> frames = new ArrayDeque<>();
  private volatile @Nullable String ended;
  private volatile boolean unconnected;
  private long unasked;
  private int taken;

  Link() {}

  abstract boolean isReady();

  abstract void write(byte[] frame);

  abstract void request(int count);

  abstract void finish();

  void arrived(byte[] frame) {
    change(() -> frames.add(frame));
  }

  void becameReady() {
    change(() -> {});
  }

  void ended(String why) {
    change(() -> ended = why);
  }

  private void change(Runnable change) {
    lock.lock();
    try {
      change.run();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  void notConnected(String why) {
    unconnected = true;
    ended(why);
  }

  /// Whether it is certain that nothing has reached the other side.
  public boolean wasNeverConnected() {
    return unconnected;
  }

  /// Whether neither side has closed it, as far as is known.
  public boolean isOpen() {
    return ended == null;
  }

  /// Sends a frame of at most a few megabytes.
  ///
  /// @throws ProblemException [#BROKEN]
  public void send(byte[] frame) {
    lock.lock();
    try {
      if (unasked > UNASKED_BYTES) {
        if (!await(this::isReady, SEND_MAX)) {
          throw broken("it takes nothing");
        }
        unasked = 0;
      }
      if (ended != null) {
        throw broken(ended);
      }
      unasked += frame.length;
      write(frame);
    } finally {
      lock.unlock();
    }
  }

  /// The next frame; null if none comes in time.
  ///
  /// @throws ProblemException [#BROKEN] behind the last
  public byte @Nullable [] poll(Duration patience) {
    lock.lock();
    try {
      if (!await(() -> !frames.isEmpty(), patience)) {
        return null;
      }
      if (++taken == AHEAD / 2) {
        request(taken);
        taken = 0;
      }
      return frames.remove();
    } finally {
      lock.unlock();
    }
  }

  /// The next frame.
  ///
  /// @throws ProblemException [#BROKEN]
  public byte[] receive(Duration patience) {
    byte[] frame = poll(patience);
    if (frame == null) {
      throw broken("it was silent for " + patience.toMillis() + " ms");
    }
    return frame;
  }

  /// The next frame, which is JSON.
  public <T> T receive(Class<T> type, Duration patience) {
    return Wire.decode(receive(patience), type);
  }

  private boolean await(BooleanSupplier condition, Duration patience) {
    long left = patience.toNanos();
    try {
      while (!condition.getAsBoolean()) {
        if (ended != null) {
          throw broken(ended);
        }
        if (left <= 0) {
          return false;
        }
        left = changed.awaitNanos(left);
      }
      return true;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw broken("the wait was interrupted");
    }
  }

  static ProblemException broken(String why) {
    return new ProblemException(Problem.of(Problem.Kind.UNAVAILABLE, BROKEN, why));
  }

  /// Ends it. What the side that was called has sent still arrives.
  @Override
  public void close() {
    change(
        () -> {
          if (ended == null) {
            ended = "the link is closed";
            finish();
          }
        });
  }
}
