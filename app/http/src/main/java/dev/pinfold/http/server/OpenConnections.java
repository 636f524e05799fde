package dev.pinfold.http.server;

import dev.pinfold.base.Interval;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Seldom;
import java.nio.channels.SelectableChannel;
import java.time.Clock;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.SelectorManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks a listener's connections and enforces the header timeout and the connection limit.
/// Above the limit, the longest idle connection is closed, or else the slowest. If all connections
/// are actively being served, no new ones are accepted.
final class OpenConnections implements SelectorManager.AcceptListener {

  private static final Logger LOG = LoggerFactory.getLogger(OpenConnections.class);

  /// How often to look for a connection to evict while the listener is full.
  private static final Duration LOOK = Duration.ofMillis(100);

  /// A connection that can be closed for being late, idle or slow.
  interface Tracked {
    /// Returns whether the request headers are still incomplete after `timeoutNanos`.
    boolean isHeadLate(long timeoutNanos);

    /// Returns the eviction score, based on how long the server has waited for this client. It is 0
    /// while the client is waiting for the server.
    long patienceNanos(long now);

    EndPoint getEndPoint();
  }

  private final Set<Tracked> connections = ConcurrentHashMap.newKeySet();
  private final String listener;
  private final int max;
  private final Duration headTimeout;
  private final Consumer<Boolean> accepting;
  private final PeriodicTask watcher;
  private final Duration headsEvery;
  private final Interval headChecks;
  private final Seldom seldom = new Seldom();

  /* Guarded by this. */
  private int count;
  private boolean full;

  /// @param max the connection limit; one more is accepted and triggers an eviction
  /// @param accepting pauses or resumes accepting connections
  OpenConnections(String listener, int max, Duration headTimeout, Consumer<Boolean> accepting) {
    this.listener = listener;
    this.max = max;
    this.headTimeout = headTimeout;
    this.accepting = accepting;
    this.headsEvery = headTimeout.dividedBy(4).plusMillis(1);
    this.headChecks = new Interval(Clock.systemUTC(), headsEvery);
    this.watcher =
        new PeriodicTask(listener + "-connections", this::watch, LOOK).on(Thread.ofVirtual());
  }

  void start() {
    watcher.start();
  }

  void stop() {
    watcher.cancel();
  }

  void add(Tracked connection) {
    connections.add(connection);
  }

  void remove(Tracked connection) {
    connections.remove(connection);
  }

  // ---- counting

  /// Runs on the acceptor thread before it accepts the next connection.
  @Override
  public synchronized void onAccepting(SelectableChannel channel) {
    count++;
    if (count > max && !full) {
      full = true;
      accepting.accept(false);
      watcher.wake();
    }
  }

  @Override
  public void onAcceptFailed(SelectableChannel channel, Throwable cause) {
    closed();
  }

  @Override
  public void onClosed(SelectableChannel channel) {
    closed();
  }

  private synchronized void closed() {
    count--;
    if (full && count <= max) {
      full = false;
      accepting.accept(true);
    }
  }

  private synchronized boolean isFull() {
    return full;
  }

  // ---- eviction

  private Duration watch() {
    if (isFull()) {
      makeRoom();
    }
    if (headChecks.take()) {
      closeLateHeads();
    }
    return isFull() ? LOOK : headsEvery;
  }

  private void closeLateHeads() {
    for (Tracked connection : connections) {
      if (connection.isHeadLate(headTimeout.toNanos())) {
        connection.getEndPoint().close();
      }
    }
  }

  private void makeRoom() {
    long now = System.nanoTime();
    // This runs ten times per second, so the number of occurrences is not worth logging.
    seldom.say(
        "full",
        _ ->
            LOG.warn(
                "{} reached its limit of {} connections; closing idle and slow ones",
                listener,
                max));
    Tracked longest = null;
    long most = 0;
    for (Tracked connection : connections) {
      long patience = connection.patienceNanos(now);
      if (patience > most) {
        longest = connection;
        most = patience;
      }
    }
    if (longest != null) {
      longest.getEndPoint().close();
    }
  }
}
