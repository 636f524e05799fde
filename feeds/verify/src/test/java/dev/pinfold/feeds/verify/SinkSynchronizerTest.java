package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.RowJson;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.carrier.FeedStatus;
import dev.pinfold.feeds.search.lucene.LuceneSink;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestRef;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// The mechanism, with the embedded index as its sink.
final class SinkSynchronizerTest extends WithPins {
  private Flaky flaky() {
    return new Flaky(new LuceneSink(directory.resolve("index"), pins.source));
  }

  private Set<String> alerts(Feed feed) {
    return feed.status().alerts(feed.plan(), pins.now.toEpochMilli()).keySet();
  }

  private void assertEqual() throws IOException {
    List<Row> rows = pins.source.page(null, 10_000).items();
    try (Copy copy = flaky().open()) {
      assertEquals(List.of(), copy.differing(rows));
      assertSameLines(
          rows.stream().filter(row -> !((PinRow) row).requests().isEmpty()).map(Row::key).toList(),
          copy.keys(null, 10_000).items());
    }
  }

  @Test
  void losesNothingWhereverTheLineBreaks() throws IOException {
    Flaky sink = flaky();
    sink.breaks = () -> pins.random.nextInt(6) == 0;
    int failed = 0;
    for (int round = 0; round < 20; round++) {
      pins.change(40, 100);
      Feed feed = feed(pins.source, sink);
      failed += feed.catchUp().failure() == null ? 0 : 1;
    }
    assertTrue(failed > 3);
    sink.breaks = () -> false;
    sink.refusesHalf = true;
    pins.change(40, 100);
    carry(feed(pins.source, sink));
    assertEqual();
  }

  @Test
  void aFirstCopyGoesOnWhereItWasInBatchesThatGrow() throws IOException {
    pins.change(1_700, 1_000_000);
    heartbeat = Duration.ZERO;
    Flaky sink = flaky();
    sink.breaks = () -> sink.sizes.size() == 3;
    assertNotNull(feed(pins.source, sink).catchUp().failure());
    assertEquals(List.of(500, 1_000), sink.sizes.subList(0, 2));
    assertEquals(pins.source.count() - 1_500, carry(feed(pins.source, flaky())).carried());
    assertEqual();
  }

  @Test
  void copiesAgainWhenTheFeedHasMovedOn() throws IOException {
    pins.close();
    pins = new Pins(directory.resolve("forgetful"), 10_000);
    pins.change(200, 100);
    Feed feed = feed(pins.source, flaky());
    long position = carry(feed).position();
    pins.change(200, 100);
    dev.pinfold.documents.Collection other =
        pins.database().collection("other").with(Durability.BUFFERED);
    assertThrows(
        ProblemException.class,
        () -> {
          for (int commit = 0; commit < 100_000; commit++) {
            other.put("x", RowJson.write(Map.of("n", commit)));
            pins.source.changes(position, 1);
          }
        });
    carry(feed);
    assertEqual();
  }

  @Test
  void tellsTwoRestoresOfOneBackupApart() throws IOException {
    pins.change(200, 100);
    pins.database().checkpoint(directory.resolve("0"));
    pins.database().checkpoint(directory.resolve("1"));
    for (int restore = 0; restore < 2; restore++) {
      pins.close();
      pins.open(directory.resolve("" + restore));
      pins.change(50 + 50 * restore, 200);
      carry(feed(pins.source, flaky()));
      assertEqual();
    }
  }

  @Test
  void removesEverythingOnlyWithAYesThatIsGivenThen() throws IOException {
    pins.change(50, 50);
    Feed feed = feed(pins.source, flaky());
    long carried = carry(feed).carried();
    feed.resume(true);
    for (int store = 0; store < 2; store++) {
      pins.close();
      pins.open(directory.resolve("another-" + store));
      pins.want(1_000 + store, 1, "the only one");
      feed.resume(false);
      assertEquals(carried, feed.catchUp().carried());
      assertEquals(Set.of("held"), alerts(feed));
      feed.resume(true);
      carried = carry(feed).carried();
      assertEqual();
    }
  }

  @Test
  void aRebuildNeedsTheYesTooIfTheSinkWasAwayAtFirst() throws IOException {
    heartbeat = Duration.ofSeconds(30);
    pins.change(50, 50);
    LuceneSink index = new LuceneSink(directory.resolve("index"), pins.source);
    carry(feed(pins.source, index));
    List<String> before = keys();
    pins.close();
    pins.open(directory.resolve("another"));
    pins.want(1_000, 1, "the only one");
    Feed feed = feed(pins.source, new AwayAtFirst(index));
    feed.rebuild();
    feed.catchUp();
    assertEquals(FeedStatus.State.HELD, feed.catchUp().state());
    assertSameLines(before, keys());
    feed.resume(true);
    carry(feed);
    assertEqual();
  }

