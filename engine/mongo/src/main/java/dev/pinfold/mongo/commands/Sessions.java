package dev.pinfold.mongo.commands;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.mongo.store.Locks;
import dev.pinfold.mongo.store.Store;
import dev.pinfold.mongo.store.Transaction;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// The logical sessions that use transaction numbers. Each number identifies one transaction or one
/// retryable write.
///
/// Safe for use by many threads.
final class Sessions {
  static final Duration IDLE_MAX = Duration.ofMinutes(30);

  private static final Duration TRANSACTION_MAX = Duration.ofMinutes(1);

  private static final int UUID_BYTES = 16;

  /// The estimated heap size of a session without its transaction.
  private static final int SESSION_BYTES = 600;

  /// Sessions may take at most a third of a user's memory.
  private static final long OF_ONE_MAX =
      Math.min(100_000, MemoryPool.ofProcess().shareMax() / 3 / SESSION_BYTES);

  /// The sessions of a user that are not charged, so that small writes run even if memory is full.
  private static final int ALWAYS_ADMITTED = 100;

  private static final Set<String> IN_TRANSACTIONS =
      Set.of(
          "find",
          "getMore",
          "killCursors",
          "aggregate",
          "distinct",
          "insert",
          "update",
          "delete",
          "findAndModify");
  private static final Set<String> ENDINGS = Set.of("commitTransaction", "abortTransaction");

  private final Map<String, Session> sessions = new ConcurrentHashMap<>();
  private final Map<String, Integer> counts = new ConcurrentHashMap<>();

  /// Returns the key of a session: its UUID in hexadecimal, followed by the user's name.
  private static String id(Request request, BsonValue lsid) {
    byte[] id = lsid.asDocument().getBinary("id").getData();
    Code.BAD_VALUE.unless(id.length == UUID_BYTES, "a session id must be a UUID");
    return HexFormat.of().formatHex(id) + request.account.name();
  }

  BsonDocument run(Request request, Supplier<BsonDocument> work) {
    Fields command = request.command;
    if (!command.has("autocommit")) {
      Code.INVALID_OPTIONS.unless(
          !ENDINGS.contains(command.of()) && !command.has("startTransaction"),
          "this command is valid only in a transaction");
      if (!command.has("txnNumber")) {
        return work.get();
      }
    }
    Store.Receipt receipt =
        new Store.Receipt(
            id(request, command.value("lsid")),
            Numbers.count(command.value("txnNumber")),
            request.server.database.isSharded() ? ReceiptTags.of(command) : null,
            command.has("autocommit"));
    while (true) {
      Session session =
          sessions.computeIfAbsent(
              receipt.session(),
              id ->
                  new Session(
                      request.server.store.lastReceipt(id),
                      request.server.clock.instant(),
                      admit(request)));
      Locks.acquire(session.lock);
      try {
        if (!session.ended) {
          return session.run(request, receipt, work);
        }
        discard(receipt.session(), session);
      } finally {
        session.lock.unlock();
      }
    }
  }

  /// Counts a new session and charges it to its user. Returns the user's key.
  private String admit(Request request) {
    String client = request.account.client();
    counts.compute(
        client,
        (_, count) -> {
          int now = count == null ? 1 : count + 1;
          Code.TOO_MANY_LOGICAL_SESSIONS.unless(
              now <= OF_ONE_MAX
                  && (now <= ALWAYS_ADMITTED
                      || MemoryPool.ofProcess().tryReserve(client, SESSION_BYTES)),
              "this user has too many sessions: end some, or wait until they expire");
          return now;
        });
    return client;
  }

  private void forget(String client) {
    counts.computeIfPresent(
        client,
        (_, count) -> {
          if (count > ALWAYS_ADMITTED) {
            MemoryPool.ofProcess().release(client, SESSION_BYTES);
          }
          return count == 1 ? null : count - 1;
        });
  }

  /// Implements `endSessions`.
  void end(Request request) {
    for (BsonValue lsid : request.subject().asArray()) {
      String id = id(request, lsid);
      Session session = sessions.get(id);
      if (session != null) {
        end(id, session);
      }
    }
  }

  /// Implements `killSessions`. An empty list means all sessions of the caller.
  void kill(Request request) {
    if (request.subject().asArray().isEmpty()) {
      endAll(request.account.name()::equals);
    } else {
      end(request);
    }
  }

  /// Implements `killAllSessions`. An empty list means all users.
  void killAll(Request request) {
    Set<String> users =
        request.subject().asArray().stream()
            .map(user -> Fields.of("killAllSessions", user, "user db").text("user"))
            .collect(Collectors.toSet());
    endAll(user -> users.isEmpty() || users.contains(user));
  }

  /// Ends the sessions of the users with matching names.
  void endAll(Predicate<String> users) {
    sessions.forEach(
        (id, session) -> {
          if (users.test(id.substring(2 * UUID_BYTES))) {
            end(id, session);
          }
        });
  }

  /// Ends a session without waiting. If it is locked, its next command or the next sweep discards
  /// it.
  private void end(String id, Session session) {
    session.ended = true;
    ifUnlocked(session, () -> discard(id, session));
  }

  void sweep(Instant now) {
    sessions.forEach((id, session) -> ifUnlocked(session, () -> expire(id, session, now)));
  }

