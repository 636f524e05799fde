package dev.pinfold.node.listen;

import dev.pinfold.agent.protocol.ServerChannel;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import dev.pinfold.http.Api;
import dev.pinfold.node.config.LimitsConfig;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes the requests of an agent in the server's process to the admin API, without a socket. They
/// take the same routes, checks and relay as those of other agents. Thread-safe.
public final class DirectChannel implements ServerChannel {
  private static final Logger LOG = LoggerFactory.getLogger(DirectChannel.class);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  private final Api api;
  private final LimitsConfig limits;
  private final Supplier<@Nullable String> authorization;

  /// A cancelled call returns at once, although its handler may be unable to stop.
  private final ExecutorService handlers =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("agent-request-", 0).factory());

  /// Creates a channel that sends the current value of `authorization` with each request.
  public DirectChannel(Api api, LimitsConfig limits, Supplier<@Nullable String> authorization) {
    this.api = api;
    this.limits = limits;
    this.authorization = authorization;
  }

  @Override
  public Response send(Request request, Deadline deadline) throws IOException {
    DirectRequest call =
        new DirectRequest(request.with("Authorization", authorization.get()), deadline, limits);
    try {
      await(handlers.submit(() -> api.handle(call)), deadline);
      return call.response();
    } catch (RejectedExecutionException | ExecutionException e) {
      throw new IOException("the server could not handle the request", e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the call was interrupted");
    } finally {
      call.abort();
    }
  }

  private static void await(Future<?> handler, Deadline deadline)
      throws InterruptedException, ExecutionException, SocketTimeoutException {
    while (true) {
      try {
        handler.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
        return;
      } catch (TimeoutException _) {
        if (deadline.passed()) {
          throw new SocketTimeoutException("the request timed out");
        }
      }
    }
  }

  @Override
  public void close() {
    handlers.shutdownNow();
    try {
      if (!handlers.awaitTermination(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
        LOG.warn("an agent is stopping with requests still in flight");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
