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
import org.bson.BsonNull;
import org.bson.BsonValue;

/// Operators on arrays, sets and documents.
final class ArrayFunctions {
  private ArrayFunctions() {}

  static void define(Functions functions) {
    functions.total("$size", 1, 1, a -> a.array(0).size());
    functions.total("$isArray", 1, 1, a -> a.get(0).isArray());
    functions.total(
        "$in", 2, 2, a -> indexOf(a.array(1), a.get(0), 0, Integer.MAX_VALUE, a.context()) >= 0);
    functions.total(
        "$indexOfArray",
        2,
        4,
        Functions.ofSomething(
            a ->
                indexOf(
                    a.array(0),
                    a.get(1),
                    a.index(2, 0),
                    a.index(3, Integer.MAX_VALUE),
                    a.context())));
    functions.strict("$arrayElemAt", 2, 2, a -> element(a.array(0), Numbers.small(a.get(1))));
    functions.strict("$first", 1, 1, a -> element(a.array(0), 0));
    functions.strict("$last", 1, 1, a -> element(a.array(0), -1));
    functions.strict("$reverseArray", 1, 1, a -> a.array(0).getValues().reversed());
    functions.inOrder("$concatArrays", BsonValue::isArray, ArrayFunctions::joined);
    functions.total("$slice", 2, 3, ArrayFunctions::sliced);
    functions.total("$range", 2, 3, ArrayFunctions::range);
    functions.named(
        "$sortArray",
        "input sortBy",
        Functions.ofSomething(
            a -> a.array(0).stream().sorted(Sorting.ofElements(a.get(1), a.context())).toList()));
    functions.total("$anyElementTrue", 1, 1, a -> a.array(0).stream().anyMatch(Values::isTrue));
    functions.total("$allElementsTrue", 1, 1, a -> a.array(0).stream().allMatch(Values::isTrue));
    functions.inOrder("$setUnion", BsonValue::isArray, a -> a.context().collation().set(joined(a)));
    functions.inOrder("$setIntersection", BsonValue::isArray, ArrayFunctions::intersection);
    functions.strict(
        "$setDifference", 2, 2, a -> a.array(0).stream().filter(set(a, 1)::add).toList());
    functions.total("$setIsSubset", 2, 2, a -> set(a, 1).containsAll(a.array(0)));
    functions.total(
        "$setEquals",
        2,
        Functions.ANY,
        a -> {
          Set<BsonValue> first = set(a, 0);
          return IntStream.range(1, a.all().size()).allMatch(place -> first.equals(set(a, place)));
        });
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
        a -> a.get(0).isNull() ? a.get(0) : Values.at(a.get(0), List.of(a.text(1))));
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

  private static Set<BsonValue> intersection(Functions.Arguments a) {
    Set<BsonValue> common = a.all().isEmpty() ? Set.of() : set(a, 0);
    for (int place = 1; place < a.all().size(); place++) {
      common.retainAll(set(a, place));
    }
    return common;
  }

  private static BsonValue sliced(Functions.Arguments a) {
    if (Values.isNothing(a.get(0)) || Values.isNothing(a.get(1))) {
      return BsonNull.VALUE;
    }
    BsonArray array = a.array(0);
    int _ = Numbers.small(a.get(1));
    if (a.all().size() == 3 && Values.isNothing(a.get(2))) {
      return BsonNull.VALUE;
    }
    Code.BAD_VALUE.unless(a.index(2, 1) > 0, "the length of $slice must be positive");
    return slice(array, a.all().subList(1, a.all().size()));
  }

  private static BsonArray range(Functions.Arguments a) {
    int end = Numbers.small(a.get(1));
    int step = a.all().size() == 3 ? Numbers.small(a.get(2)) : 1;
    Code.BAD_VALUE.unless(step != 0, "the step of $range must not be zero");
    return Expressions.array(
        LongStream.iterate(
                Numbers.small(a.get(0)), at -> step < 0 ? at > end : at < end, at -> at + step)
            .mapToObj(Numbers::narrow),
        a.context());
  }

  private static BsonArray joined(Functions.Arguments arguments) {
    return Expressions.array(
        arguments.all().stream().flatMap(array -> array.asArray().stream()), arguments.context());
  }

  private static int indexOf(BsonArray array, BsonValue value, int from, int to, Context context) {
    return IntStream.range(from, Math.min(to, array.size()))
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
