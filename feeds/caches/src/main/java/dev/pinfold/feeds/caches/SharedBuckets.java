package dev.pinfold.feeds.caches;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.lettuce.core.ScriptOutputType;
import java.util.stream.Stream;

/// Rate-limit token buckets shared by all servers of a store. A server that cannot reach Redis uses
/// an equal share of each rate, which the others leave unused. Each server remembers the last level
/// it saw, so a bucket does not refill when Redis fails, recovers or is flushed.
///
/// Safe for use by many threads.
public final class SharedBuckets {
  private static final int REMEMBERED_MAX = 100_000;

  /// Takes rate, burst, the level as the caller knows it, and whether that one is a bound. Answers
  /// the level before, in thousandths.
  private static final String TAKE =
      """
      local clock = redis.call('TIME')
      local now, rate, burst, known = clock[1] + clock[2] / 1e6, tonumber(ARGV[1]), tonumber(ARGV[2]), tonumber(ARGV[3])
      local level, at = string.match(tostring(redis.pcall('GET', KEYS[1])), '^(%d+%.%d+) (%d+%.%d+)$')
      level = math.min(burst, level and level + math.max(0, now - at) * rate or known, ARGV[4] == 'true' and known or burst)
      redis.call('SET', KEYS[1], string.format('%f %f', level >= 1 and level - 1 or level, now), 'EX', 60)
      return math.floor(level * 1000)
      """;

  /// The level of the whole bucket as this server knows it.
  private static final class Level {
    private double tokens = Double.POSITIVE_INFINITY;
    private long nanos = System.nanoTime();
    private volatile boolean drawnAlone;

    synchronized double filled(double rate, double burst) {
      long now = System.nanoTime();
      tokens = Math.min(burst, tokens + (now - nanos) / 1e9 * rate);
      nanos = now;
      return tokens;
    }

    synchronized void seen(double left) {
      tokens = left;
      nanos = System.nanoTime();
      drawnAlone = false;
    }

    /// Draws as if each other server did the same.
    synchronized double draw(int servers, double rate) {
      drawnAlone = true;
      if (tokens < 1) {
        return (1 - tokens) / rate;
      }
      tokens -= servers;
      return 0;
    }
  }

  private final Channel channel;
  private final Cache<String, Level> levels =
      Caffeine.newBuilder().maximumSize(REMEMBERED_MAX).build();

  public SharedBuckets(Channel channel) {
    this.channel = channel;
  }

  /// Takes a token and returns 0, or the seconds until there is one.
  public double take(String name, double rate, double burst) {
    Level level = levels.get(name, _ -> new Level());
    double known = Math.max(0, level.filled(rate, burst));
    int servers = channel.news.servers();
    double ours = rate * Math.max(1, servers - channel.news.silent()) / servers;
    String[] arguments =
        Stream.of(ours, burst, known, level.drawnAlone).map(String::valueOf).toArray(String[]::new);
    Long thousandths =
        channel
            .link
            .<Long>send(
                redis ->
                    redis.eval(
                        TAKE,
                        ScriptOutputType.INTEGER,
                        new String[] {channel.prefix + "rate-" + name},
                        arguments))
            .get();
    if (thousandths == null) {
      return level.draw(servers, rate);
    }
    double before = thousandths / 1e3;
    level.seen(before >= 1 ? before - 1 : before);
    return before >= 1 ? 0 : (1 - before) / ours;
  }
}
