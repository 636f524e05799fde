package dev.pinfold.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.storage.JournalEntry;
import dev.pinfold.documents.transaction.Consensus;
import dev.pinfold.documents.transaction.Engine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Injects an [Error] into a group commit, through the consensus of a replica.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CommitErrorTest {

  private static final byte[] EMPTY = "{}".getBytes(UTF_8);

  @TempDir Path directory;

  private volatile Runnable beforeGroup = () -> {};
  private volatile Runnable beforeWrite = () -> {};

  @BeforeEach
  void createDatabase() {
    try (Database database = Database.open(directory)) {
      database.collection("c").put("first", EMPTY);
    }
  }

  private Database lead(Replica replica) {
    return replica.lead(
        new Consensus() {
          @Override
          public CompletableFuture<?> propose(byte[] entry) {
            beforeWrite.run();
            replica.apply(JournalEntry.of(entry));
            return CompletableFuture.completedFuture(true);
          }

          @Override
          public int underWayMax() {
            beforeGroup.run();
            return 1;
          }

          @Override
          public int format() {
            return Engine.FORMAT;
          }
        });
  }

  private static void fail() {
    throw new OutOfMemoryError("injected");
  }

  /// Starts a write, and returns when it waits for the group commit leader.
  private static FutureTask<?> queueWrite(Collection documents, String id) {
    FutureTask<?> write = new FutureTask<>(() -> documents.put(id, EMPTY), true);
    Thread thread = Thread.ofPlatform().daemon().start(write);
    while (!write.isDone()
        && !String.valueOf(LockSupport.getBlocker(thread)).contains("Committer")) {
      Thread.onSpinWait();
    }
    return write;
  }

  @Test
  void errorDuringTheWriteFailsTheGroupTheQueueAndTheDatabase() {
    try (Replica replica = new Replica(directory, DatabaseOptions.DEFAULT, 0);
        Database database = lead(replica)) {
      Collection documents = database.collection("c");
      List<FutureTask<?>> writes = new ArrayList<>();
      beforeGroup =
          () -> {
            beforeGroup = () -> {};
            writes.add(queueWrite(documents, "grouped"));
          };
      beforeWrite =
          () -> {
            writes.add(queueWrite(documents, "queued"));
            fail();
          };
      assertThrows(OutOfMemoryError.class, () -> documents.put("leader", EMPTY));
      assertInstanceOf(
          OutOfMemoryError.class,
          assertThrows(ExecutionException.class, writes.get(0)::get).getCause());
      Throwable later = assertThrows(ExecutionException.class, writes.get(1)::get).getCause();
      assertEquals(
          "engine_failed", assertInstanceOf(ProblemException.class, later).problem().code());
      assertNotNull(database.failure());
    }
    try (Replica replica = new Replica(directory, DatabaseOptions.DEFAULT, 0)) {
      assertEquals(1, replica.reader().collection("c").count());
    }
  }

  @Test
  void errorBeforeTheGroupIsFormedFailsOnlyTheLeader() throws Exception {
    try (Replica replica = new Replica(directory, DatabaseOptions.DEFAULT, 0);
        Database database = lead(replica)) {
      Collection documents = database.collection("c");
      List<FutureTask<?>> writes = new ArrayList<>();
      beforeGroup =
          () -> {
            beforeGroup = () -> {};
            writes.add(queueWrite(documents, "queued"));
            fail();
          };
      assertThrows(OutOfMemoryError.class, () -> documents.put("leader", EMPTY));
      writes.getFirst().get();
      assertNotNull(documents.get("queued"));
      assertNull(documents.get("leader"));
      assertNull(database.failure());
    }
  }
}
