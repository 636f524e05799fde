package dev.pinfold.verify.nodes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.Document;
import dev.pinfold.documents.query.Projection;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.value.Path;
import dev.pinfold.systems.Scale;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/// Writers that move money between accounts, so that the sum stays, until they are closed.
final class Accounts implements AutoCloseable {
  static final int COUNT = 40;

  /// The time between a writer's transfers, which leaves processor time for the nodes.
  private static final Duration PAUSE = Duration.ofMillis(Scale.of(200, 0));

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> writers = new ArrayList<>();
  final AtomicLong done = new AtomicLong();
  private volatile boolean closed;

  Accounts(Database database, int count) {
    IntStream.range(0, COUNT)
        .forEach(
            i -> database.collection("accounts").put("a" + i, "{\"sum\":100}".getBytes(UTF_8)));
    for (int seed = 0; seed < count; seed++) {
      Random random = new Random(seed);
      writers.add(
          threads.submit(
              () -> {
                while (!closed) {
                  String from = "a" + random.nextInt(COUNT);
                  String to = "a" + random.nextInt(COUNT);
                  database.transact(
                      transaction -> {
                        add(transaction, from, -1);
                        add(transaction, to, 1);
                        transaction.add("transfers", 1);
                        return true;
                      });
                  done.incrementAndGet();
                  LockSupport.parkNanos(PAUSE.toNanos());
                }
              }));
    }
  }

  private static void add(DatabaseTransaction transaction, String id, long more) {
    long sum = Long.parseLong(new String(transaction.get("accounts", id, Path.of("sum")), UTF_8));
    transaction.set("accounts", id, Path.of("sum"), Long.toString(sum + more).getBytes(UTF_8));
  }

  static void assertWhole(Database database) {
    List<Document> all =
        database.collection("accounts").find(Query.ALL, Projection.BODY).documents();
    assertEquals(COUNT, all.size());
    assertEquals(
        100L * COUNT,
        all.stream()
            .mapToLong(account -> Long.parseLong(account.text().replaceAll("[^-\\d]", "")))
            .sum());
  }

  /// Fails if any transfer has.
  @Override
  public void close() throws ExecutionException {
    closed = true;
    threads.close();
    for (Future<?> writer : writers) {
      if (writer.state() == Future.State.FAILED) {
        throw new ExecutionException(writer.exceptionNow());
      }
    }
  }
}
