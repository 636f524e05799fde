package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.function.Predicate;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// Finds the element that `$` stands for: the first that meets a filter's conditions on its array.
record Positional(BsonDocument filter, Context context) {
  int in(BsonDocument document, List<String> path) {
    String prefix = String.join(".", path) + ".";
    List<Predicate<BsonDocument>> conditions =
        Filters.conjuncts(filter)
            .filter(condition -> (condition.getKey() + ".").startsWith(prefix))
            .map(
                condition ->
                    new Filters(context)
                        .compile(new BsonDocument(condition.getKey(), condition.getValue())))
            .toList();
    List<BsonValue> elements =
        Values.at(document, path) instanceof BsonArray array ? array : List.of();
    // Where different elements meet them, the last conditions count.
    for (int from = 0; from < conditions.size(); from++) {
      for (int at = 0; at < elements.size(); at++) {
        BsonDocument alone =
            Values.with(Values.MISSING, path, Values.of(List.of(elements.get(at))));
        if (conditions.stream().skip(from).allMatch(condition -> condition.test(alone))) {
          return at;
        }
      }
    }
    throw Code.BAD_VALUE.of(
        "the filter has matched no element that " + prefix + "$ could stand for");
  }
}
