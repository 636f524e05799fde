package dev.pinfold.mongo.language;

import static dev.pinfold.mongo.language.Cases.assertResult;
import static dev.pinfold.mongo.language.Cases.context;
import static dev.pinfold.mongo.language.Cases.value;

import dev.pinfold.mongo.values.Values;
import java.util.function.Predicate;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks which values of the field `a` a filter matches.
final class FiltersTest {
  private static BsonValue matching(String filter, String candidates, Context context) {
    Predicate<BsonDocument> matches = new Filters(context).compile(value(filter));
    return Values.of(
        value(candidates).asArray().stream()
            .filter(each -> matches.test(new BsonDocument("a", each)))
            .toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {a: 1} | [1.0, NumberDecimal('1.00'), '1', [0, 1], [[1]], true] | [1.0, NumberDecimal('1.00'), [0, 1]]
          {a: [1]} | [1, [1], [[1], 2], [1, 2]] | [[1], [[1], 2]]
          {a: {x: 1, y: 2}} | [{x: 1, y: 2}, {y: 2, x: 1}] | [{x: 1, y: 2}]
          {a: {$gt: 1}} | [2, '2', null, NaN, [0, 3], Infinity] | [2, [0, 3], Infinity]
          {a: {$gte: NaN}} | [NaN, 1] | [NaN]
          {a: {$gt: 9007199254740992.0}} | [NumberLong('9007199254740993'), NumberLong('9007199254740992')] | [NumberLong('9007199254740993')]
          {a: {$gt: 1, $lt: 3}} | [[0, 4], [0], 2] | [[0, 4], 2]
          {a: {$elemMatch: {$gt: 1, $lt: 3}}} | [[0, 4], [2], 2] | [[2]]
          {a: {$elemMatch: {x: 1, y: 1}}} | [[{x: 1}, {y: 1}], [{x: 1, y: 1}], {x: 1, y: 1}] | [[{x: 1, y: 1}]]
          {a: {$elemMatch: {}}} | [[1], [[]], [{}]] | [[[]], [{}]]
          {'a.x': null} | [1, {}, {x: 1}, [{}], [{x: 1}], {x: [null]}] | [1, {}, [{}], {x: [null]}]
          {'a.0.x': null} | [[1], [{}]] | [[{}]]
          {'a.1': 5} | [[0, 5], [5], {'1': 5}, [{'1': 5}]] | [[0, 5], {'1': 5}, [{'1': 5}]]
          {'a.x': {$exists: false}} | [{x: null}, [{x: 1}, {}], [], 1] | [[], 1]
          {'a.0': 5} | [[5], [[5]]] | [[5]]
          {a: {$ne: 1}} | [[1, 2], [2], null] | [[2], null]
          {a: {$nin: [null, /^x/]}} | [null, 'xy', 'y', []] | ['y', []]
          {a: {$all: [1, 2]}} | [[2, 1, 0], [1], 1] | [[2, 1, 0]]
          {a: {$all: []}} | [[], 1] | []
          {a: {$mod: [2, 1]}} | [1, 1e300] | [1]
          {a: {$size: 1}} | [[[1, 2]], [], 1] | [[[1, 2]]]
          {a: {$type: ['array', 'long']}} | [[], 1, NumberLong(1)] | [[], NumberLong(1)]
          {a: {$mod: [2, -1]}} | [-3, 3, -1.5, NaN, -1e300] | [-3, -1.5]
          {a: {$not: {$lt: 2}}} | [1, 2, 'x', [1, 2]] | [2, 'x']
          {a: /^я/i} | ['Яр', 'ар', ['я']] | ['Яр', ['я']]
          {$nor: [{a: 1}, {a: 2}]} | [1, 2, 3] | [3]
          {$expr: {$gt: ['$a', 1]}} | [1, 'x', [0], null] | ['x', [0]]
          {a: {$in: 1}} | [] | error 2
          {a: {$near: [0, 0]}} | [] | error 2
          {$or: []} | [] | error 2
          """)
  void matches(String filter, String candidates, String matching) {
    assertResult(matching, () -> matching(filter, candidates, context()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {locale: 'en', strength: 1} | {a: 'strasse'} | ['Straße', 'strase'] | ['Straße']
          {locale: 'en', strength: 2} | {a: {$in: ['é']}} | ['É', 'e'] | ['É']
          {locale: 'en', strength: 1} | {a: 'का'} | ['का', 'की', 'क'] | ['का']
          {locale: 'sv'} | {a: {$gt: 'z'}} | ['å', 'b'] | ['å']
          {locale: 'en', numericOrdering: true} | {a: {$lt: '10'}} | ['9', '11'] | ['9']
          {locale: 'en', strength: 1} | {a: /a/} | ['A', 'a'] | ['a']
          {locale: 'fr_CA', strength: 1} | {} | [] | error 2
          {locale: 'en', strength: 2, caseFirst: 'upper'} | {} | [] | error 2
          """)
  void followsTheCollation(String collation, String filter, String candidates, String matching) {
    assertResult(matching, () -> matching(filter, candidates, context(collation)));
  }
}
