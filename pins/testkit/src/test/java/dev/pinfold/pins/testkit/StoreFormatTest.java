package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.access.Actor;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.Replica;
import dev.pinfold.documents.storage.Envelope;
import dev.pinfold.documents.storage.JournalEntry;
import dev.pinfold.documents.storage.JournalReader;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.EventDetails;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.usage.UsageChange;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the cost of format 5, and the conversion to it.
class StoreFormatTest {
  private static final String FIRST = "12D3KooWGHTKzeT4KaLGLrbKKyT8zKrBPXAUBRzCAN6ZMDMo4M6M";
  private static final String SECOND = "12D3KooWBq2ZpLzXGBbRjVNVRzY6NTW3DPNDtiiaF8Yf7R8FwE3W";
  private static final Actor CLIENT = Actor.named("token:3fa1c09b77d2");
  private static final int PINS = 12;
  private static final int OWNERS = 3;

  /// The headers of a record and its batch in the write-ahead log.
  private static final int LOG_HEADER_BYTES = 19;

  @TempDir Path directory;
  private final SettableClock clock = new SettableClock(ContractSection.START);

  private Database database(String name) {
    return Database.open(
        directory.resolve(name), DatabaseOptions.DEFAULT.with(Durability.BUFFERED), 64 << 20);
  }

  private DocumentPinStore open(Database database) {
    return new DocumentPinStore(database, new PinRules(ContractSection.RETRIES), clock);
  }

  /// Runs some of the six commands of a pin's life.
  private void live(PinStore store, int number, int from, int to) {
    Cid cid = Samples.v1(number);
    int owner = 1 + number % OWNERS;
    PinSpec spec =
        new PinSpec.Builder()
            .replication(2, 2)
            .name("dataset-5555/part-2199023255555.car")
            .metadata(Map.of("kind", "manifest", "network", "net-55"))
            .build();
    Allocator peers = Samples.on(FIRST, SECOND);
    for (int step = from; step < to; step++) {
      clock.advance(Duration.ofMillis(100));
      String peer = step % 3 == 1 ? FIRST : SECOND;
      Command command =
          switch (step) {
            case 0 ->
                new Command.Want(
                    cid,
                    RequestId.of(clock.millis(), owner, number),
                    true,
                    spec,
                    clock.instant().plusNanos(123_456),
                    peers,
                    null);
            case 3 -> new Command.Release(cid, owner, null, peers, null, null);
            default ->
                new Command.Acknowledge(
                    cid,
                    peer,
                    store.pin(cid).placements().get(peer).epoch(),
                    step < 3 ? Command.Observation.PINNED : Command.Observation.UNPINNED,
                    "",
                    step < 3 ? 4_096 : 0);
          };
      CLIENT.run(() -> store.apply(command).orThrow());
    }
  }

  private static List<JournalEntry> journal(Database database, Envelope after) {
    database.sync();
    try (JournalReader reader = database.journal(after)) {
      return Stream.generate(reader::next).takeWhile(Objects::nonNull).toList();
    }
  }

  @Test
  void pinAndUnpin_withTwoReplicas_logAtMost6000BytesAnd60Keys() {
    Database database = database("new");
    try (DocumentPinStore store = open(database)) {
      live(store, 0, 0, 6);
      live(store, OWNERS, 0, 3);
      Envelope start = database.beginJournal();
      live(store, 2 * OWNERS, 0, 6);

      List<JournalEntry> entries = journal(database, start);
      List<byte[]> keys = new ArrayList<>();
      for (Table table : Table.values()) {
        entries.forEach(entry -> entry.forEach(table, (key, _) -> keys.add(key)));
      }
      int bytes = entries.stream().mapToInt(entry -> LOG_HEADER_BYTES + entry.size()).sum();
      assertEquals(6, entries.size());
      assertTrue(bytes <= 6_000 && keys.size() <= 60, bytes + " bytes, " + keys.size() + " keys");
    }
  }

  @Test
  void forget_pinHasReturned_keepsItsHistoryUntilItsNextRemoval() {
    try (DocumentPinStore store = open(database("new"))) {
      live(store, 0, 0, 6);
      live(store, 0, 0, 3);
      assertEquals(0, store.forget(clock.instant(), 10));
      assertEquals(15, store.events(Samples.v1(0), 50).size());
      live(store, 0, 3, 6);
      assertEquals(1, store.forget(clock.instant().plusSeconds(1), 10));
      assertEquals(List.of(), store.events(Samples.v1(0), 50));
    }
  }

