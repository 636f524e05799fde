package dev.pinfold.mongo.commands;

import dev.pinfold.mongo.language.Context;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.store.Ids;
import dev.pinfold.mongo.store.Namespace;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// The effects of `hint` and `$natural` on the results of a statement. Hints do not affect the
/// plan.
record Hints(Request request, Namespace namespace, Fields statement) {
  private BsonValue hint() {
    return statement.all().get("hint", Values.MISSING);
  }

  /// Returns the filter, restricted to the documents that a hinted sparse or partial index
  /// contains.
  BsonDocument filter(BsonDocument filter) {
    if (!statement.has("hint") || Values.isOperator(hint()) || !request.catalog().has(namespace)) {
      return filter;
    }
    Fields index =
        new Fields(
            "index",
            request.server.store.indexes().find(namespace, hint()).orElseGet(BsonDocument::new));
    BsonDocument contained =
        index.flag("sparse")
            ? Values.document(
                "$or",
                index.document("key").keySet().stream()
                    .map(path -> Values.document(path, Values.document("$exists", true)))
                    .toList())
            : index.document("partialFilterExpression");
    // A double negation does not affect the positional operator or the document of an upsert.
    return contained.isEmpty()
        ? filter
        : Values.document(
            "$and", List.of(filter), "$nor", List.of(Values.document("$nor", List.of(contained))));
  }

  /// Returns the sort. The natural order becomes the order of `_id` if the ids are ObjectIds, which
  /// ascend, or if the insertion order is not available.
  BsonDocument sort(BsonDocument sort, Context context) {
    BsonValue direction = Values.at(sort.isEmpty() ? hint() : sort, List.of("$natural"));
    if (Values.isMissing(direction)) {
      return sort;
    }
    Code.BAD_VALUE.unless(sort.size() <= 1, "$natural must be the only key of a sort");
    boolean backward = Numbers.real(direction) < 0;
    // A forward hint usually only asks for a full scan.
    if (backward || !sort.isEmpty()) {
      List<BsonValue> ends =
          Stream.of(1, -1).flatMap(end -> firstId(end, context).stream()).toList();
      if (!ends.stream().allMatch(BsonValue::isObjectId)
          && !request.server.database.isSharded()
          && !request.isInTransaction()
          && request.catalog().has(namespace)) {
        return Values.document("$natural", direction);
      }
      Code.NOT_IMPLEMENTED.unless(
          !backward
              || ends.stream().allMatch(BsonValue::isObjectId)
              || ends.stream().allMatch(BsonValue::isNumber),
          "in a transaction or a sharded cluster, $natural: -1 requires ids that are all ObjectIds or all numbers; sort by a field instead");
    }
    return Values.document("_id", direction);
  }

  /// Returns a pipeline that begins with the filter and the sort that the hint implies.
  List<BsonValue> stages(List<BsonValue> given, Context context) {
    BsonDocument filter = filter(new BsonDocument());
    BsonDocument sort = sort(new BsonDocument(), context);
    List<BsonValue> stages = new ArrayList<>(given);
    if (!sort.isEmpty()) {
      stages.addFirst(Values.document("$sort", sort));
    }
    if (!filter.isEmpty()) {
      stages.addFirst(Values.document("$match", filter));
    }
    return stages;
  }

  private Optional<BsonValue> firstId(int direction, Context context) {
    try (Stream<BsonDocument> found =
        request.find(
            namespace.collection(),
            new Selection(new BsonDocument(), Values.document("_id", direction), 1, context))) {
      return found.findFirst().map(Ids::of);
    }
  }
}
