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

/// The servers that an agent may ask, of which one is in use. Where there are several, that one is
/// asked each second whether it is ready: a machine that is gone closes no connection, and a wait
/// for work would last its whole time.
///
/// Safe for use by several threads.
final class Servers implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(Servers.class.getName());
  private static final Duration EVERY = Duration.ofSeconds(1);
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final List<String> bases;
  private final Supplier<HttpLine> lines;
  private final Thread watch = Thread.ofVirtual().name("agent-servers").unstarted(this::watch);
  private volatile String base;
  private volatile HttpLine line;
  private boolean closed;

  Servers(List<URI> bases, Supplier<HttpLine> lines) {
    this.bases = bases.stream().map(one -> one.toString().replaceAll("/+$", "")).toList();
    this.lines = lines;
    this.base = this.bases.getFirst();
    this.line = lines.get();
    if (bases.size() > 1) {
      watch.start();
    }
  }

  /// The URL of the one in use.
  String base() {
    return base;
  }

  /// Sends a request, as [HttpLine#send]. It fails when its server is given up.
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
      LOG.log(System.Logger.Level.INFO, "server " + base + " is not ready; asking " + other);
      HttpLine old = line;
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
