package dev.pinfold.feeds.caches;

import dev.pinfold.feeds.Remote;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulRedisConnection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Checks the connection to Redis, without changing anything.
public final class RedisProbe {

  private RedisProbe() {}

  /// Connects, authenticates and runs a script, as the shared cache does.
  ///
  /// @return why that failed, or null if it succeeded
  public static @Nullable String failure(Remote redis) {
    try (RedisClient client = RedisLink.client(redis);
        StatefulRedisConnection<String, String> connection = client.connect()) {
      Long _ = connection.sync().eval("return 1", ScriptOutputType.INTEGER);
      return null;
    } catch (RedisException e) {
      return String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage());
    }
  }
}
