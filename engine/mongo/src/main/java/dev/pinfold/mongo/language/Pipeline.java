package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Scored;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// Runs an aggregation pipeline. Documents are streamed. Those that a stage must buffer count
/// against the context's memory budget, and sorts and groups continue on disk.
public record Pipeline(Context context, Source collections) {
  static final int STAGES_MAX = 200;

  /// Limits on sub-pipelines, which bound the depth of the call stack.
  public static final int ALL_STAGES_MAX = 500;

  private static final int NESTING_MAX = 20;

  /// The collections of one database.
  public interface Source {
    /// Finds documents in a collection. The caller must close the stream.
    Stream<BsonDocument> find(String collection, Selection selection);

    /// Returns whether a query reads a whole collection whose documents can be found by id.
    default boolean scans(String collection, Selection selection) {
      return false;
    }
  }

  /// A compiled stage.
  public interface Stage extends UnaryOperator<Stream<BsonDocument>> {}

  /// The query for the collection, and the remaining stages.
  public record Split(Selection selection, List<BsonValue> rest) {}

  /// Moves the `$match` and `$sort` stages that can come first into the collection query, which can
  /// use indexes.
  public Split split(List<BsonValue> stages) {
    List<BsonValue> filters = new ArrayList<>();
    List<BsonValue> rest = afterMatches(StageOrder.optimized(stages), filters);
    BsonDocument sort = new BsonDocument();
    if (begins(rest, "$sort")) {
      sort = argument(rest.getFirst()).asDocument();
      rest = afterMatches(rest.subList(1, rest.size()), filters);
    } else if (isOrderless(rest)) {
      sort = null;
    }
    BsonDocument facets =
        sort != null && begins(rest, "$facet")
            ? Facets.unordered(argument(rest.getFirst()).asDocument(), sort)
            : null;
    if (facets != null) {
      Sorting _ = new Sorting(Objects.requireNonNull(sort), context);
      sort = null;
      rest = new ArrayList<>(rest);
      rest.set(0, Values.document("$facet", facets));
    }
    return new Split(
        new Selection(
            filters.isEmpty() ? new BsonDocument() : Values.document("$and", filters),
            sort,
            wanted(rest),
            context),
        rest);
  }

  /// Adds the filters of leading `$match` stages to a list, and returns the other stages.
  private static List<BsonValue> afterMatches(List<BsonValue> stages, List<BsonValue> filters) {
    List<BsonValue> rest = stages;
    for (; begins(rest, "$match"); rest = rest.subList(1, rest.size())) {
      filters.add(argument(rest.getFirst()));
    }
    return rest;
  }

  /// Runs the stages on a collection. The caller must close the stream.
  public Stream<BsonDocument> run(String collection, List<BsonValue> stages) {
    return run(collection, split(stages));
  }

  /// Runs a query on a collection, and then the remaining stages. The caller must close the stream.
  public Stream<BsonDocument> run(String collection, Split split) {
    Stage rest = compile(split.rest());
    Stream<BsonDocument> source = collections.find(collection, split.selection());
    return rest.apply(source).onClose(source::close);
  }

  /// Returns whether the result of stages is independent of the order of their input.
  public static boolean isOrderless(List<BsonValue> stages) {
    return begins(stages, "$count")
        || begins(stages, "$sortByCount")
        || (begins(stages, "$group")
            && Grouping.isOrderless(argument(stages.getFirst()).asDocument()));
  }

  public static boolean begins(List<BsonValue> stages, String name) {
    return !stages.isEmpty() && Values.onlyName(stages.getFirst()).equals(name);
  }

  static BsonValue argument(BsonValue stage) {
    return Values.at(stage, List.of(Values.onlyName(stage)));
  }

  /// Returns how many input documents the stages need at most.
  static long wanted(List<BsonValue> stages) {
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
    return chain(each(stages, (_, stage) -> stage));
  }

  /// Compiles each stage, and passes it with its name through a function.
  private List<Stage> each(List<BsonValue> stages, BiFunction<String, Stage, Stage> adapt) {
    return IntStream.range(0, stages.size())
        .mapToObj(at -> {
          String name = Values.onlyName(stages.get(at));
          return adapt.apply(
              name, stage(name, argument(stages.get(at)), stages.subList(at + 1, stages.size())));
        })
        .toList();
  }

  /// Returns a stage that runs stages in turn. Closing its output closes the output of each.
  static Stage chain(List<Stage> stages) {
    return source -> {
      Operation.progress((1L + stages.size()) * Operation.STEP);
      List<Stream<BsonDocument>> outputs = new ArrayList<>(stages.size());
      Stream<BsonDocument> documents = source;
      for (Stage stage : stages) {
        documents = stage.apply(documents);
        outputs.add(documents);
      }
      return documents.onClose(() -> outputs.forEach(Stream::close));
    };
  }

