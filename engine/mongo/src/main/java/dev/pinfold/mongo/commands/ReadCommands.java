package dev.pinfold.mongo.commands;

import dev.pinfold.documents.query.Explanation;
import dev.pinfold.mongo.access.Account;
import dev.pinfold.mongo.commands.Commands.Needs;
import dev.pinfold.mongo.language.Context;
import dev.pinfold.mongo.language.LazyStreams;
import dev.pinfold.mongo.language.PathResolver;
import dev.pinfold.mongo.language.Pipeline;
import dev.pinfold.mongo.language.Projection;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.store.ChangeStream;
import dev.pinfold.mongo.store.Namespace;
import dev.pinfold.mongo.store.View;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// The commands that read documents, such as `find` and `aggregate`.
final class ReadCommands {
  private static final Set<String> OF_CHANGES =
      Set.of("$match", "$project", "$set", "$addFields", "$unset", "$replaceRoot", "$replaceWith");

  private static final BsonDocument COUNT_DOCUMENTS =
      BsonDocument.parse("{$group: {_id: 1, n: {$sum: 1}}}");

  private ReadCommands() {}

  static void define(Commands commands) {
    commands.define(
        "find",
        Needs.READ,
        "filter sort projection skip limit batchSize singleBatch hint collation let allowDiskUse noCursorTimeout allowPartialResults tailable awaitData returnKey showRecordId",
        ReadCommands::find);
    commands.define(
        "aggregate",
        Needs.READ,
        "pipeline cursor hint collation let allowDiskUse bypassDocumentValidation explain",
        ReadCommands::aggregate);
    commands.define("count", Needs.READ, "query skip limit hint collation", ReadCommands::count);
    commands.define("distinct", Needs.READ, "key query hint collation", ReadCommands::distinct);
    commands.define(
        "explain",
        Needs.READ,
        "verbosity",
        request -> explain(request, request.subject().asDocument()));
    commands.define("getMore", Needs.AN_ACCOUNT, "collection batchSize", commands.cursors::more);
    commands.define("killCursors", Needs.AN_ACCOUNT, "cursors", commands.cursors::kill);
  }

  private static long limit(Fields command) {
    long limit = command.count("limit", 0);
    return limit == 0 ? Selection.ALL : limit;
  }

  private static Selection selection(Hints hints, Context context) {
    Fields command = hints.statement();
    return new Selection(
        hints.filter(command.document(command.has("query") ? "query" : "filter")),
        hints.sort(command.document("sort"), context),
        Math.max(limit(command), limit(command) + command.count("skip", 0)),
        context);
  }

  private static BsonDocument find(Request request) {
    Fields command = request.command;
    Code.NOT_IMPLEMENTED.unless(
        !command.flag("tailable") && !command.flag("returnKey") && !command.flag("showRecordId"),
        "tailable, returnKey and showRecordId are not supported");
    Namespace namespace = request.namespace();
    Selection selection = selection(request.hints(command), request.context(command));
    UnaryOperator<BsonDocument> projection =
        Projection.of(command.document("projection"), selection.filter(), selection.context());
    Stream<BsonDocument> found =
        request
            .find(namespace.collection(), selection)
            .skip(command.count("skip", 0))
            .limit(limit(command))
            .map(projection);
    boolean single = command.flag("singleBatch");
    return request.server.cursors.open(
        request,
        Cursors.Results.of(namespace, found),
        command.count("batchSize", single ? limit(command) : Cursors.FIRST_BATCH),
        single);
  }

  private static BsonDocument query(Request request) {
    return request.hints(request.command).filter(request.command.document("query"));
  }

  private static BsonDocument count(Request request) {
    Selection selection =
        new Selection(query(request), null, Selection.ALL, request.context(request.command));
    long needed =
        Math.max(limit(request.command), limit(request.command) + request.command.count("skip", 0));
    long all =
        request
            .count(selection)
            .orElseGet(() ->
                request.find(request.namespace().collection(), selection).limit(needed).count());
    return Values.document(
        "n",
        Numbers.narrow(
            Math.clamp(all - request.command.count("skip", 0), 0, limit(request.command))));
  }

