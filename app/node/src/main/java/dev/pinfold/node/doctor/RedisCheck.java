package dev.pinfold.node.doctor;

import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.caches.RedisProbe;

/// Checks the Redis server of the shared cache. A failure is only a warning, because servers work
/// without the cache.
final class RedisCheck {

  private static final String SUBJECT = "Redis";

  private RedisCheck() {}

  static Finding examine(Remote redis) {
    String failure = RedisProbe.failure(redis);
    return failure == null
        ? Finding.ok(SUBJECT, redis.url() + " responds")
        : Finding.warning(
            SUBJECT,
            "cannot use " + redis.url() + ": " + failure,
            "check the server, the redis.* keys and the ACL user (docs/operations/caching.md); until then, all reads go to the store");
  }
}
