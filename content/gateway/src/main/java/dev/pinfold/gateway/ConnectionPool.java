package dev.pinfold.gateway;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Seldom;
import dev.pinfold.gateway.holders.Holder;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Keeps the connections to daemons and their buffers for reuse, and enforces their timeout.
///
/// Thread-safe.
final class ConnectionPool implements AutoCloseable {

  static final int BUFFER_BYTES = 64 << 10;

  private static final System.Logger LOG = System.getLogger(ConnectionPool.class.getName());
  private static final int SPARE_BUFFERS_MAX = 128;
  private static final Duration IDLE = Duration.ofSeconds(20);
  private static final Duration SWEEP = Duration.ofMillis(250);

  private final Duration timeout;
  private final int connectionsMax;
  private final Set<HolderConnection> open = ConcurrentHashMap.newKeySet();
  private final LongAdder failures = new LongAdder();
  private final Seldom seldom = new Seldom();
  private final PeriodicTask sweeper;

  /* Guarded by this. The most recently used element is first. */
  private final Map<URI, Deque<HolderConnection>> idle = new HashMap<>();
  private final Deque<ByteBuffer> buffers = new ArrayDeque<>();

  /// @param task the name of the background task that enforces the timeout
  ConnectionPool(String task, Duration timeout, int connectionsMax) {
    this.timeout = timeout;
    this.connectionsMax = connectionsMax;
    this.sweeper = new PeriodicTask(task, this::sweep, SWEEP);
    sweeper.start();
  }

  synchronized ByteBuffer buffer() {
    return buffers.isEmpty() ? ByteBuffer.allocateDirect(BUFFER_BYTES) : buffers.pop();
  }

  synchronized void recycle(ByteBuffer buffer) {
    if (buffers.size() < SPARE_BUFFERS_MAX) {
      buffers.push(buffer);
    }
  }

  /// Returns an idle connection, which the daemon may have closed, or null.
  synchronized @Nullable HolderConnection reuse(URI url) {
    Deque<HolderConnection> connections = idle.get(url);
    return connections == null ? null : connections.poll();
  }

  /// Returns a connection that is not connected yet.
  synchronized HolderConnection create(URI url) throws IOException {
    if (open.size() >= connectionsMax) {
      closeIdle(Duration.ZERO);
    }
    if (open.size() >= connectionsMax) {
      throw Rejection.unavailable("the gateway has too many connections to daemons; retry later");
    }
    HolderConnection connection = new HolderConnection(url);
    open.add(connection);
    return connection;
  }

  void release(HolderConnection connection) {
    if (connection.finish()) {
      synchronized (this) {
        idle.computeIfAbsent(connection.url(), _ -> new ArrayDeque<>()).push(connection);
      }
    } else {
      discard(connection);
    }
  }

  private void discard(HolderConnection connection) {
    open.remove(connection);
    connection.close();
  }

  /// Counts and logs a response that a holder did not complete.
  void failed(Holder holder, String reason) {
    failures.increment();
    seldom.say(
        holder.toString(),
        more ->
            LOG.log(
                System.Logger.Level.WARNING,
                "the gateway cannot read from peer " + holder + ": " + reason + more));
  }

  long failures() {
    return failures.sum();
  }

  private Duration sweep() {
    open.forEach(connection -> connection.closeIfStalled(timeout));
    closeIdle(IDLE);
    return SWEEP;
  }

  private synchronized void closeIdle(Duration time) {
    for (Deque<HolderConnection> connections : idle.values()) {
      while (!connections.isEmpty() && connections.getLast().isUnusedFor(time)) {
        discard(connections.removeLast());
      }
    }
    idle.values().removeIf(Deque::isEmpty);
  }

  @Override
  public void close() {
    sweeper.close();
    open.forEach(this::discard);
  }
}
