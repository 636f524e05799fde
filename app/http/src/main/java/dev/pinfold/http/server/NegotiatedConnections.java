package dev.pinfold.http.server;

import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http2.HTTP2Connection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;

/// Applies the connection limit to connections that are negotiating their protocol or use HTTP/2,
/// and the header timeout to the former.
final class NegotiatedConnections implements Connection.Listener {

  private static final long GRACE_MILLIS = 1_000;

  private final OpenConnections open;

  NegotiatedConnections(OpenConnections open) {
    this.open = open;
  }

  @Override
  public void onOpened(Connection connection) {
    open.add(new Negotiated(connection));
  }

  @Override
  public void onClosed(Connection connection) {
    open.remove(new Negotiated(connection));
  }

  private record Negotiated(Connection connection) implements OpenConnections.Tracked {

    @Override
    public boolean isHeadLate(long timeoutNanos) {
      return !(connection instanceof HTTP2Connection) && patienceNanos(0) > timeoutNanos;
    }

    @Override
    public long patienceNanos(long now) {
      long age = System.currentTimeMillis() - connection.getCreatedTimeStamp();
      boolean busy =
          connection instanceof HTTP2Connection http2 && !http2.getSession().getStreams().isEmpty();
      return busy || age < GRACE_MILLIS ? 0 : TimeUnit.MILLISECONDS.toNanos(age);
    }

    @Override
    public EndPoint getEndPoint() {
      return connection.getEndPoint();
    }
  }
}
