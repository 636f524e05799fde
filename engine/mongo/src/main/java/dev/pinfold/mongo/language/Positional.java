package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.function.Predicate;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// Resolves the positional operator `$` to the first array element that matches the filter's
/// conditions on that array.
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
    // If no element matches all conditions, the later conditions take precedence.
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
        "the filter matched no array element for the positional operator in " + prefix + "$");
  }
}
