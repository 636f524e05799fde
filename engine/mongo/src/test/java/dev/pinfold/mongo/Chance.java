package dev.pinfold.mongo;

import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bson.BsonDocument;

/// Random documents, filters and updates over few names and values, so that they meet.
final class Chance {
  private static final List<String> NUMBERS =
      List.of("0", "1", "2", "-3", "2.0", "1.5", "NumberLong(1)", "NumberLong(5000000000)");
  private static final List<String> DATES =
      List.of(
          "ISODate('2026-01-31T10:00:00.000Z')",
          "ISODate('1969-12-31T23:59:59.999Z')",
          "ISODate('2026-01-31T10:00:00.500Z')");
  private static final List<String> OTHERS =
      List.of(
          "null",
          "true",
          "'x'",
          "'Xy'",
          "''",
          "'я'",
          "ObjectId('65a000000000000000000001')",
          "BinData(0, 'AQI=')",
          "Timestamp(1, 2)");

  private final SplittableRandom random;
  private final boolean odd;

  Chance(long seed) {
    this.random = new SplittableRandom(seed);
    this.odd = seed % 2 == 0;
  }

  String of(String... some) {
    return of(List.of(some));
  }

  private String of(List<String> some) {
    return some.get(random.nextInt(some.size()));
  }

  private String scalar() {
    return of(
        of(NUMBERS),
        of(NUMBERS),
        of(DATES),
        of(OTHERS),
        of(OTHERS),
        odd
            ? of(
                "NumberDecimal('2.00')",
                "Infinity",
                "NaN",
                "{$date: {$numberLong: '300000000000000'}}")
            : "1");
  }

  private String value() {
    return fill(
        of("S", "S", "S", "[]", "[S, S]", "{x: S, y: N}", "{x: [S, N]}", "[{x: S}, {x: N, y: S}]"));
  }

  /// Puts something random in the place of each capital letter that stands alone.
  String fill(String form) {
    return Pattern.compile("(?<![\\w%])[SNIDVPQCF](?!\\w)")
        .matcher(form)
        .replaceAll(
            letter ->
                Matcher.quoteReplacement(
                    switch (letter.group()) {
                      case "S" -> scalar();
                      case "N" -> of(NUMBERS);
                      case "I" -> of("0", "1", "2", "3");
                      case "D" -> of(DATES);
                      case "V" -> value();
                      case "P" -> of("a", "a", "b", "a.x", "b.x", "n", "d", "none");
                      case "Q" -> fill(of("P", "P", "a.1", "b.y"));
                      case "C" -> condition();
                      default ->
                          fill(
                              of(
                                  "{'P': C}",
                                  "{'Q': C}",
                                  "{_id: {$gt: N}, 'P': C}",
                                  "{$or: [{'P': C}, {'P': C}]}",
                                  "{$nor: [{'P': C}]}",
                                  "{d: {$gte: D, $lt: D}}",
                                  "{n: {$lte: N}, d: {$gt: D}}",
                                  "{_id: {$in: [N, N]}}"));
                    }));
  }

  private String condition() {
    return fill(
        of(
            "V",
            "S",
            "{$ne: S}",
            "{$gt: S}",
            "{$lte: S}",
            "{$gte: N, $lt: N}",
            "{$in: [S, S]}",
            "{$nin: [S, V]}",
            "{$exists: false}",
            "{$type: ['long', 'date']}",
            "{$size: 2}",
            "{$all: [S]}",
            "{$elemMatch: {$gt: S}}",
            "{$elemMatch: {x: {$gte: N}}}",
            "{$not: {$lt: S}}",
            "/^x/i",
            "/^X/",
            "{$mod: [2, 0]}"));
  }

  List<BsonDocument> documents(int count) {
    return IntStream.range(0, count)
        .mapToObj(
            id ->
                BsonDocument.parse(
                    fill(
                        "{_id: "
                            + id
                            + of(", a: V, b: V, n: N, d: D}", ", a: V, n: N, d: D}", ", b: V}"))))
        .toList();
  }

  String word() {
    return IntStream.rangeClosed(0, random.nextInt(3))
        .mapToObj(
            _ ->
                of(
                    "a", "A", "ä", "å", "e", "é", "e\u0301", "ss", "ß", "o", "ø", "ł", "l", "i",
                    "ı", "I", "z", "ch", "и", "й", "क", "का", " ", "-", "_", "9", "10"))
        .collect(Collectors.joining());
  }
}
