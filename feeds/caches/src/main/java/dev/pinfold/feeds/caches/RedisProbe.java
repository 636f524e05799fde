package dev.pinfold.feeds.caches;

import dev.pinfold.feeds.Remote;
import io.lettuce.core.RedisException;
import org.jspecify.annotations.Nullable;

/// Checks that the shared cache can use Redis. It writes one key, which expires after a second.
public final class RedisProbe {
  private static final String PREFIX = "pinfold:doctor:";

  private RedisProbe() {}

  /// Connects, authenticates and runs each command of the shared cache.
  ///
  /// @return why that failed, or null if it succeeded
  public static @Nullable String failure(Remote redis) {
    try (RedisConnector connector = new RedisConnector(() -> redis)) {
      connector.connect(PREFIX).channel().sync().subscribe(PREFIX + "news");
      return null;
    } catch (RedisException e) {
      return RedisConnector.reason(e);
    }
  }
}
