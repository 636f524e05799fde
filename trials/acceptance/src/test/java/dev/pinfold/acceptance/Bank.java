package dev.pinfold.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bson.Document;

/// Clients that transfer money between accounts, and their own record of it. Each transfer is one
/// transaction that also counts the client's transfers, inserts a receipt and deletes an old one.
/// The counts in a database therefore determine everything else in it.
final class Bank implements AutoCloseable {
  private static final int ACCOUNTS = 40;
  private static final int CLIENTS = 3;
  private static final int RECEIPTS = 12;
  private static final int OPENING = 1_000;

  /// A time to restore, and the transfers of each client that the restore must and may contain.
  record Moment(Instant time, List<Integer> least, List<Integer> most) {}

  /// Something to wait for.
  interface Barrier {
    void await() throws Exception;
  }

  private final MongoClient driver;
  private final AtomicIntegerArray begun = new AtomicIntegerArray(CLIENTS);
  private final AtomicIntegerArray acknowledged = new AtomicIntegerArray(CLIENTS);
  private final List<FutureTask<Void>> clients = new ArrayList<>();
  private volatile boolean ended;

  /// Creates the accounts, with an index, a validator and a view, and starts the clients.
  Bank(MongoClient driver) {
    this.driver = driver;
    MongoDatabase bank = driver.getDatabase("bank");
    // The dropped collection makes the collection numbers differ in a copy.
    bank.getCollection("dropped").insertOne(new Document());
    bank.getCollection("dropped").drop();
    for (String command :
        List.of(
            "{create: 'accounts', validator: {number: {$gte: 0}}}",
            "{create: 'receipts'}",
            "{createIndexes: 'accounts', indexes: [{key: {number: 1}, name: 'n', unique: true}]}",
            "{create: 'total', viewOn: 'accounts', pipeline: [{$group: {_id: 0, sum: {$sum: '$sum'}}}]}")) {
      bank.runCommand(Document.parse(command));
    }
    of("accounts")
        .insertMany(
            IntStream.range(0, ACCOUNTS)
                .mapToObj(i -> new Document("_id", i).append("number", i).append("sum", OPENING))
                .toList());
    for (int i = 0; i < CLIENTS; i++) {
      int client = i;
      of("clients").insertOne(new Document("_id", i).append("client", i).append("transfers", 0));
      clients.add(new FutureTask<>(() -> run(client), null));
    }
    clients.forEach(task -> Thread.ofPlatform().daemon().start(task));
  }

  private MongoCollection<Document> of(String collection) {
    return driver.getDatabase("bank").getCollection(collection);
  }

  private record Transfer(int from, int to, int amount) {
    static Transfer of(int client, int number) {
      RandomGenerator random = new SplittableRandom(client * 1_000_000L + number);
      return new Transfer(
          random.nextInt(ACCOUNTS), random.nextInt(ACCOUNTS), random.nextInt(1, 99));
    }
  }

  private void run(int client) {
    while (!ended) {
      int number = begun.incrementAndGet(client);
      for (long start = System.nanoTime(); acknowledged.get(client) < number; ) {
        try (ClientSession session = driver.startSession()) {
          session.withTransaction(() -> transfer(session, client, number));
          acknowledged.set(client, number);
        } catch (MongoException e) {
          // The outcome is unknown after a kill. A repeated transfer has no effect.
          if (System.nanoTime() - start > Await.LIMIT.toNanos()) {
            throw e;
          }
        }
      }
      LockSupport.parkNanos(20_000_000);
    }
  }

  private boolean transfer(ClientSession session, int client, int number) {
    Document before = new Document("_id", client).append("transfers", number - 1);
    if (of("clients").updateOne(session, before, add("transfers", 1)).getMatchedCount() == 0) {
      return false;
    }
    Transfer transfer = Transfer.of(client, number);
    of("accounts")
        .updateOne(session, new Document("_id", transfer.from), add("sum", -transfer.amount));
    of("accounts")
        .updateOne(session, new Document("_id", transfer.to), add("sum", transfer.amount));
    String receipt = client + "/" + number;
    of("receipts").insertOne(session, new Document("_id", receipt).append("of", receipt));
    of("receipts").deleteOne(session, new Document("_id", client + "/" + (number - RECEIPTS)));
    return true;
  }

