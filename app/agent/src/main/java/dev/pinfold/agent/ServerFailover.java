package dev.pinfold.agent;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Selects one of the agent's servers and fails over between them. With several servers, the
/// current one's readiness is checked every second. A machine that fails does not close its
/// connections, so a long poll would otherwise block until its timeout.
///
/// Thread-safe.
final class ServerFailover implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(ServerFailover.class.getName());
  private static final Duration EVERY = Duration.ofSeconds(1);
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final List<String> bases;
  private final Supplier<ServerHttp> lines;
  private final Thread watch = Thread.ofVirtual().name("agent-servers").unstarted(this::watch);
  private volatile String base;
  private volatile ServerHttp line;
  private boolean closed;

  ServerFailover(List<URI> bases, Supplier<ServerHttp> lines) {
    this.bases = bases.stream().map(one -> one.toString().replaceAll("/+$", "")).toList();
    this.lines = lines;
    this.base = this.bases.getFirst();
    this.line = lines.get();
    if (bases.size() > 1) {
      watch.start();
    }
  }

  /// Returns the URL of the current server.
  String base() {
    return base;
  }

  /// Sends a request like [ServerHttp#send]. A failover aborts the request.
  HttpResponse<TimedBody> send(HttpRequest request, Deadline deadline) throws IOException {
    return line.send(request, deadline);
  }

  private void watch() {
    while (!Thread.currentThread().isInterrupted()) {
      if (!isReady(base)) {
        bases.stream()
            .filter(other -> !other.equals(base) && isReady(other))
            .findFirst()
            .ifPresent(this::use);
      }
      LockSupport.parkNanos(EVERY.toNanos());
    }
  }

  private boolean isReady(String server) {
    try {
      HttpResponse<TimedBody> answer =
          send(
              HttpRequest.newBuilder(URI.create(server + "/health/ready")).build(),
              Deadline.in(PATIENCE));
      try (TimedBody body = answer.body()) {
        body.transferTo(OutputStream.nullOutputStream());
      }
      return answer.statusCode() == HttpStatus.OK;
    } catch (IOException _) {
      return false;
    }
  }

  private synchronized void use(String other) {
    if (!closed) {
      LOG.log(System.Logger.Level.INFO, "server " + base + " is not ready; switching to " + other);
      ServerHttp old = line;
      base = other;
      line = lines.get();
      old.close();
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    watch.interrupt();
    line.close();
  }
}
