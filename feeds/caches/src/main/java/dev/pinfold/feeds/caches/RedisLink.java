package dev.pinfold.feeds.caches;

import dev.pinfold.base.Seldom;
import dev.pinfold.feeds.Remote;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SslOptions;
import io.lettuce.core.StaticCredentialsProvider;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.time.Duration;
import java.util.Objects;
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
  private static final Duration CONNECTING = Duration.ofSeconds(2);

  private record Open(
      StatefulRedisConnection<String, String> calls,
      StatefulRedisPubSubConnection<String, String> channel) {}

  private final RedisClient client;
  private final AtomicReference<@Nullable Open> open = new AtomicReference<>();
  private final Seldom seldom = new Seldom();

  RedisLink(Remote remote) {
    this.client = client(remote);
  }

  /// Creates a client without connecting.
  static RedisClient client(Remote remote) {
    RedisURI address = RedisURI.create(remote.url());
    address.setTimeout(CONNECTING);
    if (remote.secret() != null) {
      address.setCredentialsProvider(
          new StaticCredentialsProvider(remote.user(), remote.secret().toCharArray()));
    }
    ClientOptions.Builder options =
        ClientOptions.builder()
            .autoReconnect(false)
            .socketOptions(SocketOptions.builder().connectTimeout(CONNECTING).build());
    if (remote.authorities() != null) {
      options.sslOptions(SslOptions.builder().trustManager(remote.authorities().toFile()).build());
    }
    RedisClient client = RedisClient.create(address);
    client.setOptions(options.build());
    return client;
  }

  /// Connects, unless it is connected. Called by one thread.
  void connect(String name, Consumer<String> messages) {
    if (open.get() != null) {
      return;
    }
    StatefulRedisPubSubConnection<String, String> channel = null;
    try {
      channel = client.connectPubSub();
      channel.addListener(
          new RedisPubSubAdapter<>() {
            @Override
            public void message(String on, String message) {
              messages.accept(message);
            }
          });
      channel.sync().subscribe(name);
      open.set(new Open(client.connect(), channel));
    } catch (RedisException e) {
      if (channel != null) {
        channel.close();
      }
      tell(e);
    }
  }

  /// Sends a command, in order after those already sent.
  ///
  /// @return a supplier that waits for the response, and returns null on failure
  <T> Supplier<@Nullable T> send(
      Function<RedisAsyncCommands<String, String>, RedisFuture<T>> command) {
    Open used = open.get();
    if (used == null) {
      return () -> null;
    }
    Future<T> answer = command.apply(used.calls().async());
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

  private void end(@Nullable Open used) {
    if (used != null && open.compareAndSet(used, null)) {
      Future<?> _ = used.calls().closeAsync();
      Future<?> _ = used.channel().closeAsync();
    }
  }

  private void tell(Exception failure) {
    seldom.say(
        "",
        more ->
            LOG.log(
                System.Logger.Level.WARNING,
                "Redis failed, falling back to the store: "
                    + Objects.requireNonNullElse(failure.getCause(), failure)
                    + more));
  }

  @Override
  public void close() {
    open.set(null);
    client.shutdown();
  }
}
