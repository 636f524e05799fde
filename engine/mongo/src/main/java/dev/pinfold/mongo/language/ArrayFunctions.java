package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// Operators on arrays, sets and documents.
final class ArrayFunctions {
  private ArrayFunctions() {}

  static void define(Functions functions) {
    functions.total("$size", 1, 1, a -> a.array(0).size());
    functions.total("$isArray", 1, 1, a -> a.get(0).isArray());
    functions.total("$in", 2, 2, a -> indexOf(a.array(1), a.get(0), a.context()) >= 0);
    functions.total(
        "$indexOfArray",
        2,
        2,
        Functions.ofSomething(a -> indexOf(a.array(0), a.get(1), a.context())));
    functions.strict("$arrayElemAt", 2, 2, a -> element(a.array(0), a.whole(1, 0)));
    functions.strict("$first", 1, 1, a -> element(a.array(0), 0));
    functions.strict("$last", 1, 1, a -> element(a.array(0), -1));
    functions.strict("$reverseArray", 1, 1, a -> a.array(0).getValues().reversed());
    functions.strict("$concatArrays", 0, Functions.ANY, ArrayFunctions::joined);
    functions.strict("$slice", 2, 3, a -> slice(a.array(0), a.all().subList(1, a.all().size())));
    functions.total(
        "$range",
        2,
        3,
        a ->
            Expressions.array(
                LongStream.iterate(
                        a.whole(0, 0),
                        at -> a.whole(2, 1) < 0 ? at > a.whole(1, 0) : at < a.whole(1, 0),
                        at -> at + a.whole(2, 1))
                    .mapToObj(Numbers::narrow),
                a.context()));
    functions.named(
        "$sortArray",
        "input sortBy",
        Functions.ofSomething(
            a -> a.array(0).stream().sorted(Sorting.ofElements(a.get(1), a.context())).toList()));
    functions.total("$anyElementTrue", 1, 1, a -> a.array(0).stream().anyMatch(Values::isTrue));
    functions.total("$allElementsTrue", 1, 1, a -> a.array(0).stream().allMatch(Values::isTrue));
    functions.strict("$setUnion", 0, Functions.ANY, a -> a.context().collation().set(joined(a)));
    functions.strict(
        "$setIntersection", 2, 2, a -> set(a, 0).stream().filter(set(a, 1)::contains).toList());
    functions.strict(
        "$setDifference", 2, 2, a -> a.array(0).stream().filter(set(a, 1)::add).toList());
    functions.total("$setIsSubset", 2, 2, a -> set(a, 1).containsAll(a.array(0)));
    functions.total("$setEquals", 2, 2, a -> set(a, 0).equals(set(a, 1)));
    functions.strict(
        "$objectToArray",
        1,
        1,
        a ->
            a.get(0).asDocument().entrySet().stream()
                .map(member -> Values.document("k", member.getKey(), "v", member.getValue()))
                .toList());
    functions.strict("$arrayToObject", 1, 1, a -> object(a.array(0)));
    functions.named(
        "$getField",
        "input field",
        Functions.ofSomething(a -> Values.at(a.get(0), List.of(a.text(1)))));
    functions.named(
        "$setField",
        "input field value",
        Functions.ofSomething(
            a -> Values.with(a.get(0).asDocument(), List.of(a.text(1)), a.get(2))));
    for (String name :
        List.of("$sum", "$avg", "$min", "$max", "$stdDevPop", "$stdDevSamp", "$mergeObjects")) {
      functions.total(
          name,
          0,
          Functions.ANY,
          a -> {
            Accumulator accumulator = Accumulator.of(name, a.context().collation());
            (a.all().size() == 1 && a.get(0).isArray() ? a.array(0) : a.all())
                .forEach(accumulator::add);
            return accumulator.result();
          });
    }
  }

  private static Set<BsonValue> set(Functions.Arguments arguments, int place) {
    return arguments.context().collation().set(arguments.array(place));
  }

  private static BsonArray joined(Functions.Arguments arguments) {
    return Expressions.array(
        arguments.all().stream().flatMap(array -> array.asArray().stream()), arguments.context());
  }

  private static int indexOf(BsonArray array, BsonValue value, Context context) {
    return IntStream.range(0, array.size())
        .filter(at -> context.collation().compare(array.get(at), value) == 0)
        .findFirst()
        .orElse(-1);
  }

  private static BsonValue element(BsonArray array, long position) {
    long at = position < 0 ? array.size() + position : position;
    return at >= 0 && at < array.size() ? array.get((int) at) : Values.MISSING;
  }

  /// @param bounds a count from the start (from the end if negative), or a position and a count
  static BsonArray slice(List<BsonValue> array, List<BsonValue> bounds) {
    long first = Numbers.whole(bounds.getFirst());
    long start = first < 0 ? array.size() + first : first;
    int from = bounds.size() == 1 && first >= 0 ? 0 : Math.clamp(start, 0, array.size());
    long count = bounds.size() == 1 ? Math.abs(first) : Numbers.count(bounds.getLast());
    return new BsonArray(array.subList(from, from + Math.clamp(count, 0, array.size() - from)));
  }

  private static BsonDocument object(BsonArray pairs) {
    BsonDocument object = new BsonDocument();
    for (BsonValue pair : pairs) {
      List<BsonValue> both =
          pair.isArray()
              ? pair.asArray()
              : Stream.of("k", "v").map(Fields.of("$arrayToObject", pair, "k v")::value).toList();
      Code.BAD_VALUE.unless(both.size() == 2, "$arrayToObject requires key-value pairs");
      object.put(Values.text(both.getFirst()), both.getLast());
    }
    return object;
  }
}
