package dev.pinfold.http.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.internal.HttpConnection;
import org.eclipse.jetty.util.BufferUtil;
import org.jspecify.annotations.Nullable;

/// A connection that tracks how long it has been waiting for its client to send headers, send a
/// body or read a response. Jetty's idle timeout restarts with every byte, so a trickling client
/// could otherwise keep a connection indefinitely.
final class TimedConnection extends HttpConnection implements OpenConnections.Tracked {

  /// Must fit in the request buffer.
  private static final int LOOK_BYTES = 1_024;

  /// The wait after which a client in the middle of a request counts as slow.
  private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// The grace period in which a new connection can send its request.
  private static final long NEW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /// A bonus that makes idle connections evicted before slow ones.
  private static final long IDLE_FIRST_NANOS = TimeUnit.DAYS.toNanos(365);

  private final OpenConnections open;
  private final long openedNanos = System.nanoTime();

  private volatile boolean idle = true;

  /// Whether the server is waiting for the client.
  private volatile boolean waiting = true;

  private volatile long waitingNanos = openedNanos;

  /* Without initializers: the constructor of the superclass makes the handler that sets them. */
  private volatile boolean hadHead;
  private volatile boolean handling;

  TimedConnection(
      HttpConfiguration configuration,
      Connector connector,
      EndPoint endPoint,
      OpenConnections open) {
    super(configuration, connector, endPoint);
    this.open = open;
  }

  @Override
  public boolean isHeadLate(long timeoutNanos) {
    if (handling) {
      return false;
    }
    // Read without a lock, so the value may be stale until the next check.
    long beganNanos = getParser().getBeginNanoTime();
    if (beganNanos == 0 && hadHead) {
      return false;
    }
    long sinceNanos = hadHead ? beganNanos : openedNanos;
    return System.nanoTime() - sinceNanos > timeoutNanos;
  }

  @Override
  public long patienceNanos(long now) {
    long waited = now - waitingNanos;
    if (waited < SLOW_NANOS) {
      return idle && waited > NEW_NANOS ? waited : 0;
    }
    return idle ? IDLE_FIRST_NANOS + waited : waiting ? waited : 0;
  }

  /// Records that the server is waiting for the client to send or read.
  void waitsSince(long nanos) {
    waitingNanos = nanos;
    waiting = true;
  }

  void waitsNoMore() {
    waiting = false;
  }

  /// Marks the connection as idle after a response.
  void answered() {
    waitingNanos = System.nanoTime();
    idle = true;
  }

  /// Returns whether the client closed the connection during its request. No other thread may read
  /// meanwhile.
  boolean isClosedByClient() {
    if (!isRequestBufferEmpty()) {
      // A pipelined request has already arrived.
      return false;
    }
    ByteBuffer next = BufferUtil.allocate(LOOK_BYTES);
    try {
      int filled = getEndPoint().fill(next);
      if (filled > 0) {
        onUpgradeTo(next);
      }
      return filled < 0;
    } catch (IOException e) {
      return true;
    }
  }

  @Override
  public void onOpen() {
    open.add(this);
    super.onOpen();
  }

  @Override
  public void onClose(@Nullable Throwable cause) {
    open.remove(this);
    super.onClose(cause);
  }

  @Override
  protected RequestHandler newRequestHandler() {
    return new TimedHead();
  }

  private final class TimedHead extends RequestHandler {

    @Override
    public void messageBegin() {
      handling = false;
      super.messageBegin();
    }

    @Override
    public boolean headerComplete() {
      handling = true;
      hadHead = true;
      waiting = false;
      idle = false;
      return super.headerComplete();
    }

    @Override
    public void badMessage(HttpException failure) {
      handling = true;
      hadHead = true;
      super.badMessage(failure);
    }
  }
}
