package dev.pinfold.mongo.commands;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.commands.Commands.Needs;
import dev.pinfold.mongo.language.Context;
import dev.pinfold.mongo.language.Projection;
import dev.pinfold.mongo.language.Update;
import dev.pinfold.mongo.store.Change;
import dev.pinfold.mongo.store.Ids;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonValue;

/// `insert`, `update`, `delete` and `findAndModify`.
final class WriteCommands {
  static final int STATEMENTS_MAX = 100_000;

  private static final int INSERTED_AT_ONCE = 256;

  /// Write errors beyond this total heap size are reported by code only, without a message.
  private static final int ERROR_BYTES_MAX = 2 << 20;

  private final Request request;
  private final Statements statements;
  private final BsonArray errors = new BsonArray();
  private final BsonArray upserted = new BsonArray();
  private long errorBytes;

  private WriteCommands(Request request) {
    this.request = request;
    this.statements = new Statements(request);
  }

  static void define(Commands commands) {
    commands.define(
        "insert",
        Needs.WRITE,
        "documents ordered bypassDocumentValidation let",
        request -> new WriteCommands(request).insert());
    commands.define(
        "update",
        Needs.WRITE,
        "updates ordered bypassDocumentValidation let",
        request -> new WriteCommands(request).update());
    commands.define(
        "delete",
        Needs.WRITE,
        "deletes ordered bypassDocumentValidation let",
        request -> new WriteCommands(request).delete());
    commands.define(
        "findAndModify findandmodify",
        Needs.WRITE,
        "query sort remove update new fields upsert arrayFilters hint collation let bypassDocumentValidation",
        request -> new WriteCommands(request).findAndModify());
  }

  private BsonArray given(String name) {
    BsonArray given = request.command.array(name);
    Code.BAD_VALUE.unless(
        !given.isEmpty() && given.size() <= STATEMENTS_MAX,
        "a write command must have 1 to " + STATEMENTS_MAX + " statements");
    return given;
  }

  private boolean goesOn() {
    return errors.isEmpty()
        || (request.command.has("ordered")
            && !request.command.flag("ordered")
            && !request.isInTransaction());
  }

  /// Runs a range of statements and records each one's error separately.
  private void each(int from, int to, IntConsumer statement) {
    for (int index = from; index < to && goesOn(); index++) {
      Operation.check();
      try {
        statement.accept(index);
      } catch (RuntimeException e) {
        CommandException failure = ofStatement(e);
        BsonDocument error = errorBytes < ERROR_BYTES_MAX ? failure.toDocument() : null;
        errorBytes += error == null ? 0 : MemoryBudget.sizeOf(error);
        errors.add(
            (error != null && errorBytes < ERROR_BYTES_MAX
                    ? error
                    : Values.document("code", failure.code().number(), "errmsg", ""))
                .append("index", Values.of(index)));
      } finally {
        request.memory.close();
      }
    }
  }

  /// Returns the error if it is specific to a statement. Throws any other, which ends the command.
  private static CommandException ofStatement(RuntimeException thrown) {
    CommandException failure = CommandException.of(thrown);
    return switch (failure.code()) {
      case WRITE_CONFLICT,
          HOST_UNREACHABLE,
          INCOMPLETE_TRANSACTION_HISTORY,
          INTERNAL_ERROR,
          OUT_OF_DISK_SPACE,
          CLIENT_DISCONNECT,
          CURSOR_NOT_FOUND,
          MAX_TIME_M_S_EXPIRED ->
          throw failure;
      default -> failure;
    };
  }

  private BsonDocument answer() {
    return Values.document(
        "n",
        statements.count,
        "upserted",
        upserted.isEmpty() ? null : upserted,
        "writeErrors",
        errors.isEmpty() ? null : errors);
  }

  private BsonDocument insert() {
    BsonArray documents = given("documents");
    request.respondWith(
        changes ->
            changes.size() == documents.size() ? Values.document("n", changes.size()) : null);
    for (int from = 0; from < documents.size() && goesOn(); from += INSERTED_AT_ONCE) {
      Operation.check();
      int to = Math.min(documents.size(), from + INSERTED_AT_ONCE);
      if (to - from == 1 || request.isInTransaction() || !insertAll(documents.subList(from, to))) {
        each(from, to, index -> statements.insert(List.of(documents.get(index))));
      }
    }
    return answer();
  }

