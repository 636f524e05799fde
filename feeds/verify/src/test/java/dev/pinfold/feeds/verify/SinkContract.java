package dev.pinfold.feeds.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ProblemException;
import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.HttpLink;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.RowJson;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.carrier.FeedStatus;
import dev.pinfold.feeds.sources.CollectionRows;
import dev.pinfold.model.PinSpec;
import dev.pinfold.systems.Scale;
import dev.pinfold.systems.SystemProcess;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// What every sink does with its real system. What it has is read by the system's own means.
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SinkContract extends WithPins {
  SystemProcess system;

  /// Another one for each test.
  String name = "t";

  abstract SystemProcess start() throws IOException;

  abstract Sink sink(Row.Kind kind);

  /// Returns the sink's content in the form of [#wanted].
  abstract List<String> lines() throws Exception;

  /// Returns the part of [Pins#lines] that the sink stores.
  List<String> wanted() {
    return pins.lines();
  }

  /// Deletes all rows behind the feed's back.
  abstract void empty() throws Exception;

  /// The documents by their ids.
  abstract Map<String, JsonNode> documents() throws Exception;

  /// Has the system refuse documents whose `n` is `"poison"`; false if it takes everything.
  boolean refusePoison() throws Exception {
    return true;
  }

  /// Breaks the system so that it blames every written row but still accepts deletions, and returns
  /// the repair. By default the connection to the system simulates that.
  AutoCloseable rejectAllRows(Flaky connection) throws Exception {
    connection.poison = _ -> true;
    return () -> connection.poison = _ -> false;
  }

  @BeforeAll
  void startSystem() throws IOException {
    system = start();
  }

  @AfterAll
  void endSystem() throws IOException {
    system.close();
  }

  @BeforeEach
  void nextName() {
    name += "x";
    heartbeat = Duration.ofSeconds(1);
  }

  Feed feed() {
    return feed(pins.source.withEvents(), sink(Row.Kind.PINS), Clock.systemUTC());
  }

  void assertEqual() throws Exception {
    assertSameLines(wanted(), lines());
  }

  @Test
  void copiesThenFollowsAndGoesOnWhereItWas() throws Exception {
    pins.change(4_000, 2_000);
    carry(feed());
    assertEqual();
    pins.change(300, 100);
    Feed again = feed();
    assertTrue(carry(again).carried() <= 100);
    assertEqual();
    assertEquals(0, check(again));
  }

  @Test
  void takesTheLargestPins() throws Exception {
    for (int owner = 1; owner <= 300; owner++) {
      pins.want(1, owner, "of many\0");
    }
    pins.want(
        2,
        1,
        new PinSpec.Builder().name("я".repeat(512)).metadata(Map.of("long", "я".repeat(32_000))));
    Feed feed = feed();
    assertEquals(this instanceof AlgoliaTest ? 2 : 0, carry(feed).refused());
    assertEquals(0, check(feed));
  }

  @Test
  void noOwnersStallTheFeedWithLargeRequestsOnOneCid() throws Exception {
    pins.want(1, 1, "small");
    // As JSON, these requests have 90 MB.
    pins.crowd(1, 2, 400);
    pins.want(2, 1, "another pin");
    Feed feed = feed();
    if (this instanceof AlgoliaTest) {
      assertEquals(1, carry(feed).refused());
      assertSameLines(withoutPin(1, wanted()), lines());
    } else {
      assertEquals(0, carry(feed).refused());
      assertEqual();
    }
    assertEquals(0, check(feed));
  }

  private static List<String> withoutPin(int number, List<String> lines) {
    return lines.stream().filter(line -> !line.startsWith(Pins.cid(number).toString())).toList();
  }

  @Test
  void noRowStallsTheFeedByCrashingItsWrite() throws Exception {
    Flaky sink = new Flaky(sink(Row.Kind.PINS));
    try (Copy copy = sink.open()) {
      assumeFalse(
          copy.buffers(), "it converts rows itself, and only their size can make that fail");
    }
    sink.crashes = row -> row.key().equals(Pins.cid(1).toString());
    IntStream.range(0, 20).forEach(number -> pins.want(number, 1, "first"));
    Feed feed = feed(pins.source, sink, Clock.systemUTC());
    feed.start(() -> false);
    awaitCurrent(feed);
    assertEquals(
        List.of(Pins.cid(1) + ": internal error"),
        feed.refused().map(refused -> refused.key() + ": " + refused.reason()).toList());
    assertSameLines(withoutPin(1, wanted()), lines());
    sink.crashes = _ -> false;
    await(feed, status -> status.refused() == 0);
    feed.close();
    assertEqual();
  }

  @Test
  void aFaultOfTheSinkDeletesNoRowsWhenSomeChange() throws Exception {
    survivesFault(20);
  }

  /// No unchanged row is left to test the sink with.
  @Test
  void aFaultOfTheSinkDeletesNoRowsWhenAllChange() throws Exception {
    survivesFault(30);
  }

  private void survivesFault(int changed) throws Exception {
    IntStream.range(0, 30).forEach(number -> pins.want(number, 1, "old"));
    Flaky sink = new Flaky(sink(Row.Kind.PINS));
    Feed before = feed(pins.source, sink, Clock.systemUTC());
    carry(before);
    List<String> old = wanted();
    Feed feed = feed(pins.source, sink, Clock.systemUTC());
    try (AutoCloseable _ = rejectAllRows(sink)) {
      IntStream.range(0, changed).forEach(number -> pins.want(number, 1, "new"));
      FeedStatus status = before.catchUp();
      assertTrue(status.failure() != null || status.refused() == changed, status.toString());
      assertSameLines(old, lines());
    }
    feed.start(() -> false);
    awaitCurrent(feed);
    await(feed, status -> status.refused() == 0);
    feed.close();
    assertEqual();
  }

  @Test
  void aCheckMendsWhatOthersHaveWritten() throws Exception {
    IntStream.range(0, 40).forEach(number -> pins.want(number, 1, "right"));
    heartbeat = Duration.ofHours(1);
    carry(feed());
    PinRow row = (PinRow) pins.source.read(List.of(Pins.cid(0).toString())).getFirst();
    List<Row> wrong =
        List.of(
            new PinRow(row.key(), row.pin().withSize(7), row.requests(), List.of(), row.owners()),
            new PinRow("no CID", row.pin(), List.of(), List.of(), row.owners()));
    write(wrong, Map.of(Pins.cid(1).toString(), pins.now), 1);
    Feed feed = feed();
    // The search index stores neither sizes nor pins without requests.
    assertEquals(this instanceof LuceneTest ? 1 : 3, check(feed));
    assertEqual();
    assertEquals(0, check(feed));
  }

  /// Writes as another would, with a stamp so much above the feed's.
  private void write(List<Row> rows, Map<String, Instant> removed, long ahead) throws IOException {
    try (Sink sink = sink(Row.Kind.PINS);
        Copy copy = sink.open()) {
      String progress = Objects.requireNonNull(copy.progress());
      long stamp = RowJson.MAPPER.readTree(progress).path("stamp").asLong() + ahead;
      assertEquals(Map.of(), copy.write(new Batch(rows, removed, stamp)));
      copy.save(progress, stamp);
    }
  }

  @Test
  void aWriteThatComesLateChangesNothing() throws Exception {
    assumeFalse(this instanceof AlgoliaTest, "it has no versions");
    assumeFalse(this instanceof LuceneTest, "only one process writes to it");
    pins.want(1, 1, "old");
    List<Row> old = pins.source.page(null, 1).items();
    pins.want(1, 1, "new");
    carry(feed());
    try {
      write(old, Map.of(), -1_000);
    } catch (IOException e) {
      assertEquals(
          "write rejected: another server has written to the sink with a newer fencing token",
          e.getMessage());
    }
    assertEqual();
  }

  @Test
  void isRebuiltWhilePinsChange() throws Exception {
    pins.change(2_000, 1_000);
    Sink sink = sink(Row.Kind.PINS);
    Feed feed = feed(pins.source, sink, Clock.systemUTC());
    if (!(sink instanceof Sink.Rebuildable)) {
      assertEquals(
          "feed_not_rebuildable",
          assertThrows(ProblemException.class, feed::rebuild).problem().code());
      return;
    }
    feed.start(() -> false);
    for (int round = 0; round < 2; round++) {
      awaitCurrent(feed);
      feed.rebuild();
      await(
          feed,
          status -> {
            pins.change(3, 1_000);
            assertNull(status.failure());
            return status.state() == FeedStatus.State.FOLLOWING;
          });
    }
    awaitCurrent(feed);
    feed.close();
    assertEqual();
  }

  @Test
  void aCancelledRebuildLeavesOnlyTheLiveCopy() throws Exception {
    pins.change(200, 100);
    Sink sink = sink(Row.Kind.PINS);
    Feed feed = feed(pins.source, sink, Clock.systemUTC());
    assumeTrue(sink instanceof Sink.Rebuildable, "it has no second copy");
    carry(feed);
    Sink.Rebuildable twice = (Sink.Rebuildable) sink;
    try (Copy next = twice.openNext()) {
      next.save("{}", 1);
      assertEquals(Map.of(), next.write(new Batch(pins.source.page(null, 5).items(), Map.of(), 2)));
      next.save("{}", 3);
    }
    feed.rebuild();
    feed.cancelRebuild();
    assertEquals(pins.source.count(), carry(feed).carried());
    assertEqual();
    try (Copy next = twice.openNext()) {
      assertNull(next.progress());
      assertEquals(List.of(), next.keys(null, 10).items());
    }
  }

  /// Asserts that a rebuild fails because of a user's object, and that the feed resumes after the
  /// rebuild is cancelled.
  void cancelBlockedRebuild() throws Exception {
    pins.change(50, 50);
    Feed feed = feed();
    feed.start(() -> false);
    awaitCurrent(feed);
    feed.rebuild();
    await(feed, status -> status.failure() != null);
    assertEquals(FeedStatus.State.REBUILDING, feed.status().state());
    feed.cancelRebuild();
    pins.change(50, 50);
    awaitCurrent(feed);
    feed.close();
    assertEqual();
  }

  @Test
  void carriesDocumentsAndSetsAsideWhatIsRefused() throws Exception {
    assumeFalse(this instanceof Neo4jTest, "GraphContract tests its documents");
    assumeFalse(this instanceof LuceneTest, "it indexes only pin requests");
    Map<String, JsonNode> wanted = new HashMap<>();
    dev.pinfold.documents.Collection books = pins.database().collection("books");
    for (String word : Pins.WORDS) {
      byte[] json =
          RowJson.write(Map.of("n", 1, "word", word, "deep", Map.of("list", List.of(1.5, 2.25))));
      books.put(word, json);
      wanted.put(word, RowJson.MAPPER.readTree(json));
    }
    Feed feed =
        feed(
            new CollectionRows(pins.database(), "books"),
            sink(Row.Kind.DOCUMENTS),
            Clock.systemUTC());
    carry(feed);
    assertEquals(wanted, documents());
    if (refusePoison()) {
      wanted.forEach((id, json) -> books.put(id, RowJson.write(json)));
      books.put("a", RowJson.write(Map.of("n", "poison", "long", "x ".repeat(6_000))));
      books.delete("report");
      wanted.keySet().removeAll(Set.of("a", "report"));
      assertEquals(1, carry(feed).refused());
      assertEquals(List.of("a"), feed.refused().map(Feed.Refused::key).toList());
      assertEquals(wanted, documents());
    }
    assertEquals(0, check(feed));
  }

  @Test
  @Tag("feeds")
  void follow_systemKilledEmptiedFrozenAndFull_matchesTheStore() throws Exception {
    int total = Scale.of(10_000, 100_000);
    int cids = total * 15 / 100;
    Runnable changes = () -> pins.change(total / 8, cids);
    changes.run();
    Flaky flaky = new Flaky(sink(Row.Kind.PINS));
    Feed feed = feed(pins.source, flaky, Clock.systemUTC());
    feed.start(() -> false);
    changes.run();
    system.kill();
    changes.run();
    system.start();
    awaitCurrent(feed);
    pins.database().checkpoint(directory.resolve("yesterday"));

    empty();
    long emptied = System.currentTimeMillis();
    changes.run();
    await(feed, status -> status.checked() > emptied);
    for (int stutter = 0; stutter < 10; stutter++) {
      system.freeze(stutter % 2 == 0);
      pins.change(total / 80, cids);
      Thread.sleep(stutter == 0 ? 6_000 : 100);
    }
    long failures = feed.status().failures();
    system.fill(true);
    changes.run();
    await(
        feed,
        status -> {
          // A system may have preallocated space, so it gets more changes whenever it has caught
          // up.
          if (status.position() >= pins.source.last()) {
            pins.change(total / 20, cids);
          }
          return !SystemProcess.IS_ROOT || status.failures() > failures;
        });
    system.fill(false);
    // Some end when their disk is full.
    system.kill();
    system.start();
    flaky.refusesHalf = true;
    changes.run();
    awaitCurrent(feed);
    feed.close();
    assertEqual();

    pins.close();
    pins.open(directory.resolve("yesterday"));
    changes.run();
    Feed restored = feed(pins.source, sink(Row.Kind.PINS), Clock.systemUTC());
    carry(restored);
    assertEqual();
    assertEquals(0, check(restored));
  }

  static Map<String, JsonNode> byId(Stream<JsonNode> rows) {
    return rows.collect(
        Collectors.toMap(
            row -> row.path("id").asText(),
            row ->
                row.path("document").isTextual()
                    ? json(row.path("document").asText())
                    : row.path("document")));
  }

  static JsonNode json(String text) {
    return RowJson.read(text.getBytes(UTF_8), JsonNode.class);
  }

  /// The first column of what a statement gives; closes the connection.
  static List<String> column(Connection connection, String sql) throws SQLException {
    List<String> column = new ArrayList<>();
    try (connection;
        Statement statement = connection.createStatement()) {
      if (statement.execute(sql)) {
        for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
          column.add(rows.getString(1));
        }
      }
    }
    return column;
  }

  static String call(Remote remote, String method, String path, String body) throws IOException {
    try (HttpLink link = new HttpLink(remote)) {
      return new String(
          link.body(link.call(method, path, "application/json", body.getBytes(UTF_8))), UTF_8);
    }
  }
}