  private static Document add(String field, int amount) {
    return new Document("$inc", new Document(field, amount));
  }

  private static List<Integer> copy(AtomicIntegerArray counts) {
    return IntStream.range(0, CLIENTS).mapToObj(counts::get).toList();
  }

  /// Waits until a transfer that begins after this call is acknowledged.
  void awaitProgress() throws Exception {
    List<Integer> before = copy(begun);
    Await.until(
        "a new transfer is acknowledged",
        () -> IntStream.range(0, CLIENTS).anyMatch(i -> acknowledged.get(i) > before.get(i)));
  }

  /// Waits for more transfers of every client and then for the backup, and returns the time.
  Moment moment(Barrier archived) throws Exception {
    List<Integer> before = copy(acknowledged);
    Await.until(
        "every client has transferred more",
        () ->
            ended
                || IntStream.range(0, CLIENTS)
                    .allMatch(i -> acknowledged.get(i) > before.get(i) + 5));
    List<Integer> least = copy(acknowledged);
    archived.await();
    Instant time = Instant.now();
    // Restore points have a precision of one millisecond.
    Await.until("the millisecond has passed", () -> Instant.now().isAfter(time.plusMillis(1)));
    return new Moment(time, least, copy(begun));
  }

  /// Checks a restored database that no server has open. Returns the number of transfers in it.
  static int assertRestored(Moment moment, Path directory) {
    try (Database database = Database.open(directory);
        ReadView view = database.readView()) {
      return assertState(
          moment,
          name -> {
            List<Document> documents = new ArrayList<>();
            try (DocumentCursor all = view.scan("bank." + name, null)) {
              while (all.next()) {
                documents.add(Document.parse(new String(all.json(), UTF_8)));
              }
            }
            return documents;
          });
    }
  }

  /// Checks the documents, the index, the validator and the view of a restored server.
  static void assertRestored(Moment moment, MongoClient restored) {
    MongoDatabase bank = restored.getDatabase("bank");
    assertState(moment, name -> bank.getCollection(name).find().into(new ArrayList<>()));
    assertEquals(ACCOUNTS * OPENING, bank.getCollection("total").find().first().getInteger("sum"));
    Map.of(7, 11_000, -1, 121)
        .forEach(
            (number, code) ->
                assertEquals(
                    code,
                    assertThrows(
                            MongoException.class,
                            () ->
                                bank.getCollection("accounts")
                                    .insertOne(new Document("number", number)))
                        .getCode()));
  }

  private static int assertState(Moment moment, Function<String, List<Document>> read) {
    Map<Integer, Integer> balances = new TreeMap<>();
    IntStream.range(0, ACCOUNTS).forEach(account -> balances.put(account, OPENING));
    List<String> receipts = new ArrayList<>();
    List<Document> counts = read.apply("clients");
    assertEquals(CLIENTS, counts.size());
    int all = 0;
    for (Document each : counts) {
      int client = each.getInteger("client");
      int transfers = each.getInteger("transfers");
      assertTrue(
          transfers >= moment.least.get(client) && transfers <= moment.most.get(client),
          each + " is not within " + moment);
      for (int number = 1; number <= transfers; number++) {
        Transfer transfer = Transfer.of(client, number);
        balances.merge(transfer.from, -transfer.amount, Integer::sum);
        balances.merge(transfer.to, transfer.amount, Integer::sum);
        if (number > transfers - RECEIPTS) {
          receipts.add(client + "/" + number);
        }
      }
      all += transfers;
    }
    assertEquals(
        balances,
        read.apply("accounts").stream()
            .collect(
                Collectors.toMap(one -> one.getInteger("number"), one -> one.getInteger("sum"))));
    assertEquals(
        receipts.stream().sorted().toList(),
        read.apply("receipts").stream().map(one -> one.getString("of")).sorted().toList());
    return all;
  }

  /// Stops the clients after their current transfers.
  void stop() throws InterruptedException, ExecutionException {
    ended = true;
    for (FutureTask<Void> client : clients) {
      client.get();
    }
  }

  @Override
  public void close() {
    ended = true;
    clients.forEach(client -> client.cancel(true));
  }
}
