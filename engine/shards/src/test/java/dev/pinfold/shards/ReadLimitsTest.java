package dev.pinfold.shards;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Operation;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.query.Rows;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The memory and time limits of a request apply to the work that shards do for it.
@Timeout(240)
class ReadLimitsTest {
  private static final int DOCUMENTS = 400;
  private static final byte[] DOCUMENT =
      ("{\"text\":\"" + "a".repeat(10_000) + "\"}").getBytes(UTF_8);

  private static TestNode node;
  private static Cluster cluster;
  private static Database database;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    node = new TestNode(directory, 1);
    cluster = node.connect();
    database = cluster.database();
    database.transact(
        transaction -> {
          for (int i = 0; i < DOCUMENTS; i++) {
            transaction.put("c", "d" + i, DOCUMENT);
          }
          return true;
        });
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
    node.close();
  }

  /// Counts its reservations, and is cancelled at a given check.
  private static final class Limits extends Operation {
    private final RuntimeException cancelled = new CancellationException();
    private final AtomicInteger checksLeft;
    private long reserved;

    Limits(int checks) {
      checksLeft = new AtomicInteger(checks);
    }

    @Override
    public @Nullable RuntimeException cancellation() {
      return checksLeft.decrementAndGet() < 0 ? cancelled : null;
    }

    @Override
    public boolean tryReserve(long bytes) {
      reserve(bytes);
      return true;
    }

    @Override
    public void reserve(long bytes) {
      reserved += bytes;
    }

    @Override
    public void release(long bytes) {
      reserved -= bytes;
    }
  }

  @Test
  void aSortReservesMemoryOnTheShardAndItsBatchesOnTheRouter() throws InterruptedException {
    MemoryPool pool = MemoryPool.ofProcess();
    long before = pool.reserved();
    Limits limits = new Limits(Integer.MAX_VALUE);
    limits.execute(
        () -> {
          try (ReadView view = database.readView();
              Rows rows = view.rows("c", Query.where("{}").sortedBy("{\"n\":1}"))) {
            assertTrue(rows.next());
            assertTrue(pool.reserved() - before >= DOCUMENTS * 10_000L);
            assertTrue(limits.reserved >= 100_000);
            int count = 1;
            while (rows.next()) {
              count++;
            }
            assertEquals(DOCUMENTS, count);
          }
        });
    assertEquals(0, limits.reserved);
    while (pool.reserved() > before) {
      Thread.sleep(10);
    }
  }

  @Test
  void aTransactionThatWaitsOnAShardIsCancelledAndWritesNothing() {
    CompletableFuture<Void> locked = new CompletableFuture<>();
    CompletableFuture<Void> finish = new CompletableFuture<>();
    CompletableFuture<Void> holder =
        CompletableFuture.runAsync(
            () ->
                database.transact(
                    transaction -> {
                      transaction.put("other", "locked", DOCUMENT);
                      locked.complete(null);
                      return finish.join();
                    }));
    locked.join();
    Limits limits = new Limits(20);
    try {
      assertSame(
          limits.cancelled,
          assertThrows(
              CancellationException.class,
              () -> limits.execute(() -> database.transact(ReadLimitsTest::writeBoth))));
    } finally {
      finish.complete(null);
    }
    holder.join();
    assertEquals(1, database.collection("other").count());
  }

  private static boolean writeBoth(DatabaseTransaction transaction) {
    transaction.put("other", "free", DOCUMENT);
    transaction.put("other", "locked", DOCUMENT);
    return true;
  }
}
