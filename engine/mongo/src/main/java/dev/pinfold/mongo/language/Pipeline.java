package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonValue;

/// Runs an aggregation pipeline. Documents are streamed, and those that a stage must buffer count
/// against the context's memory budget.
///
/// @param collections reads the collections of the same database by name
public record Pipeline(
    Context context, BiFunction<String, Selection, Stream<BsonDocument>> collections) {
  static final int STAGES_MAX = 200;

  /// Limits on sub-pipelines, which bound the depth of the call stack.
  private static final int ALL_STAGES_MAX = 500;
  private static final int NESTING_MAX = 20;

  /// A compiled stage.
  public interface Stage extends UnaryOperator<Stream<BsonDocument>> {}

  /// The query for the collection, and the remaining stages.
  public record Split(Selection selection, List<BsonValue> rest) {}

  /// Moves leading `$match` and `$sort` stages into the collection query, which can use indexes.
  public Split split(List<BsonValue> stages) {
    List<BsonValue> filters =
        stages.stream()
            .takeWhile(stage -> Values.onlyName(stage).equals("$match"))
            .map(Pipeline::argument)
            .toList();
    List<BsonValue> rest = stages.subList(filters.size(), stages.size());
    BsonDocument sort = new BsonDocument();
    if (begins(rest, "$sort")) {
      sort = argument(rest.getFirst()).asDocument();
      rest = rest.subList(1, rest.size());
    } else if (begins(rest, "$count")
        || (begins(rest, "$group")
            && Grouping.isOrderless(argument(rest.getFirst()).asDocument()))) {
      sort = null;
    }
    return new Split(
        new Selection(
            filters.isEmpty() ? new BsonDocument() : Values.document("$and", filters),
            sort,
            wanted(rest),
            context),
        rest);
  }

  /// Runs the stages on a collection. The caller must close the stream.
  public Stream<BsonDocument> run(String collection, List<BsonValue> stages) {
    Split split = split(stages);
    Stage rest = compile(split.rest());
    Stream<BsonDocument> source = collections.apply(collection, split.selection());
    return rest.apply(source).onClose(source::close);
  }

  private static boolean begins(List<BsonValue> stages, String name) {
    return !stages.isEmpty() && Values.onlyName(stages.getFirst()).equals(name);
  }

  private static BsonValue argument(BsonValue stage) {
    return Values.at(stage, List.of(Values.onlyName(stage)));
  }

  /// Returns how many input documents the stages need at most.
  private static long wanted(List<BsonValue> stages) {
    boolean skips = begins(stages, "$skip");
    List<BsonValue> rest = stages.subList(skips ? 1 : 0, stages.size());
    long sum =
        begins(rest, "$limit")
            ? Numbers.count(argument(rest.getFirst()))
                + (skips ? Numbers.count(argument(stages.getFirst())) : 0)
            : -1;
    return sum < 0 ? Selection.ALL : sum;
  }

  public Stage compile(List<BsonValue> stages) {
    Code.FAILED_TO_PARSE.unless(
        stages.size() <= STAGES_MAX, "a pipeline can have at most " + STAGES_MAX + " stages");
    Code.FAILED_TO_PARSE.unless(
        total(stages, 0) <= ALL_STAGES_MAX,
        "a pipeline and its sub-pipelines can have at most " + ALL_STAGES_MAX + " stages together");
    List<Stage> all =
        IntStream.range(0, stages.size())
            .mapToObj(
                at ->
                    stage(
                        Values.onlyName(stages.get(at)),
                        argument(stages.get(at)),
                        stages.subList(at + 1, stages.size())))
            .toList();
    return source -> {
      Operation.progress((1L + all.size()) * Operation.STEP);
      Stream<BsonDocument> documents = source;
      for (Stage stage : all) {
        documents = stage.apply(documents);
      }
      return documents;
    };
  }

  /// Counts stages, including those of sub-pipelines.
  private static int total(List<BsonValue> stages, int depth) {
    Code.FAILED_TO_PARSE.unless(
        depth <= NESTING_MAX,
        "sub-pipelines can be nested at most " + NESTING_MAX + " levels deep");
    return stages.size()
        + stages.stream()
            .flatMap(
                stage ->
                    switch (Values.onlyName(stage)) {
                      case "$facet" -> argument(stage).asDocument().values().stream();
                      case "$lookup", "$unionWith" ->
                          Stream.of(Values.at(argument(stage), List.of("pipeline")));
                      default -> Stream.<BsonValue>empty();
                    })
            .filter(BsonValue::isArray)
            .mapToInt(inner -> total(inner.asArray(), depth + 1))
            .sum();
  }

  private Stage stage(String name, BsonValue given, List<BsonValue> rest) {
    return switch (name) {
      case "$match" -> new Selection(given.asDocument(), null, Selection.ALL, context)::matching;
      case "$sort" ->
          documents -> new Sorting(given.asDocument(), context).first(wanted(rest), documents);
      case "$skip" -> documents -> documents.skip(Numbers.count(given));
      case "$limit" -> {
        Code.BAD_VALUE.unless(Numbers.count(given) > 0, "$limit must be positive");
        yield documents -> documents.limit(Numbers.count(given));
      }
      case "$count" ->
          documents ->
              LongStream.of(documents.count())
                  .filter(count -> count > 0)
                  .mapToObj(count -> new BsonDocument(Values.text(given), Numbers.narrow(count)));
      case "$group" -> new Grouping(given.asDocument(), context);
      case "$sortByCount" ->
          compile(
              List.of(
                  Values.document(
                      "$group", Values.document("_id", given, "count", Values.document("$sum", 1))),
                  Values.document("$sort", Values.document("count", -1))));
      case "$unwind" ->
          new Unwinding(
              Fields.of(
                  name,
                  given.isString() ? Values.document("path", given) : given,
                  "path includeArrayIndex preserveNullAndEmptyArrays"),
              context);
      case "$sample" -> sample(Numbers.count(Fields.of(name, given, "size").value("size")));
      case "$facet" -> facet(given.asDocument());
      case "$unionWith" -> {
        Fields union =
            Fields.of(
                name, given.isString() ? Values.document("coll", given) : given, "coll pipeline");
        yield documents ->
            Stream.concat(documents, run(union.text("coll"), union.array("pipeline")));
      }
      default -> {
        UnaryOperator<BsonDocument> each =
            name.equals("$lookup")
                ? lookup(Fields.of(name, given, "from as localField foreignField let pipeline"))
                : reshaping(name, given, context);
        yield documents -> documents.map(each).map(context.memory()::carry);
      }
    };
  }

  /// Compiles a stage that transforms each document into one document.
  static UnaryOperator<BsonDocument> reshaping(String name, BsonValue given, Context context) {
    return switch (name) {
      case "$project" -> Projection.of(given.asDocument(), null, context);
      case "$set", "$addFields" -> Projection.adding(given.asDocument(), context);
      case "$unset" -> {
        BsonDocument without = new BsonDocument();
        (given.isArray() ? given.asArray() : List.of(given))
            .forEach(path -> without.put(Values.text(path), Numbers.ZERO));
        yield Projection.of(without, null, context);
      }
      case "$replaceRoot" ->
          reshaping("$replaceWith", Fields.of(name, given, "newRoot").value("newRoot"), context);
      case "$replaceWith" -> {
        Expression root = Expressions.compile(given, context);
        yield document -> root.of(document).asDocument();
      }
      default ->
          throw Code.UNKNOWN_STAGE.of(
              "pipeline stage " + name + " is unsupported or not allowed at this position");
    };
  }

  /// Samples by sorting on a random key.
  private Stage sample(long size) {
    Sorting byChance = new Sorting(Values.document("key", 1), context);
    return documents ->
        byChance
            .first(
                size,
                documents.map(
                    document ->
                        Values.document(
                            "key", ThreadLocalRandom.current().nextLong(), "of", document)))
            .map(drawn -> drawn.getDocument("of"));
  }

  private Stage facet(BsonDocument facets) {
    return documents -> {
      List<BsonDocument> all = documents.map(context.memory()::hold).toList();
      BsonDocument made = new BsonDocument();
      facets.forEach(
          (name, stages) ->
              made.put(
                  name, Expressions.array(compile(stages.asArray()).apply(all.stream()), context)));
      return Stream.of(made);
    };
  }

  private UnaryOperator<BsonDocument> lookup(Fields given) {
    String from = given.text("from");
    List<String> as = Values.path(given.text("as"));
    boolean joins = given.has("localField") || !given.has("pipeline");
    return document -> {
      List<BsonValue> stages = new ArrayList<>(given.array("pipeline"));
      if (joins) {
        List<BsonValue> keys =
            PathResolver.elements(document, Values.path(given.text("localField")))
                .filter(key -> !Values.isMissing(key))
                .toList();
        // $in cannot be used for a stored regular expression, which it would treat as a pattern.
        BsonDocument any =
            keys.stream().anyMatch(BsonValue::isRegularExpression)
                ? Values.document(
                    "$or",
                    keys.stream()
                        .map(
                            key ->
                                Values.document(
                                    given.text("foreignField"), Values.document("$eq", key)))
                        .toList())
                : Values.document(
                    given.text("foreignField"),
                    Values.document("$in", keys.isEmpty() ? List.of(BsonNull.VALUE) : keys));
        stages.addFirst(Values.document("$match", any));
      }
      return context
          .memory()
          .scoped(
              () -> {
                Context inner =
                    context.binding(given.document("let"), context.memory().hold(document));
                try (Stream<BsonDocument> found =
                    new Pipeline(inner, collections).run(from, stages)) {
                  return Values.with(document, as, Expressions.array(found, context));
                }
              });
    };
  }
}
