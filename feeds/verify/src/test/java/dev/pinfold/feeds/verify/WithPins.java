package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.Source;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.carrier.FeedPlan;
import dev.pinfold.feeds.carrier.FeedStatus;
import dev.pinfold.feeds.carrier.Notes;
import dev.pinfold.systems.Poll;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// A store, and feeds of it with a quick heartbeat.
abstract class WithPins {
  private final List<Feed> feeds = new ArrayList<>();
  Path directory;
  Pins pins;
  Duration heartbeat = Duration.ofMillis(50);

  @BeforeEach
  void openStore(@TempDir Path temporary) {
    directory = temporary;
    pins = new Pins(directory.resolve("pins"), 100_000);
  }

  @AfterEach
  void closeStore() {
    feeds.forEach(Feed::close);
    pins.close();
  }

  /// A feed that ends with the test. Its clock is the store's.
  Feed feed(Source source, Sink sink) {
    InstantSource time = () -> pins.now;
    return feed(source, sink, time.withZone(ZoneOffset.UTC));
  }

  Feed feed(Source source, Sink sink, Clock clock) {
    FeedPlan plan =
        new FeedPlan(
            "test",
            "a sink",
            sink.pace().every(heartbeat),
            Duration.ofDays(1),
            Duration.ofMinutes(5),
            false);
    feeds.add(
        new Feed(plan, source, sink, new Notes.InDirectory(directory.resolve("notes")), clock));
    return feeds.getLast();
  }

  static FeedStatus carry(Feed feed) {
    FeedStatus status = feed.catchUp();
    assertNull(status.failure());
    assertEquals(FeedStatus.State.FOLLOWING, status.state());
    return status;
  }

  /// The number of rows that a check mends.
  static long check(Feed feed) {
    feed.check();
    return carry(feed).differences();
  }

  static void await(Feed feed, Predicate<FeedStatus> condition) {
    Poll.every(10, Duration.ofMinutes(5))
        .until("the expected feed status", feed::status, condition);
  }

  void awaitCurrent(Feed feed) throws InterruptedException {
    long last = pins.source.last();
    await(
        feed,
        status ->
            status.state() == FeedStatus.State.FOLLOWING
                && status.position() >= last
                && status.failure() == null);
  }

  static void assertSameLines(List<String> wanted, List<String> found) {
    assertFalse(wanted.isEmpty());
    assertEquals(
        List.of(),
        wanted.stream().filter(Predicate.not(Set.copyOf(found)::contains)).limit(3).toList(),
        "missing");
    assertEquals(
        List.of(),
        found.stream().filter(Predicate.not(Set.copyOf(wanted)::contains)).limit(3).toList(),
        "surplus");
    assertEquals(wanted.size(), found.size());
  }
}
