package dev.pinfold.mongo.commands;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.documents.Database;
import dev.pinfold.mongo.access.Account;
import dev.pinfold.mongo.access.Login;
import dev.pinfold.mongo.access.Users;
import dev.pinfold.mongo.store.ChangeStream;
import dev.pinfold.mongo.store.Namespace;
import dev.pinfold.mongo.store.Store;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Dispatches commands: looks each up in a table, checks permissions, fields and read and write
/// concerns, and runs it in its session.
///
/// Safe for use by many threads.
public final class Commands implements AutoCloseable {
  private static final String COMMON =
      " $db lsid txnNumber autocommit startTransaction $clusterTime $readPreference readConcern writeConcern maxTimeMS comment apiVersion apiStrict apiDeprecationErrors recoveryToken ";
  /// The commands that first refresh the catalog, because other servers of a sharded cluster may
  /// have changed it.
  private static final Set<String> OF_CATALOG =
      Set.of(
          "create",
          "collMod",
          "drop",
          "dropDatabase",
          "listCollections",
          "listIndexes",
          "createIndexes",
          "dropIndexes");

  private static final Account NOBODY = new Account("nobody at all", Map.of(), null);

  /// The permission that a command requires.
  enum Needs {
    NOTHING,
    AN_ACCOUNT,
    READ,
    WRITE,
    ROOT
  }

  /// @param fields the accepted fields, or null to ignore unknown ones
  private record Entry(Needs needs, @Nullable String fields, Function<Request, BsonDocument> run) {}

  final Database database;
  final Store store;
  final Users users;
  final Map<Namespace, VirtualCollection> foreign;
  final Clock clock;
  volatile BooleanSupplier isolated = () -> false;
  final Cursors cursors = new Cursors();
  final Sessions sessions = new Sessions();
  final IntSupplier connections;
  final LongAdder bytesIn = new LongAdder();
  final LongAdder bytesOut = new LongAdder();
  final Map<String, LongAdder> counts = new HashMap<>();

  private final Map<String, Entry> table = new HashMap<>();

  private final AtomicLong lastTimestamp = new AtomicLong();
  private volatile boolean closed;

  public Commands(
      Database database,
      Users users,
      Map<Namespace, VirtualCollection> foreign,
      IntSupplier connections,
      Clock clock) {
    this.database = database;
    this.store = new Store(database, clock);
    this.users = users;
    this.foreign = foreign;
    this.connections = connections;
    this.clock = clock;
    ServerCommands.define(this);
    CollectionCommands.define(this);
    ReadCommands.define(this);
    WriteCommands.define(this);
  }

  /// @param names the command's name and aliases, separated by spaces
  void define(
      String names, Needs needs, @Nullable String fields, Function<Request, BsonDocument> run) {
    for (String name : names.split(" ", -1)) {
      table.put(name, new Entry(needs, fields == null ? null : name + " " + fields + COMMON, run));
      counts.put(name, new LongAdder());
    }
  }

  /// Returns the current time as a timestamp that is greater than all earlier ones.
  BsonTimestamp nextTimestamp() {
    return new BsonTimestamp(
        lastTimestamp.updateAndGet(
            last -> Math.max(last, clock.instant().getEpochSecond() << Integer.SIZE) + 1));
  }

  /// Returns a new budget within the share of a user, or within that of all unauthenticated
  /// clients.
  public MemoryBudget memoryBudget(@Nullable Account account) {
    return new MemoryBudget(MemoryPool.ofProcess(), (account == null ? NOBODY : account).client());
  }

  /// Runs a command and returns its response, which may be an error document.

  public BsonDocument answer(BsonDocument command, Login login, Exchange exchange) {
    BsonDocument answer;
    try {
      answer = run(command, login, exchange).append("ok", Values.of(1.0));
    } catch (RuntimeException e) {
      CommandException failure = CommandException.of(e);
      answer = failure(failure);
      if (command.containsKey("autocommit")
          && Set.of(Code.WRITE_CONFLICT, Code.NO_SUCH_TRANSACTION, Code.LOCK_TIMEOUT)
              .contains(failure.code())) {
        answer.put("errorLabels", Values.of(List.of("TransientTransactionError")));
      } else if (failure.code() == Code.HOST_UNREACHABLE && command.containsKey("txnNumber")) {
        boolean within =
            command.containsKey("autocommit") && !command.containsKey("commitTransaction");
        answer.put(
            "errorLabels",
            Values.of(List.of(within ? "TransientTransactionError" : "RetryableWriteError")));
      } else if (failure.code() == Code.HOST_UNREACHABLE && command.containsKey("getMore")) {
        answer.put("errorLabels", Values.of(List.of("ResumableChangeStreamError")));
      } else if (Set.of(Code.CHANGE_STREAM_FATAL_ERROR, Code.CHANGE_STREAM_HISTORY_LOST)
          .contains(failure.code())) {
        answer.put("errorLabels", Values.of(List.of("NonResumableChangeStreamError")));
      }
    }
    return answer.append(
        "operationTime",
        database.isSharded()
            ? ChangeStream.clusterTime(clock.instant())
            : new BsonTimestamp(Math.max(1, database.sequence())));
  }

