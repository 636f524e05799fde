package dev.pinfold.mongo.commands;

import dev.pinfold.mongo.access.Account;
import dev.pinfold.mongo.access.Login;
import dev.pinfold.mongo.language.Context;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.store.Catalog;
import dev.pinfold.mongo.store.Direct;
import dev.pinfold.mongo.store.Namespace;
import dev.pinfold.mongo.store.Store;
import dev.pinfold.mongo.store.Transaction;
import dev.pinfold.mongo.store.Workspace;
import dev.pinfold.mongo.values.Allowance;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Values;
import java.time.Duration;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// One command with all that it holds, until it is answered or its cursor has ended.
///
/// Used by one thread at a time.
final class Request implements AutoCloseable {
  /// How long the work for one batch of a read may take, unless the client says.
  private static final Duration READING_MAX = Duration.ofMinutes(10);

  final Commands server;
  final Login login;
  final Account account;
  final Fields command;
  final String database;

  private final Allowance memory;
  private Direct direct;
  private Workspace workspace;
  private long begunNanos;
  private long allowedMillis;
  private volatile boolean closed;

  /// Whether a cursor has taken it over.
  boolean lives;

  Request(Commands server, Login login, Account account, Fields command) {
    this.server = server;
    this.login = login;
    this.account = account;
    this.command = command;
    this.database = command.text("$db");
    this.memory = server.allowance();
    this.direct = new Direct(server.store, null);
    this.workspace = direct;
    startClock(false);
  }

  void startClock(boolean reads) {
    long given = command.count("maxTimeMS", 0);
    begunNanos = System.nanoTime();
    allowedMillis = given == 0 && reads ? READING_MAX.toMillis() : given;
  }

  void tick() {
    Code.CURSOR_NOT_FOUND.unless(
        !closed && !server.isClosed(), "the cursor or the server has ended");
    Code.MAX_TIME_M_S_EXPIRED.unless(
        allowedMillis == 0 || (System.nanoTime() - begunNanos) / 1_000_000 < allowedMillis,
        "operation exceeded time limit");
  }

  void within(Transaction transaction) {
    workspace = transaction;
  }

  void with(Store.Receipt receipt) {
    direct = new Direct(server.store, receipt);
    workspace = direct;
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

  /// The value of the command's first member.
  BsonValue subject() {
    return command.value(command.of());
  }

  Namespace namespace() {
    Code.INVALID_NAMESPACE.unless(subject().isString(), "the name of a collection is a string");
    return Namespace.checked(database, Values.text(subject()));
  }

  /// The context of the command or one of its statements, whose hint must name an index.
  Context context(Fields statement) {
    Namespace namespace =
        new Namespace(database, subject().isString() ? Values.text(subject()) : "");
    BsonValue hint = statement.all().get("hint");
    if (hint != null
        && !hint.equals(new BsonDocument())
        && !Values.isOperator(hint)
        && catalog().has(namespace)) {
      Code.BAD_VALUE.unless(
          server.store.indexes().find(namespace, hint).isPresent(), "the hint names no index");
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

  /// Documents of a collection of its database, to be closed.
  Stream<BsonDocument> find(String collection, Selection selection) {
    Namespace namespace = Namespace.checked(database, collection);
    Foreign foreign = server.foreign.get(namespace);
    return foreign == null
        ? workspace.find(namespace, selection)
        : selection.among(foreign.find(account, selection.filter()));
  }

  void sync() {
    direct.sync();
  }

  /// Makes its work end soon; any thread may.
  void cancel() {
    closed = true;
  }

  @Override
  public void close() {
    direct.close();
    memory.close();
  }
}
