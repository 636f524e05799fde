package dev.pinfold.mongo.language;

import static dev.pinfold.mongo.language.Cases.assertResult;
import static dev.pinfold.mongo.language.Cases.context;
import static dev.pinfold.mongo.language.Cases.value;

import org.bson.BsonDocument;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Applies updates to single documents.
final class UpdateTest {
  private static Update update(String update, String filter, String arrayFilters) {
    return new Update(
        value(update), value(filter).asDocument(), value(arrayFilters).asArray(), context());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {a: 1} | {$set: {z: 1, 'b.c': 2}} | {a: 1, b: {c: 2}, z: 1}
          {a: [1]} | {$set: {'a.3': 4}} | {a: [1, null, null, 4]}
          {a: 1} | {$set: {'a.b': 1}} | error 28
          {a: [1]} | {$set: {'a.b': 1}} | error 28
          {a: 1} | {$set: {a: 1}, $inc: {'a.b': 1}} | error 40
          {a: [1, 2], b: 1} | {$unset: {'a.0': 1, 'b.c': 1}} | {a: [null, 2], b: 1}
          {a: 2147483647} | {$inc: {a: 1, b: -0.0}} | {a: NumberLong(2147483648), b: -0.0}
          {a: NumberLong('9223372036854775807')} | {$inc: {a: 1}} | error 2
          {a: 0.0, b: NumberDecimal('2')} | {$mul: {a: -1, b: NumberDecimal('1.0')}} | {a: 0.0, b: NumberDecimal('2')}
          {a: 'x'} | {$inc: {a: 1}} | error 14
          {a: NumberDecimal('1.10')} | {$mul: {a: 3, b: 2.5}} | {a: NumberDecimal('3.30'), b: 0.0}
          {a: 1, b: 'x'} | {$min: {a: 1.0, b: 5}, $max: {c: null}} | {a: 1, b: 5, c: null}
          {a: 1, b: 2} | {$rename: {a: 'c.d'}} | {b: 2, c: {d: 1}}
          {b: 2} | {$rename: {a: 'b.c'}} | {b: 2}
          {a: 1, b: [{}]} | {$rename: {a: 'b.0.c'}} | error 2
          {a: [{b: 1}]} | {$rename: {'a.0.b': 'c'}} | error 2
          {a: [3, 1]} | {$push: {a: {$each: [2, 4], $sort: -1, $slice: 3}}} | {a: [4, 3, 2]}
          {a: [1, 2]} | {$push: {a: {$each: [9], $position: -1}}} | {a: [1, 9, 2]}
          {a: [{x: [2]}, {x: [1]}]} | {$push: {a: {$each: [], $sort: {'x.0': 1}}}} | {a: [{x: [1]}, {x: [2]}]}
          {a: [1, {x: 1, y: 2}]} | {$addToSet: {a: {$each: [1.0, {y: 2, x: 1}]}}} | {a: [1, {x: 1, y: 2}, {y: 2, x: 1}]}
          {a: [1, 2], b: []} | {$pop: {a: -1, b: 1, c: 1}} | {a: [2], b: []}
          {a: [1, [1], 5]} | {$pull: {a: 1}} | {a: [[1], 5]}
          {a: [1, [1], 5]} | {$pull: {a: {$lt: 2}}} | {a: [5]}
          {a: [{x: 1, y: 1}, {x: 2}, 1]} | {$pull: {a: {x: 1}}} | {a: [{x: 2}, 1]}
          {a: [1, 2.0, 3]} | {$pullAll: {a: [2, 3]}} | {a: [1]}
          {} | {$currentDate: {t: true}, $setOnInsert: {a: 1}} | {t: ISODate('2026-01-31T10:00:00Z')}
          {_id: 1, a: 1} | {b: 2} | {_id: 1, b: 2}
          {_id: 1} | {$set: {_id: 2}} | error 66
          {_id: 1, a: 1, b: 2} | [{$set: {a: '$b', b: '$a'}}, {$unset: '_id'}] | {_id: 1, a: 2, b: 1}
          {} | [{$limit: 1}] | error 72
          """)
  void operators(String before, String update, String after) {
    assertResult(after, () -> update(update, "{}", "[]").apply(value(before).asDocument()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {a: [{l: 1, s: 0}]} | {$inc: {'a.$[e].l': -1, 'a.$[e].s': 1}} | [{'e.l': {$gte: 1}}] | {a: [{l: 0, s: 1}]}
          {a: [true, false]} | {$set: {'a.$[on]': false, 'a.$[off]': true}} | [{on: true}, {off: false}] | {a: [false, true]}
          {a: [[1, 2], [2]]} | {$mul: {'a.$[].$[e]': 5}} | [{e: 2}] | {a: [[1, 10], [10]]}
          {a: [1, 2]} | {$inc: {'a.$[e]': 1, 'a.$[f]': 1}} | [{e: 1}, {f: {$gt: 0}}] | error 40
          {a: [1]} | {$set: {'a.$[e]': 1}} | [] | error 2
          {a: [1]} | {$set: {'a.0': 1}} | [{e: 1}] | error 9
          {} | {$set: {'a.$[]': 1}} | [] | error 2
          """)
  void arrayFiltersSeeTheDocumentBeforeTheUpdate(
      String before, String update, String filters, String after) {
    assertResult(after, () -> update(update, "{}", filters).apply(value(before).asDocument()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {a: 5} | [1, 9, 0]
          {a: {$gt: 2, $lt: 7}} | [1, 0, 5]
          {a: {$elemMatch: {$gt: 2, $lt: 7}}} | [1, 9, 0]
          {a: 9, 'a.0': 1} | [1, 0, 5]
          {a: {$size: 3, $in: [5, 9]}} | [1, 0, 5]
          {a: {$all: [5]}, $or: [{b: 1}, {c: 1}]} | [1, 9, 0]
          {a: {$ne: 2}} | error 2
          {b: 1} | error 2
          """)
  void thePositionalOperatorFollowsTheConditionThatIsEvaluatedLast(String filter, String after) {
    BsonDocument before = BsonDocument.parse("{a: [1, 9, 5], b: 1}");
    assertResult(after, () -> update("{$set: {'a.$': 0}}", filter, "[]").apply(before).get("a"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {a: 1, 'b.c': {$eq: 2}, d: {$gt: 1}, e: /x/} | {$inc: {a: 1}} | {a: 2, b: {c: 2}}
          {$or: [{a: 1}], b: {$all: [2]}, c: {$in: [3]}} | {$setOnInsert: {d: 4}} | {a: 1, b: 2, c: 3, d: 4}
          {$or: [{a: 1}, {b: 1}]} | {$set: {c: 1}} | {c: 1}
          {_id: 1, a: 1} | {b: 1} | {_id: 1, b: 1}
          {a: 1, 'a.b': 1} | {$set: {c: 1}} | error 54
          {a: 1} | {$set: {'a.$': 1}} | error 2
          """)
  void anUpsertStartsFromTheEqualitiesOfItsFilter(String filter, String update, String inserted) {
    assertResult(inserted, () -> update(update, filter, "[]").inserted());
  }
}
