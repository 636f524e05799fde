package dev.pinfold.replication.link;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/// A bidirectional stream of frames between two members, with blocking calls. A sender waits for a
/// slow receiver, so few frames are buffered.
///
/// One thread may send while another receives. Any thread may close the link.
public abstract class Link implements AutoCloseable {

  /// The error code for a link that has closed or timed out.
  public static final String BROKEN = ErrorCodes.MEMBER_UNREACHABLE;

  static final Metadata.Key<String> CLUSTER =
      Metadata.Key.of("cluster", Metadata.ASCII_STRING_MARSHALLER);

  /// The service that the caller wants, among those that share a port.
  static final Metadata.Key<String> SERVICE =
      Metadata.Key.of("service", Metadata.ASCII_STRING_MARSHALLER);

  /// The address at which the caller itself accepts links.
  static final Metadata.Key<String> CALLER =
      Metadata.Key.of("caller", Metadata.ASCII_STRING_MARSHALLER);

  /// The number of frames that may be buffered at the receiver.
  static final int AHEAD = 4;

  /// The number of bytes sent between checks for backpressure.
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

  /// Returns the caller's address if it announced itself as part of another cluster, otherwise
  /// null.
  public @Nullable String foreignCaller() {
    return null;
  }

  /// Returns whether it is certain that nothing reached the peer.
  public boolean wasNeverConnected() {
    return unconnected;
  }

  /// Returns whether the link is open, as far as this side knows.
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
          throw broken("send timed out: the peer is not reading");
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

  /// Returns the next frame, or null if none arrives before the timeout.
  ///
  /// @throws ProblemException [#BROKEN] if the link is closed and all frames have been read
  public byte @Nullable [] poll(Duration timeout) {
    lock.lock();
    try {
      if (!await(() -> !frames.isEmpty(), timeout)) {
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

  /// Returns the next frame.
  ///
  /// @throws ProblemException [#BROKEN]
  public byte[] receive(Duration timeout) {
    byte[] frame = poll(timeout);
    if (frame == null) {
      throw broken("no response within " + timeout.toMillis() + " ms");
    }
    return frame;
  }

  /// Receives the next frame and decodes it as JSON.
  public <T> T receive(Class<T> type, Duration timeout) {
    return Wire.decode(receive(timeout), type);
  }

  private boolean await(BooleanSupplier condition, Duration timeout) {
    long left = timeout.toNanos();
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

  /// Closes the link. Frames that the accepting side has already sent are still delivered.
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
