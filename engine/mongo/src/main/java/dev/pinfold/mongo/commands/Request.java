package dev.pinfold.mongo.commands;

import dev.pinfold.documents.query.Explanation;
import dev.pinfold.mongo.access.Account;
import dev.pinfold.mongo.access.Login;
import dev.pinfold.mongo.language.Context;
import dev.pinfold.mongo.language.Filters;
import dev.pinfold.mongo.language.Pipeline;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.language.TextQuery;
import dev.pinfold.mongo.store.AutoCommitWorkspace;
import dev.pinfold.mongo.store.Catalog;
import dev.pinfold.mongo.store.Change;
import dev.pinfold.mongo.store.Namespace;
import dev.pinfold.mongo.store.Store;
import dev.pinfold.mongo.store.Transaction;
import dev.pinfold.mongo.store.View;
import dev.pinfold.mongo.store.Workspace;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// A command and its resources, which live until it has responded or its cursor is closed.
///
/// For use by one thread at a time.
final class Request implements Pipeline.Source, AutoCloseable {

  final Commands server;
  final Login login;
  final Account account;
  final Fields command;
  final String database;

  /// The budget for evaluating the command, which lasts as long as its cursor.
  final MemoryBudget memory;

  final Exchange exchange;
  final RequestLimits limits;
  final ViewReader views = new ViewReader(this);

  /// The results that are still open. A transaction would keep them until it ends.
  private final Set<Stream<BsonDocument>> open = new HashSet<>();

  private AutoCommitWorkspace autoCommit;
  private Workspace workspace;

  /// Whether a cursor now owns this request.
  boolean lives;

  Request(Commands server, Login login, Account account, Fields command, Exchange exchange) {
    this.exchange = exchange;
    this.server = server;
    this.login = login;
    this.account = account;
    this.command = command;
    this.database = command.text("$db");
    this.memory = server.memoryBudget(account);
    if (command.has("allowDiskUse") && !command.flag("allowDiskUse")) {
      memory.files().forbid();
    }
    this.autoCommit = new AutoCommitWorkspace(server.store, null);
    this.workspace = autoCommit;
    this.limits = new RequestLimits(server, account, memory, exchange);
  }

  void startClock(boolean reads) {
    // The maxTimeMS of getMore is the time to wait for a change event.
    limits.start(command.of().equals("getMore") ? 0 : command.count("maxTimeMS", 0), reads);
  }

  void within(Transaction transaction) {
    workspace = transaction;
  }

  void with(Store.Receipt receipt) {
    autoCommit = new AutoCommitWorkspace(server.store, receipt);
    // The driver retries after a network error, and a partly applied write cannot be retried.
    limits.finishIf(autoCommit::hasCommitted);
    workspace = autoCommit;
  }

  /// See [AutoCommitWorkspace#respondWith].
  void respondWith(Function<List<Change>, @Nullable BsonDocument> response) {
    autoCommit.respondWith(response);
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
    View view = views.get(namespace.collection());
    Fields collated =
        statement.has("collation")
            ? statement
            : new Fields("options", view == null ? catalog().options(namespace) : view.options());
    return Context.of(
        Collation.parse(collated.document("collation")),
        command.document("let"),
        server.clock.instant(),
        memory);
  }

  /// Finds documents in a collection of the command's database. The stream is closed with the
  /// request at the latest.
  @Override
  public Stream<BsonDocument> find(String collection, Selection selection) {
    Namespace namespace = Namespace.checked(database, collection);
    VirtualCollection foreign = server.foreign.get(namespace);
    if (foreign != null) {
      return selection.among(foreign.find(account, selection.filter()));
    }
    View view = views.get(collection);
    if (view != null) {
      return views.find(collection, view, selection);
    }
    Stream<BsonDocument> found = workspace.find(namespace, bindText(namespace, selection));
    open.add(found);
    return found.onClose(() -> open.remove(found));
  }

  @Override
  public boolean scans(String collection, Selection selection) {
    Namespace namespace = Namespace.checked(database, collection);
    Explanation plan =
        server.foreign.containsKey(namespace) || views.get(collection) != null
            ? null
            : server.store.explain(namespace, selection);
    return plan != null && plan.plan().equals("scan");
  }

  BsonDocument bindText(Namespace namespace, BsonDocument filter) {
    return server.store.indexes().bindText(namespace, filter, memory);
  }

  Selection bindText(Namespace namespace, Selection selection) {
    return new Selection(
        bindText(namespace, selection.filter()),
        selection.sort(),
        selection.wanted(),
        selection.context());
  }

  /// Counts the matches in the command's collection, if that needs no documents.
  OptionalLong count(Selection selection) {
    if (TextQuery.isIn(selection.filter())) {
      return OptionalLong.empty();
    }
    selection.matching(Stream.empty()).close();
    if (isInTransaction() || !catalog().has(namespace())) {
      return OptionalLong.empty();
    }
    return Filters.conjuncts(selection.filter()).findAny().isEmpty()
        ? OptionalLong.of(catalog().count(namespace()))
        : autoCommit.count(namespace(), selection);
  }

  /// Finds matches in the command's collection that contain every value at a path.
  Stream<BsonDocument> withEachValue(String path, Selection selection) {
    return catalog().has(namespace()) && !isInTransaction()
        ? autoCommit.withEachValue(namespace(), path, selection)
        : find(namespace().collection(), selection);
  }

  /// Completes the writes of a command outside a transaction.
  void finishWrites() {
    autoCommit.requireFirstAttempt();
    autoCommit.sync();
  }

  @Override
  public void close() {
    List.copyOf(open).forEach(Stream::close);
    autoCommit.close();
    limits.close();
    memory.close();
  }
}