  private boolean insertAll(List<BsonValue> documents) {
    try {
      statements.insert(documents);
      return true;
    } catch (RuntimeException e) {
      // The caller retries the documents one by one to find the failing one.
      CommandException _ = ofStatement(e);
      return false;
    }
  }

  private BsonDocument update() {
    List<Fields> updates =
        given("updates").stream()
            .map(
                each ->
                    Fields.of(
                        "update.updates", each, "q u upsert multi arrayFilters hint collation"))
            .toList();
    each(
        0,
        updates.size(),
        index -> {
          Fields statement = updates.get(index);
          Context context = request.context(statement);
          BsonDocument filter = statement.value("q").asDocument();
          Update update =
              new Update(statement.value("u"), filter, statement.array("arrayFilters"), context);
          Code.FAILED_TO_PARSE.unless(
              !statement.flag("multi") || !update.isReplacement(),
              "a replacement document cannot be used with multi");
          if (updates.size() == 1 && !statement.flag("multi")) {
            request.respondWith(changes -> responseToUpdate(changes.getFirst()));
          }
          Change change =
              statements.edit(
                  filter,
                  statement.flag("multi") ? null : new BsonDocument(),
                  update,
                  statement,
                  context);
          if (change != null && change.before() == null) {
            upserted.add(upsert(index, change));
          }
        });
    return answer().append("nModified", Values.of(statements.modified));
  }

  private static BsonDocument upsert(int index, Change change) {
    return Values.document("index", index, "_id", Ids.of(Objects.requireNonNull(change.after())));
  }

  private static BsonDocument responseToUpdate(Change only) {
    return only.before() == null
        ? Values.document(
            "n", 1, "upserted", new BsonArray(List.of(upsert(0, only))), "nModified", 0)
        : Values.document("n", 1, "nModified", 1);
  }

  private BsonDocument delete() {
    List<Fields> deletes =
        given("deletes").stream()
            .map(each -> Fields.of("delete.deletes", each, "q limit hint collation"))
            .toList();
    each(
        0,
        deletes.size(),
        index -> {
          Fields statement = deletes.get(index);
          long limit = Numbers.count(statement.value("limit"));
          Code.FAILED_TO_PARSE.unless(limit <= 1, "the limit of a delete must be 0 or 1");
          if (deletes.size() == 1 && limit == 1) {
            request.respondWith(_ -> Values.document("n", 1));
          }
          statements.edit(
              statement.value("q").asDocument(),
              limit == 0 ? null : new BsonDocument(),
              null,
              statement,
              request.context(statement));
        });
    return answer();
  }

  private BsonDocument findAndModify() {
    Fields command = request.command;
    Code.FAILED_TO_PARSE.unless(
        command.flag("remove") != command.has("update"),
        "findAndModify requires exactly one of update and remove");
    Context context = request.context(command);
    BsonDocument filter = command.document("query");
    Code.BAD_VALUE.unless(
        !command.flag("new")
            || command.document("fields").keySet().stream().noneMatch(path -> path.endsWith(".$")),
        "findAndModify cannot use a positional projection and return the new document");
    UnaryOperator<BsonDocument> projection =
        Projection.of(command.document("fields"), filter, context);
    Update update =
        command.has("update")
            ? new Update(command.value("update"), filter, command.array("arrayFilters"), context)
            : null;
    request.respondWith(changes -> responseToFindAndModify(changes.getFirst(), projection));
    return responseToFindAndModify(
        Objects.requireNonNullElse(
            statements.edit(filter, command.document("sort"), update, command, context),
            new Change(null, null, false)),
        projection);
  }

  private BsonDocument responseToFindAndModify(
      Change change, UnaryOperator<BsonDocument> projection) {
    BsonDocument shown = request.command.flag("new") ? change.after() : change.before();
    return Values.document(
        "lastErrorObject",
        Values.document(
            "n",
            change.before() == null && change.after() == null ? 0 : 1,
            "updatedExisting",
            request.command.has("update") ? change.before() != null : null,
            "upserted",
            change.before() == null && change.after() != null ? Ids.of(change.after()) : null),
        "value",
        shown == null ? BsonNull.VALUE : projection.apply(shown));
  }
}
