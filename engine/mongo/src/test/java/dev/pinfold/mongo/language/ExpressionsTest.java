package dev.pinfold.mongo.language;

import static dev.pinfold.mongo.language.Cases.assertResult;
import static dev.pinfold.mongo.language.Cases.context;
import static dev.pinfold.mongo.language.Cases.value;

import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Evaluates aggregation expressions.
final class ExpressionsTest {
  private static BsonValue evaluated(String expression) {
    return Expressions.compile(value(expression), context())
        .of(BsonDocument.parse("{l: [{x: 1}, {}, {x: [2]}], d: ISODate('2024-02-29T23:30:00Z')}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {$add: [2147483647, 1]} | NumberLong(2147483648)
          {$add: [2147483647, 1, -2]} | 2147483646
          {$add: [NumberLong('9223372036854775807'), 1]} | 9223372036854775808.0
          {$add: [null, 'x']} | null
          {$add: ['x', null]} | error 14
          {$multiply: [NumberDecimal('9E+6144'), 10]} | NumberDecimal('Infinity')
          {$multiply: [NumberDecimal('-1.5'), 0]} | NumberDecimal('-0.0')
          {$divide: [NumberDecimal('1'), 3]} | NumberDecimal('0.3333333333333333333333333333333333')
          {$divide: [1, 0]} | error 2
          {$mod: [NumberDecimal('-1.5'), NumberDecimal('-1.5')]} | NumberDecimal('-0.0')
          {$abs: -2147483648} | NumberLong(2147483648)
          {$round: [2.5, 0]} | 2.0
          {$round: [1250, -2]} | 1200
          {$trunc: [NumberDecimal('-1.99'), 1]} | NumberDecimal('-1.9')
          {$pow: [NumberLong(2), 3]} | NumberLong(8)
          {$pow: [2, -1]} | 0.5
          {$pow: [-1, -3]} | -1
          {$pow: [0, -1]} | error 2
          {$pow: [NumberDecimal('1.1'), 2]} | NumberDecimal('1.210000000000000000000000000000000')
          {$sqrt: NumberDecimal('2')} | NumberDecimal('1.414213562373095048801688724209698')
          {$exp: NumberDecimal('1')} | NumberDecimal('2.718281828459045235360287471352662')
          {$ln: NumberDecimal('0.5')} | NumberDecimal('-0.6931471805599453094172321214581766')
          {$log10: NumberDecimal('1000')} | NumberDecimal('3')
          {$sum: [NumberLong('9223372036854775807'), 1, -2, 'x']} | NumberLong('9223372036854775806')
          {$sum: [2.0, NumberDecimal('2'), 1.5]} | NumberDecimal('5.5')
          {$avg: [[]]} | null
          """)
  void numbers(String expression, String result) {
    assertResult(result, () -> evaluated(expression));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {$toUpper: 'straße я'} | 'STRAßE я'
          {$toLower: 1234567.0} | '1.23457e+06'
          {$toLower: true} | error 14
          {$substrCP: ['я😀ab', 1, 2]} | '😀a'
          {$substrBytes: ['я', 1, 1]} | error 28656
          {$indexOfCP: ['😀abab', 'b', 3]} | 4
          {$indexOfCP: ['abab', 'b', 2, 3]} | -1
          {$split: ['a..b.', '.']} | ['a', '', 'b', '']
          {$trim: {input: 'xyaxy', chars: 'yx'}} | 'a'
          {$replaceAll: {input: 'aaa', find: 'aa', replacement: 'b'}} | 'ba'
          {$concat: ['a', '$none']} | null
          """)
  void strings(String expression, String result) {
    assertResult(result, () -> evaluated(expression));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          '$l.x' | [1, [2]]
          ['$none', {k: '$none'}] | [null, {}]
          {$arrayElemAt: ['$l', 5]} | missing
          {$slice: [[1, 2, 3], -5, 2]} | [1, 2]
          {$slice: [[1, 2, 3], 1, 0]} | error 2
          {$range: [5, 0, -2]} | [5, 3, 1]
          {$range: [5, 0, 0]} | error 2
          {$indexOfArray: [[1, 2, 1], 1, 1]} | 2
          {$setIntersection: [[1, 2], [2, 3], [2]]} | [2]
          {$setEquals: [[1, 1], [1.0], [2]]} | false
          {$filter: {input: [1, 0, 2, 3], cond: '$$this', limit: 2}} | [1, 2]
          {$reduce: {input: [1, 2], initialValue: 0, in: {$add: ['$$value', '$$this']}}} | 3
          {$let: {vars: {x: 1}, in: {$let: {vars: {x: {$add: ['$$x', 1]}}, in: '$$x'}}}} | 2
          {$getField: {input: '$none', field: 'x'}} | missing
          {$mergeObjects: [{a: 1, b: 1}, null, {a: 2}]} | {a: 2, b: 1}
          {$eq: ['$none', null]} | false
          '$$unknown' | error 9
          """)
  void arraysAndDocuments(String expression, String result) {
    assertResult(result, () -> evaluated(expression));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {$dateAdd: {startDate: '$d', unit: 'quarter', amount: -5}} | ISODate('2022-11-29T23:30:00Z')
          {$dateAdd: {startDate: '$d', unit: 'month', amount: 1, timezone: 'Europe/Berlin'}} | ISODate('2024-03-31T22:30:00Z')
          {$dateAdd: {startDate: '$d', unit: 'day', amount: null}} | null
          {$dateDiff: {startDate: '$d', endDate: ISODate('2024-03-03T00:00:00Z'), unit: 'week'}} | NumberLong(1)
          {$dateDiff: {startDate: '$d', endDate: ISODate('2024-03-03T00:00:00Z'), unit: 'week', startOfWeek: 'mon'}} | NumberLong(0)
          {$dateTrunc: {date: '$d', unit: 'quarter'}} | ISODate('2024-01-01T00:00:00Z')
          {$dateToString: {date: '$d', format: '%d %H:%M %z %Z', timezone: '-03:30'}} | '29 20:00 -0330 -210'
          {$dateFromString: {dateString: '2024-10-27T02:30:00', timezone: 'Europe/Berlin'}} | ISODate('2024-10-27T01:30:00Z')
          {$isoWeekYear: ISODate('2021-01-03T00:00:00Z')} | NumberLong(2020)
          """)
  void dates(String expression, String result) {
    assertResult(result, () -> evaluated(expression));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {$toString: 1e21} | '1e+21'
          {$toString: -0.0} | '-0'
          {$toDouble: '-inf'} | -Infinity
          {$toDouble: '1e400'} | error 241
          {$toInt: '٣'} | error 241
          {$toInt: '$d'} | error 241
          {$toDecimal: 2.5} | NumberDecimal('2.50000000000000')
          {$convert: {input: 'x', to: 'int', onError: 0}} | 0
          {$convert: {input: [1], to: 'string', onError: 0}} | error 238
          """)
  void conversions(String expression, String result) {
    assertResult(result, () -> evaluated(expression));
  }
}
