package dev.pinfold.http.server;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The address, TLS files, limits and timeouts of a listener.
/// @param name the name in logs
/// @param host the host name or address to bind
/// @param port the port to bind; 0 selects any free port
/// @param tls the certificate and key, or null for plain HTTP
/// @param limits the size and connection limits
/// @param timeouts the timeouts
public record ListenerConfig(
    String name, String host, int port, @Nullable TlsFiles tls, Limits limits, Timeouts timeouts) {

  /// @throws IllegalArgumentException if the port is out of range
  public ListenerConfig {
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException("Invalid port: " + port);
    }
  }

  /// Returns a plain HTTP configuration with IPFS Cluster's limits, and defaults where it has no
  /// limit.
  public static ListenerConfig of(String name, String host, int port) {
    return new ListenerConfig(name, host, port, null, Limits.DEFAULT, Timeouts.DEFAULT);
  }

  /// This listener with TLS.
  public ListenerConfig with(TlsFiles files) {
    return new ListenerConfig(name, host, port, files, limits, timeouts);
  }

  /// This listener with other limits.
  public ListenerConfig with(Limits other) {
    return new ListenerConfig(name, host, port, tls, other, timeouts);
  }

  /// This listener with other time-outs.
  public ListenerConfig with(Timeouts other) {
    return new ListenerConfig(name, host, port, tls, limits, other);
  }

  /// The size and connection limits of a listener.
  /// @param headerBytes the maximum size of the request headers, excluding [#HEADER_SLACK_BYTES]
  /// @param bodyBytes the maximum size of a buffered body
  /// @param connections the maximum number of connections; idle and slow ones are closed to admit
  ///     more
  public record Limits(int headerBytes, int bodyBytes, int connections) {

    /// 4 KiB of headers, 1 MiB of body and 4,096 connections.
    public static final Limits DEFAULT = new Limits(4096, 1 << 20, 4096);

    /// Extra header bytes allowed beyond the limit, as in Go's HTTP server.
    static final int HEADER_SLACK_BYTES = 4096;

    /// @throws IllegalArgumentException if a limit is not positive
    public Limits {
      if (headerBytes <= 0 || bodyBytes <= 0 || connections <= 0) {
        throw new IllegalArgumentException("Limits must be positive");
      }
    }
  }

  /// The timeouts of a listener.
  /// @param head the time to receive the headers, from their first byte or, for the first request,
  ///     from accepting the connection; on expiry the connection is closed
  /// @param read the time to receive a body or one of its lines; on expiry the status is 408
  /// @param write the time for the client to accept one chunk of the response; on expiry the
  ///     connection is aborted
  /// @param idle how long a connection may be idle between requests
  public record Timeouts(Duration head, Duration read, Duration write, Duration idle) {

    /// 5 s, 60 s, 60 s, 2 min.
    public static final Timeouts DEFAULT =
        new Timeouts(
            Duration.ofSeconds(5),
            Duration.ofSeconds(60),
            Duration.ofSeconds(60),
            Duration.ofMinutes(2));

    /// @throws IllegalArgumentException if a timeout is not positive
    public Timeouts {
      for (Duration timeout : new Duration[] {head, read, write, idle}) {
        if (!timeout.isPositive()) {
          throw new IllegalArgumentException("Timeouts must be positive");
        }
      }
    }
  }
}