  private static BsonDocument distinct(Request request) {
    Context context = request.context(request.command);
    List<String> path = Values.path(request.command.text("key"));
    Set<BsonValue> values = new TreeSet<>(context.collation());
    // Of several strings that collate equally, the first is returned, so the order matters.
    BsonDocument order = context.collation().equals(Collation.SIMPLE) ? null : new BsonDocument();
    request
        .withEachValue(
            request.command.text("key"),
            new Selection(query(request), order, Selection.ALL, context))
        .flatMap(document -> PathResolver.elements(document, path))
        .filter(value -> !Values.isMissing(value) && values.add(value))
        .forEach(request.exchange.memory()::hold);
    BsonDocument answer = Values.document("values", values);
    Values.size(answer);
    return answer;
  }

  private static BsonDocument aggregate(Request request) {
    if (request.command.flag("explain")) {
      return explain(request, request.command.all());
    }
    List<BsonValue> stages = request.command.value("pipeline").asArray();
    Pipeline pipeline = new Pipeline(request.context(request.command), request);
    String first = stages.isEmpty() ? "" : Values.onlyName(stages.getFirst());
    List<BsonValue> rest = stages.stream().skip(1).toList();
    Cursors.Results results =
        switch (first) {
          case "$changeStream" ->
              watch(request, Values.at(stages.getFirst(), List.of(first)), pipeline, rest);
          case "$collStats" ->
              Cursors.Results.of(
                  request.namespace(),
                  pipeline
                      .compile(rest)
                      .apply(
                          Stream.of(
                              Values.document(
                                  "ns",
                                  request.namespace().toString(),
                                  "count",
                                  request.catalog().count(request.namespace()),
                                  "storageStats",
                                  CollectionCommands.statistics(request)))));
          default -> {
            request.views.check(
                request.namespace().collection(), stages, pipeline.context().collation());
            List<BsonValue> all = request.hints(request.command).stages(stages, pipeline.context());
            yield Cursors.Results.of(
                request.namespace(),
                Output.ends(all)
                    ? new Output(request, pipeline).write(all)
                    : run(request, pipeline, pipeline.split(all)));
          }
        };
    return request.server.cursors.open(request, results);
  }

  private static Stream<BsonDocument> run(
      Request request, Pipeline pipeline, Pipeline.Split split) {
    return counted(request, split)
        .orElseGet(() -> pipeline.run(request.namespace().collection(), split));
  }

  /// Answers a pipeline that only counts matches, as `countDocuments` sends it, without reading
  /// documents.
  private static Optional<Stream<BsonDocument>> counted(Request request, Pipeline.Split split) {
    BsonValue last =
        split.rest().size() == 1 && split.selection().sort() == null
            ? split.rest().getFirst()
            : Values.MISSING;
    BsonDocument result = new BsonDocument();
    String field = "n";
    if (Values.at(last, List.of("$count")) instanceof BsonString name) {
      field = name.getValue();
    } else if (last.equals(COUNT_DOCUMENTS)) {
      result.put("_id", Values.of(1));
    } else {
      return Optional.empty();
    }
    OptionalLong count = request.count(split.selection());
    return count.isEmpty()
        ? Optional.empty()
        : Optional.of(
            count.getAsLong() == 0
                ? Stream.empty()
                : Stream.of(result.append(field, Numbers.narrow(count.getAsLong()))));
  }

