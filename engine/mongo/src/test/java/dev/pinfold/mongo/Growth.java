package dev.pinfold.mongo;

import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;

/// One way to make a valid example larger.
///
/// @param name the dimension and the place in the example
/// @param sizes the sizes to try, each ten times the one before
record Growth(String name, List<Integer> sizes, IntFunction<BsonValue> grown) {
  private static final List<Integer> LENGTHS =
      List.of(100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000);
  private static final List<Integer> COUNTS = List.of(5, 50, 500, 5_000, 50_000, 500_000);
  private static final List<Integer> DEPTHS = List.of(4, 40, 400);
  private static final List<Integer> NUMBERS = List.of(10_000, 100_000, 1_000_000, 1_000_000_000);

  /// Returns the growths of every string, number, field name, array and document in a value.
  static List<Growth> of(BsonValue example) {
    List<Growth> all = new ArrayList<>();
    switch (example) {
      case BsonString text when !text.getValue().startsWith("@") ->
          all.add(
              new Growth(
                  "length",
                  LENGTHS,
                  size -> Values.of(text.getValue().repeat(size / text.getValue().length()))));
      case BsonBinary _ ->
          all.add(new Growth("length", LENGTHS, size -> Values.of(new byte[size])));
      case BsonInt32 _ -> all.add(new Growth("magnitude", NUMBERS, Values::of));
      case BsonArray array when !array.isEmpty() -> {
        all.add(
            new Growth(
                "count",
                COUNTS,
                size ->
                    Values.of(
                        IntStream.range(0, size)
                            .mapToObj(
                                at ->
                                    array.getFirst().isInt32()
                                        ? Values.of(-1 - at)
                                        : array.get(at % array.size()))
                            .toList())));
        for (int at = 0; at < array.size(); at++) {
          int index = at;
          of(array.get(at))
              .forEach(
                  inner ->
                      all.add(
                          inner.within(
                              index + "",
                              value -> {
                                BsonArray copy = new BsonArray(array);
                                copy.set(index, value);
                                return copy;
                              })));
        }
      }
      case BsonDocument document when !document.isEmpty() -> {
        if (!Values.isOperator(document)) {
          all.addAll(ofFirstField(document));
        }
        document.forEach(
            (name, member) ->
                of(member)
                    .forEach(
                        inner ->
                            all.add(
                                inner.within(
                                    name, value -> Values.with(document, List.of(name), value)))));
      }
      default -> {}
    }
    if (example.isDocument() || example.isArray()) {
      all.add(
          new Growth(
              "depth",
              DEPTHS,
              size ->
                  Stream.iterate(example, inner -> nested(example, inner, true))
                      .skip(size)
                      .findFirst()
                      .orElseThrow()));
    }
    return all;
  }

  private static List<Growth> ofFirstField(BsonDocument document) {
    String name = document.getFirstKey();
    BsonValue value = document.get(name);
    return List.of(
        new Growth(
            "name length", LENGTHS, size -> Values.copy(document).append("f".repeat(size), value)),
        new Growth(
            "path depth",
            DEPTHS,
            size -> Values.copy(document).append("f" + ".0".repeat(size), value)),
        new Growth(
            "field count",
            COUNTS,
            size -> {
              BsonDocument wide = Values.copy(document);
              IntStream.range(0, size).forEach(at -> wide.put("f" + at, value));
              return wide;
            }));
  }

  /// Returns `outer` with `inner` in place of its last nearest part of the same type.
  private static BsonValue nested(BsonValue outer, BsonValue inner, boolean isTop) {
    if (!isTop
        && outer.getBsonType() == inner.getBsonType()
        && Values.isOperator(outer) == Values.isOperator(inner)) {
      return inner;
    }
    if (outer instanceof BsonDocument document && !document.isEmpty()) {
      String last = List.copyOf(document.keySet()).getLast();
      return Values.with(document, List.of(last), nested(document.get(last), inner, false));
    }
    if (outer instanceof BsonArray array && !array.isEmpty()) {
      BsonArray copy = new BsonArray(array);
      copy.set(array.size() - 1, nested(array.getLast(), inner, false));
      return copy;
    }
    return inner;
  }

  Growth within(String place, UnaryOperator<BsonValue> wrap) {
    return new Growth(
        place + (name.contains(":") ? "." : ": ") + name,
        sizes,
        size -> wrap.apply(grown.apply(size)));
  }
}
