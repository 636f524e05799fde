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

  String update() {
    return fill(
        of(
            "{$set: {'Q': V}}",
            "{$unset: {'Q': 1}}",
            "{$inc: {'Q': N}}",
            "{$mul: {'P': 2}}",
            "{$min: {'P': S}}",
            "{$max: {'P': S}}",
            "{$rename: {a: 'z.k'}}",
            "{$push: {'P': V}}",
            "{$push: {'P': {$each: [N, S], $position: -1, $slice: -3}}}",
            "{$push: {a: {$each: [S], $sort: -1}}}",
            "{$addToSet: {'P': {$each: [S, N]}}}",
            "{$pop: {'P': -1}}",
            "{$pull: {'P': {$gt: S}}}",
            "{$pull: {'P': {x: N}}}",
            "{$pull: {'P': S}}",
            "{$pullAll: {'P': [S, N]}}",
            "{$set: {'a.$[]': S}}",
            "{$set: {'z.y': S, 'b.k': N}, $inc: {n: 1}}",
            "{$setOnInsert: {k: 1}, $set: {'P': 1}, $inc: {'P': 1}}",
            "{a: V, n: N}",
            "[{$set: {a: '$b', b: '$a'}}]"));
  }

  /// Returns a document with an array `a` of numbers and an array `b` of documents.
  String arrays() {
    return "{a: [I, I, I], b: [{x: I, y: I, z: [I, I]}, {x: I, z: []}, {x: I, y: I, z: [I, I]}]}";
  }

  /// Returns conditions on [#arrays], without braces.
  String onArrays() {
    return of(
        onArray(),
        "$and: [{" + onArray() + "}, {" + onArray() + "}]",
        "$or: [{" + onArray() + "}], $and: [{" + onArray() + "}]",
        "$or: [{" + onArray() + "}, {" + onArray() + "}], $and: [{" + onArray() + "}]");
  }

  private String onArray() {
    String path = of("a", "a", "'b.x'", "'b.x'", "'b.y'", "'b.z'", "'a.1'", "'b.0.x'", "'b.2.z'");
    return fill(
        of(
            path + ": I",
            path + ": {$gt: I}",
            path + ": {$gte: I, $lte: I}",
            path + ": {$lt: I}",
            path + ": {$in: [I, I]}",
            path + ": {$ne: I}",
            path + ": {$all: [I, I]}",
            path + ": {$exists: true}",
            path + ": {$elemMatch: {$gte: I}}",
            "b: {$elemMatch: {x: {$lte: I}}}",
            "b: {$size: 3}",
            "$or: [{" + path + ": I}, {" + path + ": I}]"));
  }

  String positional() {
    return of(
        "{$set: {'a.$': 9}}",
        "{$inc: {'b.$.x': 10, 'b.$.y': 10}}",
        "{$set: {'a.$': 9, 'a.0': 8}}",
        "{$inc: {'b.$.z.$[]': 10}}",
        "{$unset: {'b.$.y': 1}, $set: {'a.$': 9}}");
  }

  /// Returns an update of several paths, followed by its array filters.
  String filtered() {
    return fill(
        of(
            "{$inc: {'b.$[e].x': -1, 'b.$[e].y': 1}}, arrayFilters: [{'e.x': {$gte: I}}]",
            "{$set: {'b.$[e].x': I, 'b.$[f].y': I}}, arrayFilters: [{'e.y': I}, {'f.x': I}]",
            "{$set: {'a.$[e]': I}, $inc: {'a.$[f]': 1}}, arrayFilters: [{e: {$lte: I}}, {f: {$gte: I}}]",
            "{$inc: {'b.$[e].z.$[f]': 1, 'b.$[].x': 1}}, arrayFilters: [{'e.x': {$ne: I}}, {f: {$lt: I}}]",
            "{$set: {'b.$[e].z.0': I, 'b.$[f].z.$[]': I}}, arrayFilters: [{'e.x': I}, {'f.y': I}]",
            "{$set: {'b.$[e].q': 1, 'b.$[f].p': 1}, $unset: {'b.$[].x': 1}}, arrayFilters: [{'e.x': {$gt: I}}, {'f.z': I}]"));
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

  String collation() {
    return "{locale: '"
        + of("en", "en", "en_US", "de", "fr", "sv", "tr", "ru", "cs", "de@collation=phonebook")
        + "', strength: "
        + of("1", "2", "3", "4", "5")
        + of(
            "",
            "",
            ", numericOrdering: true",
            ", caseLevel: true",
            ", alternate: 'shifted'",
            ", normalization: true")
        + "}";
  }
}
