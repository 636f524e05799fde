package dev.pinfold.feeds.caches;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.feeds.Remote;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RoutineWrites;
import io.lettuce.core.ScriptOutputType;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Publishes this server's cache invalidations through Redis, and records those of all servers in a
/// [InvalidationLog]. A message has the form `TIME SERVER NUMBER SUBJECT…`.
///
/// Safe for use by many threads.
public final class Channel implements AutoCloseable {
  private static final Duration BEAT = Duration.ofMillis(150);
  private static final Duration LOOK = Duration.ofMillis(500);
  private static final Duration ALERT_AFTER = Duration.ofSeconds(5);
  private static final Pattern MESSAGE = Pattern.compile("(\\d{1,16}) (\\S+) (\\d{1,18}) (.*)");

  /// Beats without their echo after which the connection is taken for dead.
  private static final int UNHEARD_MAX = 10;

  private static final String PUBLISH =
      """
      local clock = redis.call('TIME')
      local last = math.max(tonumber(redis.pcall('GET', KEYS[1])) or 0, tonumber(ARGV[1]))
      local time = string.format('%.0f', math.max(clock[1] * 1e6 + clock[2], last + 1))
      redis.call('SET', KEYS[1], time, 'EX', 60)
      redis.call('PUBLISH', KEYS[1], time .. ' ' .. ARGV[2])
      return tonumber(time)
      """;

  final RedisLink link;
  final InvalidationLog news = new InvalidationLog(System::nanoTime);
  final String prefix;
  final String secret;

  private final String self = UUID.randomUUID().toString();
  private final Registry registry;
  private final Clock clock;
  private final List<PeriodicTask> tasks =
      List.of(
          PeriodicTask.every("redis-heartbeat", BEAT, this::beat),
          PeriodicTask.every("redis-invalidations", LOOK, this::look));

  /// The last message that may be lost: nothing holds before a later one has come back.
  private final AtomicLong lost = new AtomicLong();

  private volatile long wholeNanos = System.nanoTime();
  private long sent;
  private int unheard;
  private long signedNanos = System.nanoTime();

  /// Enters this server in the roster; waits for the store, and not for Redis.
  public Channel(Supplier<Remote> redis, Registry registry, Clock clock) {
    this.registry = registry;
    this.clock = clock;
    Roster roster = Roster.sign(registry, self, true, clock.millis());
    this.prefix = roster.prefix();
    this.secret = roster.secret();
    this.link = new RedisLink(redis);
    news.expect(roster.servers().keySet());
    tasks.forEach(PeriodicTask::start);
  }

  private void beat() {
    unheard = news.hears(self) ? 0 : unheard + 1;
    if (unheard > UNHEARD_MAX) {
      unheard = 0;
      link.reset();
    }
    link.connect(prefix, prefix + "news", this::hear);
    tell(List.of());
  }

  private void look() {
    if (isWhole()) {
      wholeNanos = System.nanoTime();
    }
    if (System.nanoTime() - signedNanos >= Roster.RENEW.toNanos()) {
      RoutineWrites.run(() -> Roster.sign(registry, self, true, clock.millis()));
      signedNanos = System.nanoTime();
    }
    Set<String> servers = new HashSet<>(Roster.in(registry).servers().keySet());
    servers.add(self);
    news.expect(servers);
  }

  private void hear(String message) {
    Matcher parts = MESSAGE.matcher(message);
    if (parts.matches()) {
      news.hear(
          Long.parseLong(parts.group(1)),
          parts.group(2),
          Long.parseLong(parts.group(3)),
          List.of(parts.group(4).split(" ", -1)));
    }
  }

  /// Publishes invalidations. They are in effect on this server when the method returns.
  void tell(Collection<String> subjects) {
    String named = String.join(" ", subjects);
    long number;
    Supplier<@Nullable Long> answer;
    synchronized (this) {
      number = ++sent;
      answer =
          link.<Long>send(redis ->
              redis.eval(
                  PUBLISH,
                  ScriptOutputType.INTEGER,
                  new String[] {prefix + "news"},
                  Long.toString(news.now()),
                  self + " " + number + " " + named));
    }
    Long time = answer.get();
    if (time == null) {
      lost.accumulateAndGet(number, Math::max);
    } else {
      news.mark(time, subjects);
    }
  }

  /// Whether it hears all servers, so that caches may answer.
  public boolean isWhole() {
    return news.silent() == 0 && news.number(self) > lost.get();
  }

  /// Returns why the caches have been bypassed for several seconds, or null if they have not.
  public @Nullable String failure() {
    if (isWhole() || System.nanoTime() - wholeNanos < ALERT_AFTER.toNanos()) {
      return null;
    }
    return "the shared cache is bypassed, because "
        + (news.hears(self)
            ? "another server cannot reach Redis"
            : "this server cannot use Redis: "
                + Objects.requireNonNullElse(link.lastFailure(), "its messages do not arrive"));
  }

  @Override
  public void close() {
    tasks.forEach(PeriodicTask::stop);
    tasks.forEach(PeriodicTask::join);
    link.close();
    Roster.sign(registry, self, false, clock.millis());
  }
}
