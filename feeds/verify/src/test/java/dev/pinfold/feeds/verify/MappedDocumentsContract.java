package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.RowJson;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.Source;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.databases.DocumentField;
import dev.pinfold.feeds.sources.CollectionRows;
import dev.pinfold.systems.SystemProcess;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// The sink contract for feeds that map the fields of documents. The sink is read with its own
/// query language, and compared with a ledger of the written messages.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MappedDocumentsContract extends WithPins {
  static final DocumentField SENT =
      new DocumentField("sent", DocumentField.Type.TIMESTAMP, "times.sent");

  /// `from`, `to` and `order` are keywords in SQL or Cypher.
  static final List<DocumentField> FIELDS =
      List.of(
          new DocumentField("from", DocumentField.Type.TEXT, "from"),
          new DocumentField("to", DocumentField.Type.TEXT, "to"),
          new DocumentField("order", DocumentField.Type.INTEGER, "order"),
          new DocumentField("score", DocumentField.Type.FLOAT, "score"),
          new DocumentField("isRead", DocumentField.Type.BOOLEAN, "isRead"),
          SENT);

  static final Instant OCTOBER = Instant.parse("2025-10-01T00:00:00Z");

  private static final List<String> WORDS =
      Stream.concat(
              Pins.WORDS.stream(),
              Stream.of("'); DROP TABLE documents; --", "`}) DETACH DELETE n //", "@?", "$rows"))
          .toList();

  /// The expected line of each message by ID, in the form of [#lines].
  private final Map<String, String> ledger = new HashMap<>();

  private Random random;
  SystemProcess system;

  abstract SystemProcess start() throws IOException;

  abstract Sink sink();

  /// Returns `id|from|to|order|score|isRead|sent` for each message, with `sent` in Unix
  /// milliseconds.
  abstract List<String> lines() throws Exception;

  /// Deletes all rows and the feed's position.
  abstract void empty() throws Exception;

  /// Changes `order` of the message `a`, deletes `b`, and renames `c` to `stranger`.
  abstract void tamper() throws Exception;

  @BeforeAll
  void startSystem() throws IOException {
    system = start();
  }

  @AfterAll
  void stopSystem() throws IOException {
    system.close();
  }

  @BeforeEach
  void reset() throws Exception {
    ledger.clear();
    random = new Random(1);
    heartbeat = Duration.ofHours(1);
    empty();
  }

  Source messages() {
    return new CollectionRows(pins.database(), "messages");
  }

  Feed feed() {
    return feed(messages(), sink(), Clock.systemUTC());
  }

  void put(String id, String from, String to, Instant sent) {
    long order = random.nextLong();
    double score = random.nextInt(1_000) + 0.1;
    boolean isRead = random.nextBoolean();
    Map<String, Object> times = Map.of("sent", Map.of("$date", sent.toString()));
    putRaw(
        id,
        Map.of(
            "from", from, "to", to, "order", order, "score", score, "isRead", isRead, "times",
            times));
    ledger.put(
        id,
        "%s|%s|%s|%s|%s|%s|%s".formatted(id, from, to, order, score, isRead, sent.toEpochMilli()));
  }

  /// Writes a document that the ledger does not expect in the sink.
  void putRaw(String id, Map<String, Object> document) {
    pins.database().collection("messages").put(id, RowJson.write(document));
    ledger.remove(id);
  }

  void delete(String id) {
    pins.database().collection("messages").delete(id);
    ledger.remove(id);
  }

  private String word() {
    return WORDS.get(random.nextInt(WORDS.size()));
  }

  /// Inserts, deletes and replaces messages. A replacement has other endpoints and another month.
  void change(int count) {
    for (int i = 0; i < count; i++) {
      String id = word() + random.nextInt(10);
      if (random.nextInt(4) == 0) {
        delete(id);
      } else {
        put(id, word(), word(), OCTOBER.plus(Duration.ofHours(random.nextInt(3_000))));
      }
    }
  }

  void assertEqual() throws Exception {
    assertSameLines(List.copyOf(ledger.values()), lines());
  }

  @Test
  void follow_insertsReplacementsAndDeletions_matchesTheLedger() throws Exception {
    change(300);
    carry(feed());
    assertEqual();
    for (int round = 0; round < 3; round++) {
      change(40);
      assertTrue(carry(feed()).carried() <= 40);
      assertEqual();
    }
    assertEquals(0, check(feed()));
  }

  @Test
  void follow_connectionLostAfterAWrite_replaysItWithoutDuplicates() throws Exception {
    change(50);
    carry(feed());
    change(50);
    Flaky flaky = new Flaky(sink());
    flaky.breaks = () -> !flaky.sizes.isEmpty();
    assertNotNull(feed(messages(), flaky, Clock.systemUTC()).catchUp().failure());
    assertEqual();
    assertTrue(carry(feed()).carried() > 0);
    assertEqual();
  }

  @Test
  void write_olderFencingToken_changesNothing() throws Exception {
    put("a", "old", "old", OCTOBER);
    List<Row> old = messages().page(null, 1).items();
    put("a", "new", "new", OCTOBER.minusMillis(1));
    carry(feed());
    try (Sink sink = sink();
        Copy copy = sink.open()) {
      IOException e =
          assertThrows(IOException.class, () -> copy.write(new Batch(old, Map.of(), 1)));
      assertTrue(Objects.requireNonNull(e.getMessage()).contains("newer fencing token"));
    }
    assertEqual();
  }

  @Test
  void check_rowsChangedByOthers_repairsThem() throws Exception {
    Stream.of("a", "b", "c", "d").forEach(id -> put(id, "x", "y", OCTOBER));
    Feed feed = feed();
    carry(feed);
    tamper();
    assertEquals(4, check(feed));
    assertEqual();
    assertEquals(0, check(feed));
  }

  @Test
  void follow_fieldOfAnotherType_deadLettersOnlyThatRow() throws Exception {
    Stream.of("a", "b", "c").forEach(id -> put(id, "x", "y", OCTOBER));
    Feed feed = feed();
    carry(feed);
    putRaw("a", Map.of("order", "first"));
    put("b", "y", "z", OCTOBER);
    assertEquals(1, carry(feed).refused());
    assertEquals(List.of("a: the field order must be a 64-bit integer"), refusals(feed));
    assertEqual();
    assertEquals(0, check(feed));
    put("a", "x", "y", OCTOBER);
    assertEquals(0, carry(feed).refused());
    assertEqual();
  }

  static List<String> refusals(Feed feed) {
    return feed.refused().map(row -> row.key() + ": " + row.reason()).sorted().toList();
  }

  @Test
  void follow_sinkEmptied_copiesAllRowsAgain() throws Exception {
    change(50);
    carry(feed());
    empty();
    carry(feed());
    assertEqual();
  }

  @Test
  void rebuild_afterChanges_matchesTheLedgerOrIsRejected() throws Exception {
    change(100);
    Feed feed = feed();
    carry(feed);
    change(100);
    if (sink() instanceof Sink.Rebuildable) {
      feed.rebuild();
    } else {
      assertEquals(
          "feed_not_rebuildable",
          assertThrows(ProblemException.class, feed::rebuild).problem().code());
    }
    carry(feed);
    assertEqual();
    assertEquals(0, check(feed));
  }
}
