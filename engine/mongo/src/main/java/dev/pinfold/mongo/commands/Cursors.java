package dev.pinfold.mongo.commands;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.store.ChangeStream;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// The open cursors. Only the user who opened a cursor can fetch its batches.
///
/// Safe for use by many threads.
final class Cursors {
  static final long FIRST_BATCH = 101;

  private static final Duration IDLE_MAX = Duration.ofMinutes(10);
  private static final Duration LOOK_AGAIN = Duration.ofMillis(10);
  private static final long WAIT_MILLIS = 1_000;
  private static final int CURSORS_MAX = 10_000;
  private static final int OF_ONE_MAX = 2_000;
  private static final int BATCH_BYTES = 1 << 20;

  /// The estimated heap size of a cursor without its command and documents.
  private static final int CURSOR_BYTES = 8 << 10;

  /// A cursor keeps its command and the compiled form of it.
  private static final int COMPILED_FACTOR = 2;

  /// The source of a cursor's documents.
  ///
  /// @param next returns the next document, or null if none is available
  /// @param changes the change stream, or null for other cursors
  record Results(
      String namespace, Supplier<@Nullable BsonDocument> next, @Nullable ChangeStream changes) {
    static Results of(Object namespace, Stream<BsonDocument> documents) {
      Iterator<BsonDocument> each = documents.iterator();
      return new Results(namespace.toString(), () -> each.hasNext() ? each.next() : null, null);
    }
  }

  private final Map<Long, Cursor> cursors = new ConcurrentHashMap<>();
  private final AtomicLong ids =
      new AtomicLong(ThreadLocalRandom.current().nextLong(1L << 56, 1L << 62));

  int count() {
    return cursors.size();
  }

  /// Opens a cursor for a command that gives its batch size in the field `cursor`.
  BsonDocument open(Request request, Results results) {
    return open(
        request,
        results,
        new Fields("cursor", request.command.document("cursor")).count("batchSize", FIRST_BATCH),
        false);
  }

  /// @param single whether to close the cursor after the first batch
  BsonDocument open(Request request, Results results, long size, boolean single) {
    Cursor cursor = new Cursor(request, results);
    BsonArray batch = cursor.batch(size, single, 0, request.exchange.memory());
    if (single || cursor.ended) {
      return cursor.answer("firstBatch", batch, 0);
    }
    boolean hasRoom = count() < OF_ONE_MAX || hasRoom(request);
    Code.EXCEEDED_MEMORY_LIMIT.unless(hasRoom, "too many cursors are open: close some");
    request.memory.reserve(
        CURSOR_BYTES + COMPILED_FACTOR * MemoryBudget.sizeOf(request.command.all()));
    request.limits.pause();
    request.memory.park(
        () ->
            cursors.values().stream()
                .filter(each -> each.sharesLimitsWith(request))
                .mapToLong(each -> each.request.limits.idleBytes())
                .sum());
    long id = ids.incrementAndGet();
    request.lives = true;
    cursors.put(id, cursor);
    return cursor.answer("firstBatch", batch, id);
  }

  /// Returns whether a user may open another cursor. It may use at most half of what other users
  /// leave free, so that a few users cannot take all cursors.
  private boolean hasRoom(Request request) {
    long own = cursors.values().stream().filter(each -> each.sharesLimitsWith(request)).count();
    return own < Math.min(OF_ONE_MAX, CURSORS_MAX - count());
  }

  BsonDocument more(Request request) {
    long id = Numbers.whole(request.subject());
    Cursor cursor = cursors.get(id);
    if (cursor == null || !cursor.isOf(request) || !cursor.lock.tryLock()) {
      throw Code.CURSOR_NOT_FOUND.of("cursor id " + id + " not found");
    }
    boolean goesOn = false;
    try {
      Code.UNAUTHORIZED.unless(
          cursor.request.account.equals(request.account),
          "the user's permissions have changed since the cursor was opened");
      cursor.request.limits.moveTo(request.exchange);
      cursor.request.startClock(true);
      long size = request.command.count("batchSize", 0);
      BsonArray batch =
          cursor.request.limits.run(
              () ->
                  cursor.batch(
                      size == 0 ? Long.MAX_VALUE : size,
                      false,
                      request.command.count("maxTimeMS", WAIT_MILLIS),
                      request.exchange.memory()));
      cursor.request.limits.pause();
      goesOn = !cursor.ended;
      return cursor.answer("nextBatch", batch, goesOn ? id : 0);
    } finally {
      if (!goesOn) {
        end(id, cursor);
      }
      cursor.lock.unlock();
    }
  }

