package dev.pinfold.agent.protocol;

import dev.pinfold.base.Threads;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.HttpEndpoint;
import dev.pinfold.content.http.HttpStatus;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/// Selects one of the agent's servers and fails over between them. With several servers, the
/// current one's readiness is checked every second. A machine that fails does not close its
/// connections, so a long poll would otherwise block until its timeout.
///
/// Thread-safe.
final class ServerFailover implements ServerChannel {

  private static final System.Logger LOG = System.getLogger(ServerFailover.class.getName());
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

  private final List<URI> bases;
  private final Function<URI, HttpEndpoint> endpoints;
  private final Thread watch =
      Thread.ofVirtual().name("agent-servers").unstarted(Threads.restarting(this::watch));
  private volatile URI base;
  private volatile HttpEndpoint current;
  private boolean closed;

  ServerFailover(List<URI> bases, Function<URI, HttpEndpoint> endpoints) {
    this.bases = List.copyOf(bases);
    this.endpoints = endpoints;
    this.base = bases.getFirst();
    this.current = endpoints.apply(base);
    if (bases.size() > 1) {
      watch.start();
    }
  }

  /// Sends a request to the current server. A failover aborts the request.
  @Override
  public Response send(Request request, Deadline deadline) throws IOException {
    return current.send(request.retried(true), deadline);
  }

  private void watch() {
    while (!Thread.currentThread().isInterrupted()) {
      if (!isReady(current)) {
        for (URI other : bases) {
          if (!other.equals(base) && switchTo(other)) {
            break;
          }
        }
      }
      LockSupport.parkNanos(INTERVAL.toNanos());
    }
  }

  private static boolean isReady(HttpEndpoint server) {
    try (Response answer =
        server.send(
            new Request("GET", "/health/ready").retried(true), Deadline.in(PROBE_TIMEOUT))) {
      answer.transferTo(OutputStream.nullOutputStream());
      return answer.status() == HttpStatus.OK;
    } catch (IOException _) {
      return false;
    }
  }

  /// Makes another server the current one if it is ready.
  private boolean switchTo(URI other) {
    HttpEndpoint unused = endpoints.apply(other);
    boolean ready = isReady(unused);
    synchronized (this) {
      if (ready && !closed) {
        LOG.log(
            System.Logger.Level.INFO, "server " + base + " is not ready; switching to " + other);
        HttpEndpoint old = current;
        base = other;
        current = unused;
        unused = old;
      }
    }
    unused.close();
    return ready;
  }

  @Override
  public synchronized void close() {
    closed = true;
    watch.interrupt();
    current.close();
  }
}