  private static Cursors.Results watch(
      Request request, BsonValue given, Pipeline pipeline, List<BsonValue> stages) {
    Fields options =
        Fields.of(
            "$changeStream",
            given,
            "fullDocument fullDocumentBeforeChange resumeAfter startAfter startAtOperationTime allChangesForCluster showExpandedEvents");
    Pipeline.Stage rest = pipeline.compile(stages);
    Code.INVALID_OPTIONS.unless(
        stages.stream().map(Values::onlyName).allMatch(OF_CHANGES::contains)
            && !request.isInTransaction(),
        "a change stream cannot run in a transaction, and allows only stages that filter or reshape single events");
    Code.NOT_IMPLEMENTED.unless(
        request.server.foreign.keySet().stream()
            .noneMatch(foreign -> foreign.database().equals(request.database)),
        "change streams are not supported on this database");
    Namespace watched =
        request.subject().isString()
            ? request.namespace()
            : Namespace.of(options.flag("allChangesForCluster") ? "." : request.database + ".");
    request.account.require(
        Account.Right.READ, watched.database().isEmpty() ? Account.ANY : watched.database());
    request.catalog().views().reject(watched);
    ChangeStream changes = new ChangeStream(request.server.store, watched, options);
    Supplier<@Nullable BsonDocument> next =
        () -> {
          BsonDocument event =
              request
                  .memory
                  .scoped(() -> rest.apply(LazyStreams.stream(changes::next)).findFirst())
                  .orElse(null);
          Code.CHANGE_STREAM_FATAL_ERROR.unless(
              event == null || changes.token().equals(event.get("_id")),
              "a stage has changed the _id of an event, which is its resume token");
          return event;
        };
    return new Cursors.Results(
        request.subject().isString() ? watched.toString() : request.database + ".$cmd.aggregate",
        next,
        changes);
  }

  private static BsonDocument explain(Request request, BsonDocument explained) {
    Code.BAD_VALUE.unless(!explained.isEmpty(), "explain requires a command");
    Fields command = new Fields(explained.getFirstKey(), explained);
    Namespace namespace = Namespace.checked(request.database, command.text(command.of()));
    Context context = request.context(command);
    Selection selection =
        switch (command.of()) {
          case "aggregate" ->
              new Pipeline(context, request).split(command.array("pipeline")).selection();
          case "update", "delete" ->
              new Selection(
                  command.array(command.of() + "s").stream()
                      .findFirst()
                      .orElseGet(BsonDocument::new)
                      .asDocument()
                      .getDocument("q"),
                  null,
                  Selection.ALL,
                  context);
          default -> selection(new Hints(request, namespace, command), context);
        };
    BsonDocument answer =
        Values.document(
            "explainVersion",
            "1",
            "queryPlanner",
            Values.document(
                "namespace",
                namespace.toString(),
                "parsedQuery",
                selection.filter(),
                "winningPlan",
                plan(request, namespace, selection),
                "rejectedPlans",
                List.of()));
    if (request.command.of().equals("explain")
        && !Values.of("queryPlanner").equals(request.command.all().get("verbosity"))) {
      long start = System.nanoTime();
      long count =
          request
              .find(namespace.collection(), selection)
              .limit(selection.wanted())
              .skip(command.count("skip", 0))
              .count();
      answer.put(
          "executionStats",
          Values.document(
              "executionSuccess",
              true,
              "nReturned",
              Numbers.narrow(count),
              "executionTimeMillis",
              Numbers.narrow((System.nanoTime() - start) / 1_000_000)));
    }
    return answer;
  }

  /// Returns the plan of a query. For a view, it is that of the query on its collection.
  private static BsonDocument plan(Request request, Namespace namespace, Selection selection) {
    View view = request.views.get(namespace.collection());
    if (view == null) {
      return plan(
          request.server.store.explain(namespace, request.bindText(namespace, selection)),
          selection);
    }
    request.views.check(namespace.collection(), List.of(), view.collation());
    return plan(
        request,
        new Namespace(namespace.database(), view.source()),
        request.views.split(view, selection).selection());
  }

  private static BsonDocument plan(@Nullable Explanation plan, Selection selection) {
    if (plan == null) {
      return Values.document("stage", "IDHACK");
    }
    BsonDocument found =
        switch (plan.plan()) {
          case "scan" -> Values.document("stage", "COLLSCAN");
          case "ids" -> Values.document("stage", "EOF");
          default ->
              Values.document(
                  "stage",
                  "FETCH",
                  "inputStage",
                  Values.document(
                      "stage",
                      plan.index().isEmpty() ? "OR" : "IXSCAN",
                      "indexName",
                      plan.index(),
                      "ranges",
                      plan.ranges(),
                      "estimate",
                      plan.estimatedRows()));
        };
    return selection.sorts() && !plan.sort().equals("by index")
        ? Values.document("stage", "SORT", "inputStage", found)
        : found;
  }
}