  @Test
  void conversion_commandsRunMeanwhile_endsWithExactCounts() throws IOException {
    createOldStore();
    Database database = database("old");
    try (DocumentPinStore store = open(database)) {
      // A restore opens the store only to read it, and then closes the database.
      assertTrue(store.isUpgraded());
      long opened = store.lastChange();
      Invariants.check(store);
      assertEquals(opened, store.lastChange(), "opening starts no background work");
      finishLives(store, database);
    }
  }

  /// A crash, a follower and a point-in-time restore all have a prefix of the journal.
  @Test
  @Tag("contracts")
  void conversion_interruptedAfterAnyEntry_readsTheSameAndResumes() throws IOException {
    List<Object> expected = createOldStore();
    Database original = database("old");
    Envelope start = original.beginJournal();
    original.checkpoint(directory.resolve("replica"));
    List<JournalEntry> entries;
    try (DocumentPinStore store = open(original)) {
      awaitConversion(store);
      entries = journal(original, start);
    }
    assertTrue(entries.size() > 5, "the conversion has several steps");

    try (Replica replica = new Replica(directory.resolve("replica"), DatabaseOptions.DEFAULT, 0)) {
      PinStore follower = open(replica.reader());
      for (JournalEntry entry : entries) {
        replica.apply(entry);
        assertEquals(expected, contents(follower));
        Invariants.check(follower);

        String name = "after-" + entry.envelope().number();
        replica.reader().checkpoint(directory.resolve(name));
        Database copy = database(name);
        try (DocumentPinStore resumed = open(copy)) {
          assertEquals(expected, contents(resumed));
          finishLives(resumed, copy);
        }
      }
    }
  }

  /// Unpacks a store with pins in every phase of their lives, and returns what a follower reads.
  private List<Object> createOldStore() throws IOException {
    OldFormat.unzip(directory.resolve("old"));
    OldFormat.unzip(directory.resolve("follower"));
    clock.advance(Duration.ofMinutes(1));
    try (Replica replica = new Replica(directory.resolve("follower"), DatabaseOptions.DEFAULT, 0)) {
      PinStore follower = open(replica.reader());
      assertEquals(4, replica.reader().format());
      assertFalse(follower.isUpgraded());
      assertEquals(PINS - PINS / 6, follower.pinCount());
      return contents(follower);
    }
  }

  private List<Object> contents(PinStore store) {
    List<Object> all = new ArrayList<>(store.page(null, PINS));
    for (int i = 0; i < PINS; i++) {
      all.add(store.events(Samples.v1(i), 50));
    }
    LocalDate day = UsageChange.dayOf(ContractSection.START);
    for (int owner = 1; owner <= OWNERS; owner++) {
      all.add(store.usage().read(owner, day, day));
    }
    all.addAll(List.of(store.peerBytes(FIRST), store.isIdle(SECOND), store.usage().isComplete()));
    return all;
  }

  private void finishLives(DocumentPinStore store, Database database) {
    for (int i = 0; i < PINS; i++) {
      // Commands run before, during and after the conversion.
      if (i == PINS / 3) {
        Invariants.check(store);
        store.startConversion();
      } else if (i == 2 * PINS / 3) {
        awaitConversion(store);
        Invariants.check(store);
      }
      live(store, i, 1 + i % 6, 6);
      List<PinEvent> events = store.events(Samples.v1(i), 50);
      assertEquals(10, events.size());
      assertEquals(CLIENT.name(), EventDetails.of(events.getLast()).actor());
    }
    store.usage().forget(UsageChange.dayOf(clock.instant()));
    List<String> counters = new ArrayList<>();
    try (ReadView view = database.readView()) {
      view.counters("", (name, _) -> counters.add(name));
      view.counterArrays("", (name, _) -> counters.add(name));
    }
    assertEquals(List.of("format-stage", "request-events"), counters);
    assertEquals(List.of(), database.check(false, _ -> {}).findings());
  }

  private static void awaitConversion(DocumentPinStore store) {
    store.startConversion();
    Poll.every(5, Duration.ofMinutes(2))
        .until(
            "the store is converted",
            () -> store.figures().get("format").equals(Map.of("version", 6L, "converting", 0L)));
  }
}