  BsonDocument kill(Request request) {
    Map<Boolean, List<BsonValue>> found =
        request.command.array("cursors").stream()
            .collect(
                Collectors.partitioningBy(
                    id -> {
                      Cursor cursor = cursors.get(Numbers.whole(id));
                      boolean isHers = cursor != null && cursor.isOf(request);
                      if (cursor != null && isHers) {
                        end(Numbers.whole(id), cursor);
                      }
                      return isHers;
                    }));
    return Values.document(
        "cursorsKilled",
        found.get(true),
        "cursorsNotFound",
        found.get(false),
        "cursorsAlive",
        List.of(),
        "cursorsUnknown",
        List.of());
  }

  /// Closes a cursor. One that is being read is closed by its reader or when it expires.
  private void end(long id, Cursor cursor) {
    cursor.request.limits.cancel();
    if (cursor.lock.tryLock()) {
      try {
        cursors.remove(id);
        cursor.request.close();
      } finally {
        cursor.lock.unlock();
      }
    }
  }

  void sweep(Instant now) {
    cursors.forEach(
        (id, cursor) -> {
          if (cursor
                  .used
                  .plus(
                      cursor.request.command.flag("noCursorTimeout") ? Sessions.IDLE_MAX : IDLE_MAX)
                  .isBefore(now)
              && !cursor.lock.isLocked()) {
            end(id, cursor);
          }
        });
  }

  private static final class Cursor {
    private final ReentrantLock lock = new ReentrantLock();
    private final Request request;
    private final Results results;
    private final String client;
    private volatile Instant used = Instant.MIN;
    private @Nullable BsonDocument ahead;
    private long aheadBytes;
    private boolean ended;

    Cursor(Request request, Results results) {
      this.request = request;
      this.results = results;
      this.client = request.account.client();
    }

    boolean sharesLimitsWith(Request other) {
      return client.equals(other.account.client());
    }

    boolean isOf(Request other) {
      return request.account.name().equals(other.account.name());
    }

    /// Returns the next batch. It ends early if memory is short, unless it is the only one.
    ///
    /// @param exchange is charged for the documents
    BsonArray batch(long size, boolean single, long waitMillis, MemoryBudget exchange) {
      int bytesMax = single ? Values.DOCUMENT_BYTES_MAX : BATCH_BYTES;
      long start = System.nanoTime();
      ChangeStream changes = results.changes();
      BsonArray batch = new BsonArray();
      long bytes = 0;
      while (batch.size() < size
          && bytes < bytesMax
          && (single || batch.isEmpty() || !exchange.isShort())) {
        Operation.check();
        BsonDocument next = ahead == null ? results.next().get() : ahead;
        ahead = null;
        request.memory.release(aheadBytes);
        aheadBytes = 0;
        if (next != null) {
          batch.add(exchange.hold(next));
          bytes += Values.size(next);
        } else if (changes != null
            && !changes.hasEnded()
            && batch.isEmpty()
            && (System.nanoTime() - start) / 1_000_000 < waitMillis) {
          request.startClock(true);
          LockSupport.parkNanos(LOOK_AGAIN.toNanos());
        } else {
          break;
        }
      }
      // Reading ahead saves the last getMore, but would double the memory for large documents.
      boolean readsAhead = changes == null && !single && bytes < 2L * BATCH_BYTES;
      if (readsAhead && aheadBytes == 0) {
        ahead = ahead == null ? results.next().get() : ahead;
        aheadBytes = ahead == null ? 0 : MemoryBudget.sizeOf(ahead);
        request.memory.reserve(aheadBytes);
      }
      ended = changes == null ? readsAhead && ahead == null : changes.hasEnded();
      used = request.server.clock.instant();
      return batch;
    }

    BsonDocument answer(String name, BsonArray batch, long id) {
      return Values.document(
          "cursor",
          Values.document(
              name,
              batch,
              "id",
              id,
              "ns",
              results.namespace(),
              "postBatchResumeToken",
              results.changes() == null ? null : results.changes().token()));
    }
  }
}
