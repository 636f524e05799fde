package dev.pinfold.mongo.commands;

import dev.pinfold.mongo.access.Account;
import dev.pinfold.mongo.access.Login;
import dev.pinfold.mongo.language.Context;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.store.AutoCommitWorkspace;
import dev.pinfold.mongo.store.Catalog;
import dev.pinfold.mongo.store.Namespace;
import dev.pinfold.mongo.store.Store;
import dev.pinfold.mongo.store.Transaction;
import dev.pinfold.mongo.store.Workspace;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.time.Duration;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// A command and its resources, which live until it has responded or its cursor is closed.
///
/// For use by one thread at a time.
final class Request implements AutoCloseable {
  /// The time limit for one batch of a read, unless the client sets `maxTimeMS`.
  private static final Duration READING_MAX = Duration.ofMinutes(10);

  final Commands server;
  final Login login;
  final Account account;
  final Fields command;
  final String database;

  /// The budget for evaluating the command, which lasts as long as its cursor.
  final MemoryBudget memory;

  /// The budget for the response, which lasts until it has been sent.
  final MemoryBudget exchange;

  private AutoCommitWorkspace autoCommit;
  private Workspace workspace;
  private long begunNanos;
  private long allowedMillis;
  private volatile boolean closed;

  /// Whether a cursor now owns this request.
  boolean lives;

  Request(Commands server, Login login, Account account, Fields command, MemoryBudget exchange) {
    this.exchange = exchange;
    this.server = server;
    this.login = login;
    this.account = account;
    this.command = command;
    this.database = command.text("$db");
    this.memory = server.memoryBudget(account);
    this.autoCommit = new AutoCommitWorkspace(server.store, null);
    this.workspace = autoCommit;
    startClock(false);
  }

  void startClock(boolean reads) {
    long given = command.count("maxTimeMS", 0);
    begunNanos = System.nanoTime();
    allowedMillis = given == 0 && reads ? READING_MAX.toMillis() : given;
  }

  void tick() {
    Code.CURSOR_NOT_FOUND.unless(
        !closed && !server.isClosed(), "the cursor was closed or the server is shutting down");
    Code.MAX_TIME_M_S_EXPIRED.unless(
        allowedMillis == 0 || (System.nanoTime() - begunNanos) / 1_000_000 < allowedMillis,
        "operation exceeded time limit");
  }

  void within(Transaction transaction) {
    workspace = transaction;
  }

  void with(Store.Receipt receipt) {
    autoCommit = new AutoCommitWorkspace(server.store, receipt);
    workspace = autoCommit;
  }

  boolean isInTransaction() {
    return workspace instanceof Transaction;
  }

  Workspace workspace() {
    return workspace;
  }

  Catalog catalog() {
    return server.store.catalog();
  }

  /// Returns the value of the command's first field.
  BsonValue subject() {
    return command.value(command.of());
  }

  Namespace namespace() {
    Code.INVALID_NAMESPACE.unless(subject().isString(), "the collection name must be a string");
    return Namespace.checked(database, Values.text(subject()));
  }

  Hints hints(Fields statement) {
    return new Hints(this, namespace(), statement);
  }

  /// Returns the evaluation context of the command or of one of its statements. Validates the hint.
  Context context(Fields statement) {
    Namespace namespace =
        new Namespace(database, subject().isString() ? Values.text(subject()) : "");
    BsonValue hint = statement.all().get("hint");
    if (hint != null
        && !hint.equals(new BsonDocument())
        && !Values.isOperator(hint)
        && catalog().has(namespace)) {
      Code.BAD_VALUE.unless(
          server.store.indexes().find(namespace, hint).isPresent(),
          "the hint does not correspond to an existing index");
    }
    Fields collated =
        statement.has("collation")
            ? statement
            : new Fields("options", catalog().options(namespace));
    return Context.of(
        Collation.parse(collated.document("collation")),
        command.document("let"),
        server.clock.instant(),
        memory,
        this::tick);
  }

  /// Finds documents in a collection of the command's database. The caller must close the stream.
  Stream<BsonDocument> find(String collection, Selection selection) {
    Namespace namespace = Namespace.checked(database, collection);
    VirtualCollection foreign = server.foreign.get(namespace);
    return foreign == null
        ? workspace.find(namespace, selection)
        : selection.among(foreign.find(account, selection.filter()));
  }

  void sync() {
    autoCommit.sync();
  }

  /// Cancels the command. Any thread may call this.
  void cancel() {
    closed = true;
  }

  @Override
  public void close() {
    autoCommit.close();
    memory.close();
  }
}
