package dev.pinfold.mongo.commands;

import dev.pinfold.base.Operation;
import dev.pinfold.base.Seldom;
import dev.pinfold.mongo.access.Account;
import dev.pinfold.mongo.language.Context;
import dev.pinfold.mongo.language.Filters;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.language.TextQuery;
import dev.pinfold.mongo.language.Update;
import dev.pinfold.mongo.language.ValidationErrors;
import dev.pinfold.mongo.store.Change;
import dev.pinfold.mongo.store.Ids;
import dev.pinfold.mongo.store.Namespace;
import dev.pinfold.mongo.store.Workspace;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Values;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Runs the statements of a write command on one collection, and counts their effects. Documents
/// are found in a read view and then matched again under their locks.
///
/// Not thread-safe.
final class Statements {
  /// The number of candidates that one search keeps, because concurrent writers may change the
  /// first.
  private static final int CANDIDATES = 16;

  private static final System.Logger LOG = System.getLogger(Statements.class.getName());
  private static final Seldom WARNINGS = new Seldom();

  private final Request request;
  private final Namespace namespace;
  private final @Nullable Consumer<Change> validator;

  /// The number of documents inserted or matched.
  int count;

  int modified;

  Statements(Request request) {
    this.request = request;
    this.namespace = request.namespace();
    this.validator = validator(request, namespace, request.context(request.command));
  }

  /// Returns a check that rejects documents failing the collection's validator, or null if no
  /// validation applies.
  static @Nullable Consumer<Change> validator(
      Request request, Namespace namespace, Context context) {
    Fields options = new Fields("options", request.catalog().options(namespace));
    BsonValue filter = options.all().get("validator");
    String level = options.choice("validationLevel", "strict", "moderate", "off");
    if (filter == null || level.equals("off")) {
      return null;
    }
    if (request.command.flag("bypassDocumentValidation")) {
      request.account.require(Account.Right.ADMINISTER, namespace.database());
      return null;
    }
    boolean warns = options.choice("validationAction", "error", "warn").equals("warn");
    Predicate<BsonDocument> isValid = new Filters(context).compile(filter);
    return change -> {
      BsonDocument document = Objects.requireNonNull(change.after());
      BsonDocument before = change.before();
      if (!isValid.test(document)
          && (before == null || level.equals("strict") || isValid.test(before))) {
        if (!warns) {
          throw ValidationErrors.of(filter, document, context);
        }
        WARNINGS.say(
            "validation",
            more ->
                LOG.log(
                    System.Logger.Level.WARNING,
                    "a document failed validation and was written: "
                        + Values.document(
                                "collection", namespace.toString(), "_id", Ids.of(document))
                            .toJson()
                        + more));
      }
    };
  }

  /// Inserts documents atomically and returns them with their ids.
  List<BsonDocument> insert(List<? extends BsonValue> given) {
    List<BsonDocument> documents =
        given.stream().map(document -> stamped(Ids.identified(document.asDocument()))).toList();
    if (validator != null) {
      documents.stream().map(document -> new Change(null, document, false)).forEach(validator);
    }
    request.workspace().insert(namespace, documents);
    count += documents.size();
    return documents;
  }

  /// Replaces each empty timestamp at the top level of a new document with the current time.
  private BsonDocument stamped(BsonDocument document) {
    document.replaceAll(
        (name, value) ->
            value instanceof BsonTimestamp stamp && stamp.getValue() == 0 && !name.equals("_id")
                ? request.server.nextTimestamp()
                : value);
    return document;
  }

  /// Updates or deletes one document, or all matches if `sort` is null.
  ///
  /// @param update the update, or null to delete
  /// @param statement the statement; if it is the command itself, the client receives the document,
  ///     so the whole document is locked
  /// @return the last change, or null if nothing matched
  @Nullable Change edit(
      BsonDocument filter,
      @Nullable BsonDocument sort,
      @Nullable Update update,
      Fields statement,
      Context context) {
    request.catalog().views().reject(namespace);
    Code.BAD_VALUE.unless(
        !statement.flag("upsert") || !Update.hasExpression(filter),
        "the filter of an upsert must not contain $expr");
    Hints hints = request.hints(statement);
    BsonDocument hinted = hints.filter(filter);
    boolean readsAll = statement.equals(request.command) || TextQuery.in(hinted) != null;
    Workspace.Edit edit =
        new Workspace.Edit(
            new Filters(context).compile(hinted),
            update,
            validator == null && readsAll ? _ -> {} : validator);
    Selection selection =
        new Selection(
            hinted,
            sort == null ? null : hints.sort(sort, context),
            sort == null ? Selection.ALL : CANDIDATES,
            context);
    Change change = edit(selection, edit);
    if (change != null || update == null || !statement.flag("upsert")) {
      return change;
    }
    try {
      return new Change(null, insert(List.of(update.inserted())).getFirst(), false);
    } catch (CommandException e) {
      // Another client may have inserted the document in the meantime. A transaction cannot see
      // such a document, and would find its own rejected one.
      change =
          e.code() == Code.DUPLICATE_KEY && !request.isInTransaction()
              ? edit(selection, edit)
              : null;
      if (change == null) {
        throw e;
      }
      return change;
    }
  }

  private @Nullable Change edit(Selection selection, Workspace.Edit edit) {
    Change last = null;
    long tried;
    long held = selection.context().memory().held();
    do {
      tried = 0;
      try (Stream<BsonValue> ids =
          request.workspace().candidates(namespace, selection).limit(selection.wanted())) {
        for (Iterator<BsonValue> each = ids.iterator();
            (last == null || selection.sort() == null) && each.hasNext();
            tried++) {
          Operation.check();
          Change change = request.workspace().edit(namespace, each.next(), edit);
          if (change != null) {
            count++;
            modified += isModification(change, edit.update()) ? 1 : 0;
            last = change;
          }
        }
      } finally {
        selection.context().memory().releaseTo(held);
      }
    } while (last == null && tried == selection.wanted());
    return last;
  }

  private static boolean isModification(Change change, @Nullable Update update) {
    return !change.isNone()
        || (update != null && update.rewrites(Objects.requireNonNull(change.before())));
  }
}
