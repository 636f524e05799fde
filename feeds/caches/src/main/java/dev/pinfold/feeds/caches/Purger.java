package dev.pinfold.feeds.caches;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Seldom;
import dev.pinfold.feeds.HttpLink;
import dev.pinfold.feeds.Remote;
import dev.pinfold.pins.ReadCache;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Purges changed responses from an HTTP cache, by a `POST` with their tags in `Surrogate-Key`.
/// Purging is asynchronous. If a purge is lost, the response stays cached until its TTL expires.
///
/// Safe for use by many threads.
public final class Purger implements AutoCloseable {
  /// The tag that every answer has.
  public static final String ALL = "pinfold";

  private static final System.Logger LOG = System.getLogger(Purger.class.getName());
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(2_200);

  /// Tags in a header of 8 KiB.
  private static final int TAGS_MAX = 100;

  private final Supplier<Remote> remotes;
  private final String all;
  private final HttpLink link;
  private final PurgeQueue waiting;
  private final LongAdder failures = new LongAdder();
  private final Seldom seldom = new Seldom();
  private final PeriodicTask task =
      new PeriodicTask("cache-purges", this::purge, this::failed).on(Thread.ofVirtual());
  private volatile @Nullable String lastFailure;

  /// @param remotes supplies the address with the current secret, which is sent as `Fastly-Key`
  /// @param keysPerHour the rate limit; 0 for none
  public Purger(Supplier<Remote> remotes, long keysPerHour) {
    this(remotes, keysPerHour, ALL);
  }

  /// @param all the tag that every response has, instead of [#ALL]
  public Purger(Supplier<Remote> remotes, long keysPerHour, String all) {
    this.all = all;
    this.waiting = new PurgeQueue(all, keysPerHour, System::nanoTime);
    this.remotes = remotes;
    this.link = new HttpLink(remotes.get());
    task.startAfter(PAUSE);
  }

  /// A cache whose changes are purged, too.
  ///
  /// @param tags of some subjects
  public ReadCache behind(ReadCache cache, UnaryOperator<Collection<String>> tags) {
    return new ReadCache() {
      @Override
      public <T extends Record> @Nullable T get(
          String key, Class<T> type, Function<T, String> subject, Supplier<@Nullable T> read) {
        return cache.get(key, type, subject, read);
      }

      @Override
      public void changed(Collection<String> subjects) {
        cache.changed(subjects);
        waiting.add(tags.apply(subjects));
      }
    };
  }

  /// Queues tags for purging.
  public void add(Collection<String> tags) {
    waiting.add(tags);
  }

  public long failures() {
    return failures.sum();
  }

  /// Returns why the last purge failed, or null if it succeeded.
  public @Nullable String failure() {
    return lastFailure;
  }

  private Duration purge() throws IOException {
    for (List<String> tags :
        waiting.take().stream().gather(Gatherers.windowFixed(TAGS_MAX)).toList()) {
      Remote remote = remotes.get();
      HttpRequest.Builder request =
          HttpRequest.newBuilder(remote.url())
              .header("Surrogate-Key", String.join(" ", tags))
              .POST(HttpRequest.BodyPublishers.noBody());
      if (remote.secret() != null) {
        request.header("Fastly-Key", remote.secret());
      }
      int status = link.send(request.build(), Remote.CONNECTING).statusCode();
      if (status / 100 != 2) {
        throw new IOException("HTTP status " + status);
      }
    }
    lastFailure = null;
    return PAUSE;
  }

  private Duration failed(Exception failure) {
    // Only close() interrupts a request.
    if (!Thread.currentThread().isInterrupted()) {
      failures.increment();
      waiting.add(List.of(all));
      String message = "cannot purge the HTTP cache at " + remotes.get() + ": " + failure;
      lastFailure = message;
      seldom.say("", more -> LOG.log(System.Logger.Level.WARNING, message + more));
    }
    return PAUSE_AFTER_FAILURE;
  }

  @Override
  public void close() {
    task.close();
    link.close();
  }
}
