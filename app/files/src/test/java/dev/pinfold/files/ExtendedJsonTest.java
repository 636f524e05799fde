package dev.pinfold.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `'` stands for `"`.
class ExtendedJsonTest {

  private static String plain(String json) {
    byte[] text = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    return new String(ExtendedJson.plain(text), StandardCharsets.UTF_8).replace('"', '\'');
  }

  /// A parser that guesses the encoding takes leading zeros for UTF-32.
  @Test
  void leavesTextThatStartsWithZerosUnchanged() {
    String json = "\0\0\0{'a':{'$oid':'00'}}";
    assertEquals(json, plain(json));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'$oid':'60f6d845caa1861dcf1631ae'}               | '60f6d845caa1861dcf1631ae'",
        "{'$date':'2020-01-02T03:04:05Z'}                  | '2020-01-02T03:04:05.000Z'",
        "{'$date':'2020-01-02T03:04:05.678+0200'}          | '2020-01-02T01:04:05.678Z'",
        "{'$date':{'$numberLong':'1577934245678'}}         | '2020-01-02T03:04:05.678Z'",
        "{'$date':1577934245678}                           | '2020-01-02T03:04:05.678Z'",
        "{'$date':'tomorrow'}                              | {'$date':'tomorrow'}",
        "{'$numberInt':'7'}                                | 7",
        "{'$numberLong':'9007199254740993'}                | 9007199254740993",
        "{'$numberDouble':'1.0'}                           | 1.0",
        "{'$numberDouble':'NaN'}                           | 'NaN'",
        "{'$numberDecimal':'0.10'}                         | 0.10",
        "{'$binary':{'base64':'AQI=','subType':'00'}}      | 'AQI='",
        "{'$binary':'AQI=','$type':'00'}                   | 'AQI='",
        "{'$regularExpression':{'pattern':'^a','options':'i'}}| '/^a/i'",
        "{'$timestamp':{'t':5,'i':1}}                      | {'t':5,'i':1}",
        "{'$undefined':true}                               | null",
        "{'$ref':'people','$id':{'$oid':'00'}}             | {'$ref':'people','$id':'00'}",
        "{'$code':'f()','x':1}                             | {'$code':'f()','x':1}",
        "{'$oid':5}                                        | {'$oid':5}",
        "{'a':1.50,'b':{'$regex':'x'}}                     | {'a':1.50,'b':{'$regex':'x'}}",
      })
  void becomesTheValueThatItStandsFor(String extended, String plain) {
    assertEquals("{'a':[" + plain + "]}", plain("{'a':[" + extended + "]}"));
  }

  @Test
  void everythingElseIsLeftAlone() {
    for (String json : new String[] {"{ 'a' : 1 }", "{'a':'$b', '$c", "{'costs':'5 $'}"}) {
      assertEquals(json, plain(json));
    }
    byte[] ordinary = "{\"a\":1}".getBytes(StandardCharsets.UTF_8);
    assertSame(ordinary, ExtendedJson.plain(ordinary));
  }

  @Test
  void patternsStayOperatorsInFilters() {
    String filter = "{\"_id\":{\"$oid\":\"00\"},\"a\":{\"$regex\":\"x\",\"$options\":\"i\"}}";
    assertEquals(filter.replace("{\"$oid\":\"00\"}", "\"00\""), ExtendedJson.inFilter(filter));
  }
}
