package dev.pinfold.acceptance;

import static com.mongodb.client.model.Filters.eq;
import static com.mongodb.client.model.Updates.inc;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.bson.Document;

/// Clients that move amounts between accounts, and record each transfer in the same transaction.
/// The balances follow from the records, so a lost, repeated or partial transaction is detected.
final class Transfers implements AutoCloseable {

  private static final int ACCOUNTS = 24;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> clients = new ArrayList<>();
  private final AtomicLong numbers = new AtomicLong();
  private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
  private final Set<Long> unknown = ConcurrentHashMap.newKeySet();
  private volatile boolean ending;

  /// Creates the accounts, and starts one client for each driver.
  Transfers(List<MongoClient> drivers) {
    accounts(drivers.getFirst())
        .insertMany(
            IntStream.range(0, ACCOUNTS)
                .mapToObj(account -> new Document("_id", account).append("balance", 0))
                .toList());
    for (MongoClient driver : drivers) {
      Random random = new Random(clients.size());
      clients.add(threads.submit(() -> work(driver, random)));
    }
  }

  private static MongoCollection<Document> accounts(MongoClient driver) {
    return driver.getDatabase("bank").getCollection("accounts");
  }

  private static MongoCollection<Document> records(MongoClient driver) {
    return driver.getDatabase("bank").getCollection("transfers");
  }

  private Void work(MongoClient driver, Random random) throws InterruptedException {
    while (!ending) {
      long number = numbers.incrementAndGet();
      Document record =
          new Document("_id", number)
              .append("from", random.nextInt(ACCOUNTS))
              .append("to", random.nextInt(ACCOUNTS))
              .append("amount", 1 + random.nextInt(100));
      try (ClientSession session = driver.startSession()) {
        session.startTransaction();
        int amount = record.getInteger("amount");
        accounts(driver).updateOne(session, eq(record.get("from")), inc("balance", -amount));
        accounts(driver).updateOne(session, eq(record.get("to")), inc("balance", amount));
        records(driver).insertOne(session, record);
        unknown.add(number);
        session.commitTransaction();
        acknowledged.add(number);
      } catch (MongoException e) {
        // The node may be down. Before the commit, that is a failure; afterwards, it is unknown.
        System.out.println("transfer " + number + " failed: " + e.getMessage());
      }
      Thread.sleep(300);
    }
    return null;
  }

  /// Waits until a transfer that starts after this call is acknowledged.
  void awaitProgress() throws Exception {
    long last = numbers.get();
    Await.until(
        "a transfer is acknowledged",
        () -> {
          check();
          return acknowledged.stream().anyMatch(number -> number > last);
        });
  }

  private void check() throws Exception {
    for (Future<?> client : clients) {
      if (client.isDone()) {
        client.get();
      }
    }
  }

  /// Stops the clients, and returns the number of acknowledged transfers.
  int finish() throws Exception {
    close();
    check();
    return acknowledged.size();
  }

  /// Checks that the balances equal the recorded transfers, and returns the numbers of those.
  static Set<Long> assertWhole(MongoClient driver) {
    Set<Long> found = new HashSet<>();
    Map<Integer, Integer> expected = new HashMap<>();
    IntStream.range(0, ACCOUNTS).forEach(account -> expected.put(account, 0));
    for (Document record : records(driver).find()) {
      assertTrue(found.add(record.getLong("_id")), () -> "listed twice: " + record);
      expected.merge(record.getInteger("from"), -record.getInteger("amount"), Integer::sum);
      expected.merge(record.getInteger("to"), record.getInteger("amount"), Integer::sum);
    }
    Map<Integer, Integer> balances = new HashMap<>();
    accounts(driver)
        .find()
        .forEach(one -> balances.put(one.getInteger("_id"), one.getInteger("balance")));
    assertEquals(expected, balances);
    return found;
  }

  /// Checks that a database has every acknowledged transfer, none that failed, and none in part.
  void assertExact(MongoClient driver) {
    Set<Long> found = assertWhole(driver);
    found.removeIf(number -> unknown.contains(number) && !acknowledged.contains(number));
    assertEquals(acknowledged, found);
  }

  @Override
  public void close() {
    ending = true;
    threads.close();
  }
}
