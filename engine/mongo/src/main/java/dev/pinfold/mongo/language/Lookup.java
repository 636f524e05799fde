package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// The `$lookup` stage. It queries the other collection for each document. If these queries scan
/// that collection, it indexes the foreign field in memory. For use by one thread at a time.
final class Lookup implements UnaryOperator<BsonDocument> {
  /// Building the index costs about as much as this number of scans.
  private static final int SCANS_MAX = 4;

  private final Fields given;
  private final Pipeline pipeline;
  private final Context context;
  private final String from;
  private final List<String> as;
  private long joined;

  /// The ids of the foreign documents by the values of their field, or null without an index.
  private @Nullable Map<BsonValue, List<BsonValue>> index;

  Lookup(BsonValue specification, Pipeline pipeline) {
    this.given =
        Fields.of("$lookup", specification, "from as localField foreignField let pipeline");
    this.pipeline = pipeline;
    this.context = pipeline.context();
    this.from = given.text("from");
    this.as = Values.path(given.text("as"));
  }

  @Override
  public BsonDocument apply(BsonDocument document) {
    List<BsonValue> stages = new ArrayList<>(given.array("pipeline"));
    if (given.has("localField") || !given.has("pipeline")) {
      stages.addFirst(Values.document("$match", join(document)));
    }
    return context
        .memory()
        .scoped(() -> {
          Context inner = context.binding(given.document("let"), context.memory().hold(document));
          try (Stream<BsonDocument> found =
              new Pipeline(inner, pipeline.collections()).run(from, stages)) {
            return Values.with(document, as, Expressions.array(found, context));
          }
        });
  }

  /// Returns the filter for the foreign documents that join a document.
  private BsonDocument join(BsonDocument document) {
    List<BsonValue> local =
        PathResolver.elements(document, Values.path(given.text("localField")))
            .filter(key -> !Values.isMissing(key))
            .toList();
    List<BsonValue> keys = local.isEmpty() ? List.of(BsonNull.VALUE) : local;
    String field = given.text("foreignField");
    // $in cannot be used for a stored regular expression, which it would treat as a pattern.
    BsonDocument filter =
        keys.stream().anyMatch(BsonValue::isRegularExpression)
            ? Values.document(
                "$or",
                keys.stream()
                    .map(key -> Values.document(field, Values.document("$eq", key)))
                    .toList())
            : Values.document(field, Values.document("$in", keys));
    if (joined++ == SCANS_MAX
        && context.memory().scoped(() -> pipeline.collections().scans(from, unordered(filter)))) {
      index = build(Values.path(field));
    }
    Map<BsonValue, List<BsonValue>> known = index;
    if (known == null) {
      return filter;
    }
    List<BsonValue> ids =
        context.collation().set(keys).stream()
            .flatMap(key -> known.getOrDefault(Values.orNull(key), List.of()).stream())
            .toList();
    return Values.document(
        "$and", List.of(Values.document("_id", Values.document("$in", ids)), filter));
  }

  private Selection unordered(BsonDocument filter) {
    return new Selection(filter, null, Selection.ALL, context);
  }

  /// Returns the index, or null if it exceeds the memory of a stage.
  private @Nullable Map<BsonValue, List<BsonValue>> build(List<String> field) {
    MemoryBudget memory = context.memory();
    Map<BsonValue, List<BsonValue>> ids = new TreeMap<>(context.collation());
    long bytes = 0;
    try (Stream<BsonDocument> foreign =
        pipeline.collections().find(from, unordered(new BsonDocument()))) {
      for (Iterator<BsonDocument> each = foreign.iterator(); each.hasNext(); ) {
        BsonDocument document = each.next();
        BsonValue id = document.get("_id", Values.MISSING);
        for (BsonValue key : keys(document, field)) {
          long more = MemoryBudget.sizeOf(key) + MemoryBudget.sizeOf(id) + MemoryBudget.FIELD_BYTES;
          if (bytes + more > memory.bufferBytes() || !memory.tryReserve(more)) {
            memory.release(bytes);
            return null;
          }
          bytes += more;
          ids.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(id);
        }
      }
    }
    return ids;
  }

  /// Returns every value that an equality on a path can match in a document.
  private static List<BsonValue> keys(BsonDocument document, List<String> path) {
    return PathResolver.ends(document, path).stream()
        .flatMap(end ->
            end.isArray() ? Stream.concat(Stream.of(end), end.asArray().stream()) : Stream.of(end))
        .map(Values::orNull)
        .toList();
  }
}
