package dev.pinfold.acceptance.feeds;

import com.mongodb.ErrorCategory;
import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import dev.pinfold.acceptance.fixtures.Await;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.bson.Document;

/// Inserts, updates and deletes documents, alone and in transactions, and records each document's
/// events. Every write is conditional and is repeated until it succeeds, so it happens exactly
/// once.
final class NumberedWrites {
  private static final int THREADS = 3;
  private static final int DOCUMENTS = 12;

  private final MongoClient client;
  private final MongoCollection<Document> collection;
  private final Map<String, List<String>> events = new ConcurrentHashMap<>();
  private final AtomicInteger steps = new AtomicInteger();
  private final List<FutureTask<Boolean>> threads = new ArrayList<>();
  private volatile boolean stopped;

  /// Starts to write. The collection needs a TTL index on the field `expires`.
  NumberedWrites(MongoClient client, MongoCollection<Document> collection) {
    this.client = client;
    this.collection = collection;
    for (int thread = 0; thread < THREADS; thread++) {
      int own = thread;
      threads.add(new FutureTask<>(() -> write(own)));
      Thread.ofPlatform().daemon().start(threads.getLast());
    }
  }

  /// Returns an id of one of several kinds. The braces of the last two matter to hash tags.
  private static Object id(int number) {
    return switch (number % 4) {
      case 0 -> number;
      case 1 -> "d" + number;
      case 2 -> "{tag" + number + "}d";
      default -> new Document("k", number);
    };
  }

  private boolean write(int thread) throws Exception {
    Random random = new Random(thread);
    int[] versions = new int[DOCUMENTS];
    while (!stopped) {
      int one = random.nextInt(DOCUMENTS);
      int other = (one + 1 + random.nextInt(DOCUMENTS - 1)) % DOCUMENTS;
      Object id = id(thread * DOCUMENTS + one);
      Object otherId = id(thread * DOCUMENTS + other);
      int choice = random.nextInt(10);
      if (versions[one] == 0) {
        insert(new Document("_id", id).append("n", ++versions[one]));
      } else if (choice == 0) {
        repeat(() -> collection.deleteOne(new Document("_id", id)));
        versions[one] = 0;
        note(id, "delete");
      } else if (choice == 1) {
        // The date is set later, because a repeated insert of an expired document would succeed.
        String brief = "brief-" + thread + "-" + steps.get();
        insert(new Document("_id", brief).append("n", 1));
        Document expiry =
            new Document("$set", new Document("n", 2).append("expires", Instant.now()));
        repeat(() -> collection.updateOne(at(brief, 1), expiry));
        note(brief, "update 2");
        note(brief, "delete");
      } else if (choice < 5 && versions[other] > 0) {
        repeat(() -> updateBoth(id, versions[one], otherId, versions[other]));
        note(id, "update " + ++versions[one]);
        note(otherId, "update " + ++versions[other]);
      } else {
        repeat(() -> collection.updateOne(at(id, versions[one]), after(versions[one])));
        note(id, "update " + ++versions[one]);
      }
      steps.incrementAndGet();
      // The pause leaves processor time for the failovers.
      Thread.sleep(20);
    }
    return true;
  }

  private void insert(Document document) throws Exception {
    repeat(() -> collection.insertOne(document));
    note(document.get("_id"), "insert 1");
  }

  private void updateBoth(Object id, int version, Object otherId, int otherVersion) {
    try (ClientSession session = client.startSession()) {
      session.withTransaction(
          () -> {
            collection.updateOne(session, at(id, version), after(version));
            return collection.updateOne(session, at(otherId, otherVersion), after(otherVersion));
          });
    }
  }

  private static Document at(Object id, int version) {
    return new Document("_id", id).append("n", version);
  }

  private static Document after(int version) {
    return new Document("$set", new Document("n", version + 1));
  }

  private static void repeat(Runnable write) throws Exception {
    Await.until(
        "a write succeeds",
        () -> {
          try {
            write.run();
            return "";
          } catch (MongoException e) {
            return ErrorCategory.fromErrorCode(e.getCode()) == ErrorCategory.DUPLICATE_KEY
                ? ""
                : e.toString();
          }
        },
        String::isEmpty);
  }

  private void note(Object id, String event) {
    events.computeIfAbsent(id.toString(), _ -> new ArrayList<>()).add(event);
  }

  /// Waits for further writes.
  void awaitMore() throws Exception {
    int goal = steps.get() + 100;
    Await.until(
        "more writes are done",
        () -> steps.get() >= goal || threads.stream().anyMatch(FutureTask::isDone));
  }

  /// Stops writing, and returns the events of each document, including those of TTL deletions.
  Map<String, List<String>> stop() throws Exception {
    stopped = true;
    for (FutureTask<Boolean> thread : threads) {
      thread.get();
    }
    return new TreeMap<>(events);
  }
}