  public void setIsolated(BooleanSupplier condition) {
    isolated = condition;
  }

  /// Counts the bytes of a message and its response for `serverStatus`.
  public void countTraffic(long received, long sent) {
    bytesIn.add(received);
    bytesOut.add(sent);
  }

  public static BsonDocument failure(CommandException failure) {
    return failure.toDocument().append("ok", Values.of(0.0));
  }

  private BsonDocument run(BsonDocument command, Login login, Exchange exchange) {
    String name = command.isEmpty() ? "" : command.getFirstKey();
    Entry entry = table.get(name);
    if (entry == null) {
      throw Code.COMMAND_NOT_FOUND.of("no such command: '" + name + "'");
    }
    Objects.requireNonNull(counts.get(name)).increment();
    Account account = login.account();
    Code.UNAUTHORIZED.unless(
        account != null || entry.needs() == Needs.NOTHING, "the command requires authentication");
    Request request =
        new Request(
            this, login, account == null ? NOBODY : account, new Fields(name, command), exchange);
    try {
      if (entry.needs() == Needs.NOTHING) {
        return entry.run().apply(request);
      }
      if (!request.database.equals("$external")) {
        Namespace.checkDatabase(request.database);
      }
      request.startClock(entry.needs() == Needs.READ);
      return request.limits.run(() -> sessions.run(request, () -> run(entry, request)));
    } finally {
      if (!request.lives) {
        request.close();
      }
    }
  }

  private BsonDocument run(Entry entry, Request request) {
    switch (entry.needs()) {
      case READ -> request.account.require(Account.Right.READ, request.database);
      case WRITE -> requireWritable(request.account, request.database);
      case ROOT -> request.account.require(Account.Right.ADMINISTER, Account.ANY);
      case NOTHING, AN_ACCOUNT -> {}
    }
    if (entry.fields() != null) {
      Fields.of(request.command.of(), request.command.all(), entry.fields());
    }
    checkConcerns(request);
    if (OF_CATALOG.contains(request.command.of())) {
      store.catalog().refresh();
    }
    BsonDocument answer = entry.run().apply(request);
    request.finishWrites();
    return answer;
  }

  void requireWritable(Account account, String name) {
    account.require(Account.Right.WRITE, name);
    Code.UNAUTHORIZED.unless(
        foreign.keySet().stream().noneMatch(namespace -> namespace.database().equals(name)),
        "this database is read-only");
  }

  /// Validates the read and write concerns. Every write is synced before its response, on a
  /// majority of replicas in a sharded cluster.
  private static void checkConcerns(Request request) {
    BsonValue copies = request.command.document("writeConcern").get("w", Values.of(1));
    Code.UNKNOWN_REPL_WRITE_CONCERN.unless(
        !copies.isString() || Values.text(copies).equals("majority"),
        "unsupported write concern mode: use majority");
    Code.UNSATISFIABLE_WRITE_CONCERN.unless(
        copies.isString() || Numbers.count(copies) <= 1,
        "unsupported write concern: use w 1 or majority");
    Fields reading =
        Fields.of("readConcern", request.command.document("readConcern"), "level afterClusterTime");
    Code.NOT_IMPLEMENTED.unless(
        !reading.has("level")
            || !reading.text("level").equals("snapshot")
            || request.isInTransaction(),
        "read concern snapshot is supported only in transactions");
  }

  /// See [Store#shardMaintenance].
  public List<Runnable> shardMaintenance() {
    return Stream.concat(Stream.<Runnable>of(users::maintain), store.shardMaintenance().stream())
        .toList();
  }

  /// Closes expired cursors, transactions and sessions.
  public void sweep() {
    cursors.sweep(clock.instant());
    sessions.sweep(clock.instant());
  }

  boolean isClosed() {
    return closed;
  }

  /// Cancels the commands in flight.
  public void cancel() {
    closed = true;
  }

  /// Closes all cursors and sessions. No command may be in flight.
  @Override
  public void close() {
    cursors.sweep(Instant.MAX);
    sessions.endAll(_ -> true);
  }
}
