package dev.pinfold.pins.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.rules.PinRules;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the cost, the retention and the upgrade of the embedded store's request events.
class RequestEventLogTest {
  private static final int OWNER = 1;
  private static final Allocator ON_A = Samples.on("a");
  private static final PinSpec SPEC =
      Samples.some(1, 1).toBuilder().expireAt(Instant.EPOCH).build();

  @TempDir Path directory;
  private final Clock clock = Clock.systemUTC();
  private Database database;
  private DocumentPinStore store;
  private long ids;

  @BeforeEach
  void open() {
    EngineOptions usual = EngineOptions.DEFAULT;
    EngineOptions shortFeed =
        new EngineOptions(
            usual.values(),
            usual.idBytesMax(),
            usual.schemaNodesMax(),
            10_000,
            usual.lockTimeout(),
            usual.triesMax(),
            usual.store());
    database =
        Database.open(directory, DatabaseOptions.DEFAULT.with(shortFeed).with(Durability.BUFFERED));
    store = new DocumentPinStore(database, new PinRules(ContractSection.RETRIES), clock);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void put(String collection, String id, String json) {
    database.collection(collection).put(id, json.getBytes(UTF_8));
  }

  private Command.Want want(int owner, int n) {
    RequestId id = RequestId.of(clock.millis(), owner, ++ids);
    return new Command.Want(Samples.v1(n), id, false, SPEC, clock.instant(), ON_A, null);
  }

  private RequestId pin(int n) {
    Cid cid = Samples.v1(n);
    RequestId id = store.apply(want(OWNER, n)).orThrow().request().id();
    long epoch = store.pin(cid).placements().get("a").epoch();
    store.apply(ContractSection.told(cid, "a", epoch, Command.Observation.PINNING)).orThrow();
    store.apply(ContractSection.told(cid, "a", epoch, Command.Observation.PINNED)).orThrow();
    return id;
  }

  private List<String> events(long after) {
    return store.requestEvents(after, 1_000).events().stream()
        .map(event -> event.kind() + " " + event.request())
        .toList();
  }

  @Test
  void ownerWithoutAWebhook_writesNoEvent() {
    put("webhooks", "2", "{}");
    pin(1);
    store.forget(Instant.EPOCH, 10);
    assertEquals(0, database.collection("request-events").count());
    assertEquals(List.of(), database.collection("request-events").indexes());
  }

  @Test
  void forget_deletesAnEventOnlyAfterItsCommitHasLeftTheFeed() {
    put("webhooks", "1", "{}");
    pin(1);
    assertEquals(0, store.forget(clock.instant().plusSeconds(1_000_000), 10));
    long first = store.lastChange();
    for (int n = 0; database.changes(0, 1).getFirst().sequence() <= first; n++) {
      put("filler", "one", "{\"n\":" + n + "}");
    }
    long position = store.lastChange();
    RequestId recent = pin(2);
    assertEquals(1, store.forget(Instant.EPOCH, 10));
    assertEquals(List.of("PINNED " + recent), events(position));
  }

  /// Without a webhook record, this store commits the same changes as release 1.0.0.
  @Test
  void upgrade_recordsTheUncollectedEventsOnce() {
    RequestId collected = pin(1);
    RequestId handedOver = pin(2);
    long position = store.lastChange();
    RequestId pinned = pin(3);
    store.apply(want(OWNER, 4)).orThrow();
    store.apply(new Submission(want(2, 2), null, false)).orThrow();
    store.apply(new Command.HandOver(Samples.v1(2), handedOver, 2)).orThrow();
    store
        .apply(new Command.Release(Samples.v1(1), OWNER, collected, ON_A, null, clock.instant()))
        .orThrow();
    put("webhooks", "1", "{}");
    put("webhooks", "2", "{}");
    put(
        "webhook-state",
        "cursor",
        "{\"history\":\"" + store.history() + "\",\"number\":" + position + ",\"at\":1}");

    // The second round repeats the upgrade, as a crash before its last commit would.
    for (int round = 0; round < 2; round++) {
      database.transact(transaction -> {
        transaction.add("request-events", -1);
        return true;
      });
      close();
      open();
      assertEquals(List.of("PINNED " + pinned, "EXPIRED " + collected), events(position));
    }
  }
}