  @Test
  void anIndexMakesTheDirectoriesAboveIt() {
    pins.want(1, 1, "one");
    assertEquals(
        1,
        carry(feed(pins.source, new LuceneSink(directory.resolve("data/index"), pins.source)))
            .carried());
  }

  private List<String> keys() throws IOException {
    try (Copy copy = flaky().open()) {
      return copy.keys(null, 10_000).items();
    }
  }

  @Test
  void refusedRowsAreListedStopNothingAndAreTriedAgain() throws IOException {
    pins.change(1_100, 100_000_000);
    Flaky sink = flaky();
    sink.poison = _ -> true;
    carry(feed(pins.source, sink));
    Feed feed = feed(pins.source, flaky());
    pins.want(-1, 1, "wholesome");
    assertEquals(1, carry(feed).carried());
    assertEquals(1_100, feed.status().refused());
    assertEquals(Set.of("refused"), alerts(feed));
    assertEquals(
        1_000,
        feed.refused()
            .filter(refused -> refused.row() != null && refused.reason().equals("poison"))
            .count());
    // The check of each day.
    pins.now = pins.now.plus(Duration.ofDays(1));
    assertEquals(0, carry(feed).refused());
    assertEqual();
  }

  @Test
  void aLargeRowKeepsEveryRequestAndTruncatesOnlyTheLargest() {
    pins.crowd(1, 2, 60);
    pins.want(1, 61, new PinSpec.Builder().name("😀".repeat(200)).metadata(Map.of("a", "b")));
    PinRow row = (PinRow) pins.source.page(null, 1).items().getFirst();
    assertEquals(
        row.pin().requests().stream().map(RequestRef::id).toList(),
        row.requests().stream().map(PinRequest::id).toList());
    assertTrue(row.json().length() < 4 << 20 && row.weight() < 5 << 20);
    Map<Set<String>, Long> byKeys =
        row.requests().stream()
            .map(request -> request.spec().metadata().keySet())
            .collect(Collectors.groupingBy(keys -> keys, Collectors.counting()));
    assertEquals(1, byKeys.get(Set.of("a")));
    assertEquals(47, byKeys.get(Set.of(PinRow.TRUNCATED)));
    for (PinRequest request : row.requests()) {
      assertEquals(pins.store().request(request.id()), pins.source.inFull(request));
    }
  }

  @Test
  void aFaultThatEndsDuringABatchDeletesNoRow() throws IOException {
    pins.want(1, 1, "stays");
    pins.want(2, 1, "old");
    Flaky sink = flaky();
    Feed feed = feed(pins.source, sink);
    carry(feed);
    pins.want(2, 1, "new");
    sink.sizes.clear();
    sink.poison = _ -> sink.sizes.size() == 1;
    assertEquals(0, carry(feed).refused());
    assertEqual();
  }

  @Test
  void changesOnTheirWayAreNoDifferences() throws Exception {
    pins.change(300, 100);
    Feed feed = feed(pins.source, flaky());
    feed.start(() -> false);
    for (int round = 0; round < 5; round++) {
      awaitCurrent(feed);
      pins.change(50, 100);
      feed.check();
      awaitCurrent(feed);
      assertEquals(0, feed.status().differences());
    }
  }

  @Test
  void aCallThatHangsIsAnAlertAndQuietIsNone() throws Exception {
    Flaky sink = flaky();
    Feed feed = feed(pins.source, sink);
    feed.start(() -> false);
    pins.now = pins.now.plus(Duration.ofHours(1));
    await(feed, _ -> alerts(feed).isEmpty());
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    sink.breaks = answer::join;
    try {
      pins.want(1, 1, "waits");
      await(feed, _ -> answer.getNumberOfDependents() > 0);
      pins.now = pins.now.plus(Duration.ofMinutes(6));
      assertEquals(Set.of("stalled"), alerts(feed));
    } finally {
      answer.complete(false);
    }
    await(feed, _ -> alerts(feed).isEmpty());
  }

  @Test
  void ofTwoServersOneCarriesAndTheOtherTakesOver() throws Exception {
    pins.change(50, 50);
    Feed first = feed(pins.source, flaky());
    first.start(() -> true);
    awaitCurrent(first);
    Flaky sink = flaky();
    Feed second = feed(pins.source, sink);
    second.start(() -> true);
    awaitCurrent(second);
    second.pause();
    await(first, status -> status.state() == FeedStatus.State.PAUSED);
    pins.change(50, 50);
    first.close();
    assertEquals(List.of(), sink.sizes);
    second.resume(false);
    awaitCurrent(second);
    second.close();
    assertEquals(0, second.status().failures());
    assertEqual();
  }
}
