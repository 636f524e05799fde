package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.search.lucene.LuceneIndex;
import dev.pinfold.feeds.search.lucene.LuceneSink;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.RequestQuery.NameMatch;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.move.Serving;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LuceneIndexTest extends WithPins {
  private static final RequestQuery ANY =
      RequestQuery.of(1).withName(new NameMatch("o", NameMatch.Kind.PART, true));

  private LuceneSink sink;
  private LuceneIndex index;

  @BeforeEach
  void makeIndex() {
    sink = new LuceneSink(directory.resolve("search"), pins.source);
    index = new LuceneIndex(pins.source, 0, () -> sink);
  }

  @Test
  void answersAndCountsAsTheStoreDoesRightAfterEachChange() throws Exception {
    pins.change(800, 300);
    assertNull(index.list(ANY, 10, null));
    Feed feed = feed(pins.source, sink);
    feed.start(() -> false);
    awaitCurrent(feed);
    int found = 0;
    for (int i = 0; i < 200; i++) {
      pins.change(3, 300);
      RequestQuery query = i % 4 == 0 ? pins.query().withOwner(0) : pins.query();
      int count = pins.assertAnswers(index, query);
      assertEquals(new PinStore.Tally(Math.min(20, count), count <= 20), index.count(query, 20));
      found += count;
    }
    assertTrue(found > 400, "only " + found);
    feed.rebuild();
    awaitCurrent(feed);

    Serving serving =
        new Serving(new Backend("embedded", pins.store(), new DocumentRegistry(pins.database())));
    PinStore.RequestPage first = serving.pins().requests(ANY, 3, null);
    PinStore.RequestPage second = serving.pins().requests(ANY, 3, first.next());
    serving.use(index);
    assertNotNull(index.list(ANY, 3, null));
    assertEquals(second, serving.pins().requests(ANY, 3, first.next()));
  }

  @Test
  void aLowerThresholdAppliesToTheNextQuery() throws Exception {
    pins.change(300, 300);
    Feed feed = feed(pins.source, sink);
    feed.start(() -> false);
    awaitCurrent(feed);
    AtomicLong threshold = new AtomicLong(10_000);
    index = new LuceneIndex(pins.source, threshold::get, () -> sink);
    assertNull(index.list(ANY, 10, null));
    threshold.set(1);
    assertTrue(pins.assertAnswers(index, ANY) > 0);
  }

  @Test
  void findsRequestsThatAreTruncatedInTheirRow() throws Exception {
    pins.crowd(1, 1, 20);
    Feed feed = feed(pins.source, sink);
    feed.start(() -> false);
    awaitCurrent(feed);
    assertEquals(1, pins.assertAnswers(index, Pins.ofCrowd(20)));
    pins.crowd(1, 21, 21);
    assertEquals(1, pins.assertAnswers(index, Pins.ofCrowd(21)));
  }

  @Test
  void aSearchAfterARestartWaitsForTheIndexInsteadOfScanningTheStore() throws Exception {
    pins.change(300, 300);
    carry(feed(pins.source, sink));
    pins.change(300, 300);

    makeIndex();
    FutureTask<Integer> search = new FutureTask<>(() -> pins.assertAnswers(index, ANY));
    Thread searching = Thread.ofPlatform().start(search);
    while (searching.isAlive() && searching.getState() != Thread.State.TIMED_WAITING) {
      Thread.sleep(1);
    }
    feed(pins.source, sink).start(() -> false);
    assertTrue(search.get() > 0);
  }

  @Test
  void damagedFilesAreMadeAnew() throws Exception {
    pins.change(300, 300);
    Feed feed = feed(pins.source, sink);
    carry(feed);
    try (Stream<Path> files = Files.list(directory.resolve("search/index"))) {
      Files.writeString(
          files.filter(file -> file.toString().endsWith(".cfs")).findAny().orElseThrow(),
          "damaged");
    }
    Feed again = feed(pins.source, sink);
    again.start(() -> false);
    awaitCurrent(again);
    assertTrue(pins.assertAnswers(index, ANY) > 0);
  }

  @Test
  void lowerCaseIsThatOfEachCharacter() {
    for (int code = 0; code < 0x20000; code++) {
      assertEquals(
          "a" + Character.toString(Character.toLowerCase(code)),
          NameMatch.lowerCase("A" + Character.toString(code)));
    }
  }
}