  private void expire(String id, Session session, Instant now) {
    if (session.ended || session.begun.plus(IDLE_MAX).isBefore(now)) {
      discard(id, session);
    } else if (session.begun.plus(TRANSACTION_MAX).isBefore(now)) {
      session.endTransaction();
    }
  }

  /// Aborts the transaction of a session and removes the session. The caller holds its lock.
  private void discard(String id, Session session) {
    session.ended = true;
    session.endTransaction();
    if (sessions.remove(id, session)) {
      forget(session.client);
    }
  }

  private static void ifUnlocked(Session session, Runnable work) {
    if (session.lock.tryLock()) {
      try {
        work.run();
      } finally {
        session.lock.unlock();
      }
    }
  }

  /// One session, guarded by its lock.
  private static final class Session {
    private final ReentrantLock lock = new ReentrantLock();
    private final String client;

    /// Whether the session accepts no more commands. It may be set without the lock.
    private volatile boolean ended;

    private long number;
    private Instant begun;
    private boolean committed;
    private @Nullable Transaction transaction;
    private @Nullable SoftReference<BsonDocument> answer;

    /// Whether the next transaction starts with a snapshot of all shards, so that a retry cannot
    /// fail in the same way again.
    private boolean wide;

    /// Whether the hash tag of the ended transaction's receipt is known, and that tag or null.
    private boolean knowsTag;

    private @Nullable String tag;

    /// @param number the transaction number of the session's last durable write
    Session(long number, Instant now, String client) {
      this.client = client;
      this.number = number;
      this.committed = true;
      this.begun = now;
    }

    BsonDocument run(Request request, Store.Receipt receipt, Supplier<BsonDocument> work) {
      Code.TRANSACTION_TOO_OLD.unless(
          receipt.number() >= number, "the session has already used a higher transaction number");
      boolean isNew = receipt.number() > number;
      if (isNew) {
        endTransaction();
        number = receipt.number();
        begun = request.server.clock.instant();
        committed = false;
        knowsTag = false;
        answer = null;
      }
      if (!request.command.has("autocommit")) {
        return write(request, receipt, isNew, work);
      }
      if (isNew && request.command.flag("startTransaction")) {
        MemoryBudget memory = request.server.memoryBudget(request.account);
        memory.retain();
        transaction = new Transaction(request.server.store, memory, wide);
        wide = false;
      }
      try {
        return inTransaction(request, receipt, work);
      } catch (RuntimeException e) {
        endTransaction();
        throw e;
      }
    }

    private BsonDocument write(
        Request request, Store.Receipt receipt, boolean isNew, Supplier<BsonDocument> work) {
      BsonDocument first = answer == null ? null : answer.get();
      if (first == null) {
        first = writeOnce(request, receipt, isNew, work);
        answer = new SoftReference<>(first);
      }
      return Values.copy(first);
    }

    /// Runs a write, or returns the stored response if an earlier attempt has committed.
    private BsonDocument writeOnce(
        Request request, Store.Receipt receipt, boolean isNew, Supplier<BsonDocument> work) {
      Store store = request.server.store;
      try {
        Code.INCOMPLETE_TRANSACTION_HISTORY.unless(
            isNew || store.lastReceipt(receipt.session()) != number,
            "cannot retry the write: it was applied at least in part, and its response is no longer available");
        request.with(receipt);
        return work.get();
      } catch (CommandException e) {
        BsonDocument stored =
            e.code() == Code.INCOMPLETE_TRANSACTION_HISTORY ? store.storedResponse(receipt) : null;
        if (stored == null) {
          throw e;
        }
        return stored;
      }
    }

    private BsonDocument inTransaction(
        Request request, Store.Receipt receipt, Supplier<BsonDocument> work) {
      String name = request.command.of();
      boolean commits = name.equals("commitTransaction");
      if (committed) {
        Code.TRANSACTION_COMMITTED.unless(commits, "the transaction has already been committed");
        return new BsonDocument();
      }
      Transaction open = transaction;
      if (open == null && commits && isCommittedElsewhere(request, receipt)) {
        committed = true;
        return new BsonDocument();
      }
      if (open == null) {
        throw Code.NO_SUCH_TRANSACTION.of(
            "the transaction was aborted or exceeded its time limit of one minute");
      }
      Code.OPERATION_NOT_SUPPORTED_IN_TRANSACTION.unless(
          IN_TRANSACTIONS.contains(name) || ENDINGS.contains(name),
          name + " cannot be used in a transaction");
      request.within(open);
      BsonDocument result = work.get();
      if (request.server.database.isSharded() && open.hasRead() && !ENDINGS.contains(name)) {
        ReceiptTags.addToken(result, number, open.receiptTag());
      }
      if (commits) {
        open.commit(receipt.withTag(open.receiptTag()));
        committed = true;
      }
      if (ENDINGS.contains(name) || result.containsKey("writeErrors")) {
        endTransaction();
      }
      return result;
    }

    private boolean isCommittedElsewhere(Request request, Store.Receipt receipt) {
      if (!knowsTag && ReceiptTags.hasToken(request.command, number)) {
        knowsTag = true;
        tag = receipt.tag();
      }
      Store store = request.server.store;
      return knowsTag
          ? store.isCommittedElsewhere(receipt.withTag(tag))
          : store.isCommittedWithAnyTag(receipt);
    }

    void endTransaction() {
      if (transaction != null) {
        wide = transaction.outgrewTag();
        knowsTag = true;
        tag = transaction.receiptTag();
        transaction.close();
        transaction = null;
      }
    }
  }
}