  /// Counts stages, including those of sub-pipelines.
  private static int total(List<BsonValue> stages, int depth) {
    Code.FAILED_TO_PARSE.unless(
        depth <= NESTING_MAX,
        "sub-pipelines can be nested at most " + NESTING_MAX + " levels deep");
    return stages.size()
        + stages.stream()
            .flatMap(stage ->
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
      case "$match" -> {
        Predicate<BsonDocument> matches = new Filters(context).compile(given);
        yield documents ->
            documents.filter(document -> {
              Operation.progress(Operation.STEP);
              return matches.test(document);
            });
      }
      case "$sort" -> new Sorting(given.asDocument(), context).first(wanted(rest));
      case "$skip" -> new Facets.Window(Numbers.count(given), Selection.ALL);
      case "$limit" -> {
        Code.BAD_VALUE.unless(Numbers.count(given) > 0, "$limit must be positive");
        yield new Facets.Window(0, Numbers.count(given));
      }
      case "$count" -> count(Values.text(given));
      case "$group" -> new Grouping(given.asDocument(), context);
      case "$setWindowFields" -> new WindowFields(given, context).first(wanted(rest));
      case "$sortByCount" ->
          new Grouping(Values.document("_id", given, "count", Values.document("$sum", 1)), context)
              .followedBy(new Sorting(Values.document("count", -1), context).first(wanted(rest)));
      case "$unwind" ->
          new Unwinding(
              Fields.of(
                  name,
                  given.isString() ? Values.document("path", given) : given,
                  "path includeArrayIndex preserveNullAndEmptyArrays"),
              context);
      case "$sample" -> sample(Numbers.count(Fields.of(name, given, "size").value("size")));
      case "$facet" -> facet(given.asDocument());
      case "$lookup" -> perDocument(new Lookup(given, this));
      case "$graphLookup" -> perDocument(new GraphLookup(given, this));
      case "$unionWith" -> {
        Fields union =
            Fields.of(
                name, given.isString() ? Values.document("coll", given) : given, "coll pipeline");
        yield documents ->
            Stream.concat(documents, run(union.text("coll"), union.array("pipeline")));
      }
      default -> perDocument(reshaping(name, given, context));
    };
  }

  private Stage perDocument(UnaryOperator<BsonDocument> each) {
    return documents ->
        documents.map(
            document -> context.memory().carry(Scored.inherit(document, each.apply(document))));
  }

  /// Compiles a stage that transforms each document into one document.
  static UnaryOperator<BsonDocument> reshaping(String name, BsonValue given, Context context) {
    return switch (name) {
      case "$project" -> Projection.of(given.asDocument(), null, context);
      case "$set", "$addFields" -> Projection.adding(given.asDocument(), context);
      case "$unset" -> {
        BsonDocument without = new BsonDocument();
        for (BsonValue path : given.isArray() ? given.asArray() : List.of(given)) {
          Code.BAD_VALUE.unless(
              without.put(Values.text(path), Numbers.ZERO) == null, "$unset names a path twice");
        }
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
              "Unrecognized pipeline stage name: '"
                  + name
                  + "' is unsupported or not allowed at this position");
    };
  }

  private static BlockingStage count(String field) {
    return () ->
        new BlockingStage.Run() {
          private long count;

          @Override
          public void add(BsonDocument document) {
            count++;
          }

          @Override
          public Stream<BsonDocument> results() {
            return Stream.ofNullable(
                count == 0 ? null : new BsonDocument(field, Numbers.narrow(count)));
          }
        };
  }

  /// Samples by sorting on a random key.
  private Stage sample(long size) {
    return new Sorting(Values.document("key", 1), context)
        .first(size)
        .around(
            document ->
                Scored.inherit(
                    document,
                    Values.document("key", ThreadLocalRandom.current().nextLong(), "of", document)),
            drawn -> drawn.map(each -> Scored.inherit(each, each.getDocument("of"))));
  }

  private Stage facet(BsonDocument facets) {
    Code.FAILED_TO_PARSE.unless(!facets.isEmpty(), "$facet requires at least one sub-pipeline");
    context.memory().reserve((long) facets.size() * Facets.BRANCH_BYTES);
    Map<String, List<Stage>> branches = new LinkedHashMap<>();
    facets.forEach((name, stages) -> branches.put(name, each(stages.asArray(), Facets::ofBranch)));
    return new Facets(branches, context);
  }
}
