package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// The `$graphLookup` stage: a breadth-first search that queries the collection for a batch of
/// values at a time.
final class GraphLookup implements UnaryOperator<BsonDocument> {
  private static final int BATCH = 200;

  private final Pipeline pipeline;
  private final Context context;
  private final String from;
  private final Expression start;
  private final List<String> connectFrom;
  private final String connectTo;
  private final List<String> as;
  private final @Nullable List<String> depthField;
  private final long depthMax;
  private final BsonDocument restriction;

  GraphLookup(BsonValue specification, Pipeline pipeline) {
    Fields given =
        Fields.of(
            "$graphLookup",
            specification,
            "from startWith connectFromField connectToField as maxDepth depthField restrictSearchWithMatch");
    this.pipeline = pipeline;
    this.context = pipeline.context();
    this.from = given.text("from");
    this.start = Expressions.compile(given.value("startWith"), context);
    this.connectFrom = path(given, "connectFromField");
    this.connectTo = String.join(".", path(given, "connectToField"));
    this.as = path(given, "as");
    this.depthField = given.has("depthField") ? path(given, "depthField") : null;
    this.depthMax = given.count("maxDepth", Long.MAX_VALUE);
    this.restriction = given.document("restrictSearchWithMatch");
    Predicate<BsonDocument> _ = new Filters(context).compile(restriction);
  }

  private static List<String> path(Fields given, String name) {
    List<String> path = Values.path(given.text(name));
    Code.FAILED_TO_PARSE.unless(
        !path.contains("") && !path.getFirst().startsWith("$"),
        "$graphLookup." + name + " must be a field path without a leading $");
    return path;
  }

  @Override
  public BsonDocument apply(BsonDocument document) {
    return context
        .memory()
        .scoped(() -> Values.with(document, as, search(context.memory().hold(document))));
  }

  private BsonArray search(BsonDocument document) {
    MemoryBudget memory = context.memory();
    Set<BsonValue> queried = new TreeSet<>(context.collation());
    Predicate<BsonValue> isNew = value -> !Values.isMissing(value) && queried.add(value);
    Set<BsonValue> visited = new TreeSet<>(Collation.SIMPLE);
    BsonArray found = new BsonArray();
    BsonValue first = memory.hold(start.of(document));
    List<BsonValue> frontier =
        (first.isArray() ? first.asArray().stream() : Stream.of(first)).filter(isNew).toList();
    for (long depth = 0; depth <= depthMax && !frontier.isEmpty(); depth++) {
      List<BsonValue> next = new ArrayList<>();
      for (int at = 0; at < frontier.size(); at += BATCH) {
        for (BsonDocument each :
            unvisited(frontier.subList(at, Math.min(frontier.size(), at + BATCH)), visited)) {
          int known = next.size();
          PathResolver.elements(each, connectFrom).filter(isNew).forEach(next::add);
          memory.reserve((1L + next.size() - known) * MemoryBudget.FIELD_BYTES);
          found.add(
              memory.hold(
                  depthField == null ? each : Values.with(each, depthField, Values.of(depth))));
        }
      }
      frontier = next;
    }
    return found;
  }

  /// Returns the documents that connect to one of the values, and adds their ids to the visited.
  private List<BsonDocument> unvisited(List<BsonValue> values, Set<BsonValue> visited) {
    Operation.check();
    // $in would treat a regular expression as a pattern, and null as a missing field.
    List<BsonDocument> alternatives = new ArrayList<>();
    List<BsonValue> plain = new ArrayList<>();
    for (BsonValue value : values) {
      if (value.isNull() || value.isRegularExpression() || Values.isOperator(value)) {
        alternatives.add(
            Values.document(connectTo, Values.document("$eq", value, "$exists", true)));
      } else {
        plain.add(value);
      }
    }
    if (!plain.isEmpty()) {
      alternatives.add(Values.document(connectTo, Values.document("$in", plain)));
    }
    BsonDocument connected =
        alternatives.size() == 1 ? alternatives.getFirst() : Values.document("$or", alternatives);
    Selection selection =
        new Selection(
            Values.document("$and", List.of(connected, restriction)), null, Selection.ALL, context);
    return context
        .memory()
        .scoped(() -> {
          try (Stream<BsonDocument> matches = pipeline.collections().find(from, selection)) {
            // A view may have removed the ids.
            return matches
                .filter(each -> visited.add(each.get("_id", each)))
                .map(context.memory()::hold)
                .toList();
          }
        });
  }
}
