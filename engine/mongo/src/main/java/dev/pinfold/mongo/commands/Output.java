package dev.pinfold.mongo.commands;

import dev.pinfold.mongo.language.Pipeline;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.language.Update;
import dev.pinfold.mongo.store.Change;
import dev.pinfold.mongo.store.Ids;
import dev.pinfold.mongo.store.Namespace;
import dev.pinfold.mongo.store.Transaction;
import dev.pinfold.mongo.store.Workspace;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// The stages `$out` and `$merge`, which write a pipeline's results to a collection in one
/// transaction.
record Output(Request request, Pipeline pipeline) {
  static boolean ends(List<BsonValue> stages) {
    return !stages.isEmpty() && Values.onlyName(stages.getLast()).matches("\\$(out|merge)");
  }

  /// Writes the results and returns an empty stream for the client.
  Stream<BsonDocument> write(List<BsonValue> stages) {
    String name = Values.onlyName(stages.getLast());
    Code.OPERATION_NOT_SUPPORTED_IN_TRANSACTION.unless(
        !request.isInTransaction(), name + " cannot be used in a transaction");
    BsonValue given = Values.at(stages.getLast(), List.of(name));
    boolean merges = name.equals("$merge");
    Fields options =
        Fields.of(
            name,
            merges && given.isDocument() ? given : Values.document("into", given),
            "into on whenMatched whenNotMatched");
    String matched = options.choice("whenMatched", "merge", "replace", "keepExisting", "fail");
    boolean inserts = options.choice("whenNotMatched", "insert", "discard").equals("insert");
    options.choice("on", "_id");
    Namespace into = target(options.value("into"));
    request.server.requireWritable(request.account, into.database());
    request.catalog().views().reject(into);
    Consumer<Change> check = Statements.validator(request, into, pipeline.context());
    try (Transaction transaction =
        new Transaction(request.server.store, request.server.memoryBudget(request.account), true)) {
      if (!merges) {
        transaction
            .candidates(
                into, new Selection(new BsonDocument(), null, Selection.ALL, pipeline.context()))
            .forEach(id -> transaction.edit(into, id, new Workspace.Edit(_ -> true, null, null)));
      }
      pipeline
          .run(request.namespace().collection(), stages.subList(0, stages.size() - 1))
          .map(Ids::identified)
          .forEachOrdered(
              document -> {
                boolean isDone =
                    merges
                        && !matched.equals("fail")
                        && transaction.edit(
                                into,
                                Ids.of(document),
                                new Workspace.Edit(_ -> true, update(matched, document), check))
                            != null;
                if (!isDone && inserts) {
                  Optional.ofNullable(check)
                      .ifPresent(validator -> validator.accept(new Change(null, document, false)));
                  transaction.insert(into, List.of(document));
                }
              });
      if (!merges) {
        request.catalog().ensure(into);
      }
      transaction.commit(null);
    }
    return Stream.empty();
  }

  private Namespace target(BsonValue given) {
    Fields into =
        Fields.of("into", given.isString() ? Values.document("coll", given) : given, "db coll");
    return Namespace.checked(
        into.has("db") ? into.text("db") : request.database, into.text("coll"));
  }

  private Update update(String matched, BsonDocument document) {
    BsonValue update =
        switch (matched) {
          case "replace" -> document;
          case "merge" ->
              Values.of(
                  List.of(
                      Values.document(
                          "$replaceWith",
                          Values.document(
                              "$mergeObjects",
                              List.of("$$ROOT", Values.document("$literal", document))))));
          default -> new BsonArray();
        };
    return new Update(update, new BsonDocument(), new BsonArray(), pipeline.context());
  }
}
