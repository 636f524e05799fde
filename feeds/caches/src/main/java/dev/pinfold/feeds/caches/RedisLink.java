package dev.pinfold.feeds.caches;

import dev.pinfold.base.Backoff;
import dev.pinfold.base.Seldom;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.caches.RedisConnector.Connections;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Two Redis connections, one for commands and one for a subscription. A failed or slow command
/// closes both. Commands then return immediately until [#connect] succeeds.
///
/// Safe for use by many threads.
final class RedisLink implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(RedisLink.class.getName());
  private static final Duration SLOW = Duration.ofMillis(250);

  private final RedisConnector connector;
  private final AtomicReference<@Nullable Connections> open = new AtomicReference<>();
  private final Seldom seldom = new Seldom();
  private final Backoff backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(1));
  private long attemptNanos = System.nanoTime();
  private volatile @Nullable String lastFailure;

  RedisLink(Supplier<Remote> remotes) {
    this.connector = new RedisConnector(remotes);
  }

  /// Connects and subscribes, unless it is connected or backing off. Called by one thread.
  void connect(String prefix, String name, Consumer<String> messages) {
    if (open.get() != null || System.nanoTime() - attemptNanos < 0) {
      return;
    }
    Connections connections = null;
    try {
      connections = connector.connect(prefix);
      connections
          .channel()
          .addListener(
              new RedisPubSubAdapter<>() {
                @Override
                public void message(String on, String message) {
                  messages.accept(message);
                }
              });
      connections.channel().sync().subscribe(name);
      open.set(connections);
      backoff.reset();
    } catch (RedisException e) {
      if (connections != null) {
        connections.close();
      }
      attemptNanos = System.nanoTime() + backoff.next().toNanos();
      tell(e);
    }
  }

  /// Returns the reason for the most recent failure, or null if there has been none.
  @Nullable String lastFailure() {
    return lastFailure;
  }

  /// Sends a command, in order after those already sent.
  ///
  /// @return a supplier that waits for the response, and returns null on failure
  <T> Supplier<@Nullable T> send(
      Function<RedisClusterAsyncCommands<String, String>, RedisFuture<T>> command) {
    Connections used = open.get();
    if (used == null) {
      return () -> null;
    }
    Future<T> answer = command.apply(used.commands());
    return () -> {
      try {
        return answer.get(SLOW.toMillis(), TimeUnit.MILLISECONDS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      } catch (ExecutionException | TimeoutException | CancellationException e) {
        tell(e);
        end(used);
      }
      return null;
    };
  }

  /// Ends the connections.
  void reset() {
    end(open.get());
  }

  private void end(@Nullable Connections used) {
    if (used != null && open.compareAndSet(used, null)) {
      used.close();
    }
  }

  private void tell(Exception failure) {
    String reason =
        failure instanceof TimeoutException
            ? "no response within " + SLOW.toMillis() + " ms"
            : RedisConnector.reason(failure);
    lastFailure = reason;
    seldom.say(
        "",
        more ->
            LOG.log(
                System.Logger.Level.WARNING,
                "Redis failed, falling back to the store: " + reason + more));
  }

  @Override
  public void close() {
    open.set(null);
    connector.close();
  }
}
