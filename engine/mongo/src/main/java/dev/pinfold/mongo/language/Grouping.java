package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonValue;

/// The `$group` stage. Groups are returned in the order of their ids.
final class Grouping implements Pipeline.Stage {
  private record Column(String name, String accumulator, Expression value) {}

  private final BsonDocument given;
  private final Context context;
  private final Expression id;
  private final List<Column> columns = new ArrayList<>();

  Grouping(BsonDocument given, Context context) {
    this.given = given;
    this.context = context;
    this.id = id(new Fields("$group", given).value("_id"), context);
    given.forEach(
        (name, value) -> {
          if (!name.equals("_id")) {
            String accumulator = Values.onlyName(value);
            columns.add(
                new Column(
                    name,
                    accumulator,
                    Expressions.compile(Values.at(value, List.of(accumulator)), context)));
          }
        });
    List<Accumulator> _ = accumulators();
  }

  /// Compiles the group key. In a key with a single field, a missing value counts as null.
  private static Expression id(BsonValue given, Context context) {
    if (given instanceof BsonDocument fields && fields.size() == 1 && !Values.isOperator(given)) {
      String name = fields.getFirstKey();
      return Expressions.compile(
          Values.document(
              name,
              Values.document(
                  "$ifNull", List.of(fields.get(name, Values.MISSING), BsonNull.VALUE))),
          context);
    }
    return Expressions.compile(given, context);
  }

  /// Returns whether the result is independent of the input order.
  static boolean isOrderless(BsonDocument given) {
    return given.entrySet().stream()
        .allMatch(
            column ->
                column.getKey().equals("_id")
                    || Set.of("$sum", "$count", "$avg", "$min", "$max")
                        .contains(Values.onlyName(column.getValue())));
  }

  private List<Accumulator> accumulators() {
    return columns.stream()
        .map(column -> Accumulator.of(column.accumulator(), context.collation()))
        .toList();
  }

  @Override
  public Stream<BsonDocument> apply(Stream<BsonDocument> documents) {
    Map<BsonValue, List<Accumulator>> groups = new TreeMap<>(context.collation());
    documents.forEachOrdered(
        document -> {
          List<Accumulator> group =
              groups.computeIfAbsent(
                  Values.orNull(id.of(document)),
                  key -> {
                    // The accumulators use about as much memory as their specification.
                    context.memory().hold(given);
                    context.memory().hold(key);
                    return accumulators();
                  });
          for (int i = 0; i < columns.size(); i++) {
            BsonValue value = columns.get(i).value().of(document);
            context.memory().reserve(group.get(i).add(value));
          }
        });
    return groups.entrySet().stream()
        .map(
            group -> {
              BsonDocument made = new BsonDocument("_id", group.getKey());
              for (int i = 0; i < columns.size(); i++) {
                made.put(columns.get(i).name(), group.getValue().get(i).result());
              }
              return made;
            });
  }
}
