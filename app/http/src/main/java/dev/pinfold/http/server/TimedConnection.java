package dev.pinfold.http.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.internal.HttpConnection;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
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

  /// The limits on the rest of an unparsable request that is read after the response.
  private static final Duration LINGER = Duration.ofSeconds(2);

  private static final int LINGER_BYTES = 1 << 20;

  private final OpenConnections open;
  private final long openedNanos = System.nanoTime();

  private volatile boolean idle = true;

  /// Whether the server is waiting for the client.
  private volatile boolean waiting = true;

  private volatile long waitingNanos = openedNanos;

  /* Without initializers: the constructor of the superclass makes the handler that sets them. */
  private volatile boolean hadHead;
  private volatile boolean handling;
  private volatile boolean malformed;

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

  /// Returns the callback for the last write of an error response. After an unparsable request, it
  /// first discards the client's input, because closing a socket with unread bytes resets it. A
  /// client that is still sending would then never see the response.
  static Callback lingering(Request request, Callback done) {
    if (!(request.getConnectionMetaData().getConnection() instanceof TimedConnection connection)
        || !connection.malformed) {
      return done;
    }
    return Callback.from(
        () -> {
          connection
              .getConnector()
              .getScheduler()
              .schedule(connection.getEndPoint()::close, LINGER);
          connection.discardInput(LINGER_BYTES, done);
        },
        done::failed);
  }

  private void discardInput(int bytesMax, Callback done) {
    ByteBuffer buffer = BufferUtil.allocate(LOOK_BYTES);
    int left = bytesMax;
    int filled;
    try {
      do {
        BufferUtil.clear(buffer);
        filled = getEndPoint().fill(buffer);
        left -= filled;
      } while (filled > 0 && left > 0);
    } catch (IOException e) {
      done.failed(new EofException(e));
      return;
    }
    int rest = left;
    if (filled != 0
        || !getEndPoint()
            .tryFillInterested(
                Callback.from(
                    () -> discardInput(rest, done), e -> done.failed(new EofException(e))))) {
      done.succeeded();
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
      malformed = true;
      super.badMessage(failure);
    }
  }
}
