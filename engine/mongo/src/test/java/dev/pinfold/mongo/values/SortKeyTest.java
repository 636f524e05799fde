package dev.pinfold.mongo.values;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SortKeyTest {
  private static final BsonArray VALUES =
      BsonArray.parse(
          """
      [MinKey, undefined, null, NaN, NumberDecimal('NaN'), -Infinity, NumberDecimal('-1E+6000'), -10, -9.5, -1, -0.0, 0,
       NumberDecimal('0.00'), NumberDecimal('1E-6000'), 0.1, NumberDecimal('0.1'), 1, 1.0, NumberDecimal('1.00'), 1.5, 10, 11,
       NumberLong('9007199254740993'), 9007199254740992.0, NumberDecimal('1E+6000'), Infinity, '', '\\u0000', 'a', 'A', 'a\\u0000',
       'ab', 'ä', 'ß', 'ss', '9', '10', '\\uffff', '😀', {$symbol: 'a'}, {}, {x: 1}, {x: 1.0}, {x: 'A'}, {x: 'a'}, {x: 1, y: 1},
       {y: 1, x: 1}, {x: {}}, [], [1], [1, 2], [[1], 2], ['a'], BinData(0, 'AQI='), BinData(128, 'AA=='), BinData(0, '/w=='),
       ObjectId('65a000000000000000000001'), ObjectId('f5a000000000000000000001'), false, true, ISODate('1969-01-01T00:00:00Z'),
       ISODate('2026-01-01T00:00:00Z'), Timestamp(1, 2), Timestamp(2, 1), /a/, /a/i, MaxKey]
      """);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{locale: 'en', strength: 2}",
        "{locale: 'de', strength: 1, numericOrdering: true}"
      })
  void keysSortAsTheirValues(String options) {
    Collation collation = Collation.parse(BsonDocument.parse(options));
    for (BsonValue a : VALUES) {
      for (BsonValue b : VALUES) {
        for (boolean down : List.of(false, true)) {
          String x = SortKey.of(a, collation, down);
          String y = SortKey.of(b, collation, down);
          assertEquals(
              Integer.signum(down ? collation.compare(b, a) : collation.compare(a, b)),
              Integer.signum(x.compareTo(y)),
              () -> a + " and " + b);
          assertEquals(x.equals(y), x.startsWith(y));
        }
      }
    }
  }

  /// Keys are stored in indexes. If an upgrade of ICU fails this test, those indexes need a
  /// migration.
  @Test
  void storedKeysDoNotChange() {
    Collation english = Collation.parse(BsonDocument.parse("{locale: 'en'}"));
    assertEquals(
        "153.64.0.0 c3bbc3bdc292c481c3be2203333701c3bcc28dc481c2bbc2a00c0105c29bc3b8c3bfc2bb62c3bac3bf24c3b9c480c481c481",
        String.valueOf(Objects.requireNonNull(english.collator()).getVersion())
            + " "
            + HexFormat.of()
                .formatHex(
                    SortKey.of(BsonDocument.parse("{n: -1.5, s: 'Øя字'}"), english, true)
                        .getBytes(UTF_8)));
  }
}
