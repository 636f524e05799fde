package dev.pinfold.feeds.caches;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.state.StateJson;
import io.lettuce.core.SetArgs;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// A two-level cache in front of a shared store: in-process first, then Redis. [InvalidationLog]
/// decides whether a value is valid at both levels. Values in Redis are signed together with their
/// key and timestamp, and anything with an invalid signature counts as a miss.
public final class SharedCache implements ReadCache {
  /// Bounds what a write without a message can do: that of a server without Redis.
  private static final Duration KEPT = Duration.ofSeconds(10);

  private static final int NEAR_CHARS_MAX = 8 << 20;
  private static final int VALUE_CHARS_MAX = 128 << 10;
  private static final int SIGNATURE_CHARS = 44;
  private static final String SIGNING = "HmacSHA256";

  private record Kept(long time, String subject, Record value, int chars) {}

  private final Channel channel;
  private final Cache<String, Kept> near =
      Caffeine.newBuilder()
          .maximumWeight(NEAR_CHARS_MAX)
          .<String, Kept>weigher((_, kept) -> kept.chars())
          .expireAfterWrite(KEPT)
          .build();
  private final LongAdder ofNear = new LongAdder();
  private final LongAdder ofRedis = new LongAdder();
  private final LongAdder ofStore = new LongAdder();

  public SharedCache(Channel channel) {
    this.channel = channel;
  }

  /// How many reads each level has answered.
  public Map<String, Long> reads() {
    return Map.of("process", ofNear.sum(), "redis", ofRedis.sum(), "store", ofStore.sum());
  }

  @Override
  public <T extends Record> @Nullable T get(
      String key, Class<T> type, Function<T, String> subject, Supplier<@Nullable T> read) {
    if (!channel.isWhole()) {
      ofStore.increment();
      return read.get();
    }
    Kept kept = near.getIfPresent(key);
    if (kept != null && holds(kept)) {
      ofNear.increment();
      return type.cast(kept.value());
    }
    kept = shared(key, type, subject);
    if (kept != null && holds(kept)) {
      ofRedis.increment();
      near.put(key, kept);
      return type.cast(kept.value());
    }
    ofStore.increment();
    long time = channel.news.now();
    T value = read.get();
    if (value != null) {
      keep(key, time, subject.apply(value), value);
    }
    return value;
  }

  private boolean holds(Kept kept) {
    return channel.news.holds(kept.time(), kept.subject())
        && channel.news.now() - kept.time() < TimeUnit.MICROSECONDS.convert(KEPT);
  }

  private <T extends Record> @Nullable Kept shared(
      String key, Class<T> type, Function<T, String> subject) {
    // A range, for a bound on what comes.
    String found =
        channel
            .link
            .send(redis -> redis.getrange(channel.prefix + key, 0, 4L * VALUE_CHARS_MAX))
            .get();
    if (found == null || found.length() <= SIGNATURE_CHARS) {
      return null;
    }
    String text = found.substring(SIGNATURE_CHARS);
    if (!MessageDigest.isEqual(signed(key, text).getBytes(UTF_8), found.getBytes(UTF_8))) {
      return null;
    }
    String[] parts = text.split(" ", 2);
    T value = StateJson.read(parts[1].getBytes(UTF_8), type);
    return new Kept(Long.parseLong(parts[0]), subject.apply(value), value, text.length());
  }

  private void keep(String key, long time, String subject, Record value) {
    String text = time + " " + new String(StateJson.write(value), UTF_8);
    if (text.length() <= VALUE_CHARS_MAX) {
      near.put(key, new Kept(time, subject, value, text.length()));
      channel.link.send(
          redis -> redis.set(channel.prefix + key, signed(key, text), SetArgs.Builder.px(KEPT)));
    }
  }

  private String signed(String key, String text) {
    try {
      Mac mac = Mac.getInstance(SIGNING);
      mac.init(new SecretKeySpec(channel.secret.getBytes(UTF_8), SIGNING));
      return Base64.getEncoder().encodeToString(mac.doFinal((key + " " + text).getBytes(UTF_8)))
          + text;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime does not provide " + SIGNING, e);
    }
  }

  @Override
  public void changed(Collection<String> subjects) {
    channel.tell(subjects);
  }
}
