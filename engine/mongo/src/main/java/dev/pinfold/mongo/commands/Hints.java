package dev.pinfold.mongo.commands;

import dev.pinfold.mongo.language.Context;
import dev.pinfold.mongo.language.Pipeline;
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

/// The effects of `hint` and `$natural` on the results of a statement. A hint does not choose the
/// plan, but gives unsorted results the order of its index.
record Hints(Request request, Namespace namespace, Fields statement) {
  private BsonValue hint() {
    return statement.all().get("hint", Values.MISSING);
  }

  /// Returns the filter, restricted to the documents that a hinted sparse or partial index
  /// contains, and with its `$text` condition parsed.
  BsonDocument filter(BsonDocument filter) {
    return request.bindText(namespace, restricted(filter));
  }

  /// Returns the hinted index, which is empty if the hint names none.
  private Fields index() {
    return new Fields(
        "index",
        !statement.has("hint") || Values.isOperator(hint()) || !request.catalog().has(namespace)
            ? new BsonDocument()
            : request.server.store.indexes().find(namespace, hint()).orElseGet(BsonDocument::new));
  }

  private BsonDocument restricted(BsonDocument filter) {
    Fields index = index();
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
      return sort.isEmpty() ? hintedOrder() : sort;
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

  /// Returns the key of the hinted index, in whose order MongoDB returns unsorted results.
  private BsonDocument hintedOrder() {
    BsonDocument order = Values.copy(index().document("key"));
    if (!order.values().stream().allMatch(BsonValue::isNumber)) {
      return new BsonDocument();
    }
    order.replaceAll((_, direction) -> Values.of(Numbers.real(direction) < 0 ? -1 : 1));
    return order;
  }

  /// Returns a pipeline that begins with the filter and the sort that the hint implies.
  List<BsonValue> stages(List<BsonValue> given, Context context) {
    BsonDocument filter = filter(new BsonDocument());
    BsonDocument sort = sort(new BsonDocument(), context);
    List<BsonValue> stages = new ArrayList<>(given);
    List<BsonValue> rest =
        given.stream().dropWhile(stage -> Values.onlyName(stage).equals("$match")).toList();
    if (!sort.isEmpty() && !Pipeline.isOrderless(rest) && !Pipeline.begins(rest, "$sort")) {
      stages.add(given.size() - rest.size(), Values.document("$sort", sort));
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
