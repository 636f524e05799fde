package dev.pinfold.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import org.eclipse.jetty.http.HttpFields;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConditionsTest {

  private static final Instant MODIFIED = Instant.parse("2020-01-02T00:00:00Z");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          100 | Range: bytes=10-19                                           | 206 10-20
          100 | Range: BYTES=10-                                             | 206 10-100
          100 | Range: bytes=-65536                                          | 206 0-100
          100 | Range: bytes=90-99999999999999999999999                      | 206 90-100
          100 | Range: bytes=200-, 5-5, 0-1                                  | 206 5-6
          100 | Range: bytes=100-                                            | 416
          100 | Range: bytes=-0                                              | 416
          100 | Range: bytes=9-1                                             | 200 0-100
          100 | Range: bytes=0-1,x                                           | 200 0-100
          100 | Range: bytes=                                                | 200 0-100
          100 | Range: lines=0-1                                             | 200 0-100
          0   | Range: bytes=0-                                              | 416
          0   | Range: bytes=-1                                              | 200 0-0
          -1  | Range: bytes=0-1                                             | 200 0--1
          100 | Range: bytes=5-; If-Range: "a"                               | 206 5-100
          100 | Range: bytes=5-; If-Range: "old"                             | 200 0-100
          100 | Range: bytes=500-; If-Range: W/"a"                           | 200 0-100
          100 | Range: bytes=5-; If-Range: Thu, 02 Jan 2020 00:00:00 GMT     | 206 5-100
          100 | Range: bytes=5-; If-Range: Fri, 03 Jan 2020 00:00:00 GMT     | 200 0-100
          100 | Range: bytes=5-; If-Match: "old"                             | 412
          100 | If-Match: W/"a"                                              | 412
          100 | If-Match: "old", "a"; If-None-Match: W/"a"                   | 304 0--1
          100 | If-Match: *; If-Unmodified-Since: Wed, 01 Jan 2020 00:00:00 GMT | 200 0-100
          100 | If-Unmodified-Since: Wed, 01 Jan 2020 00:00:00 GMT           | 412
          100 | If-Unmodified-Since: yesterday                               | 200 0-100
          100 | If-None-Match: "aa"; If-Modified-Since: Thu, 02 Jan 2020 00:00:00 GMT | 200 0-100
          100 | If-Modified-Since: Thu, 02 Jan 2020 00:00:00 GMT             | 304 0--1
          100 | If-None-Match: *; Range: bytes=500-                          | 304 0--1
          """)
  void evaluate_headers_followRfc9110(long length, String lines, String expected) {
    HttpFields.Mutable headers = HttpFields.build();
    for (String line : lines.split("; ", -1)) {
      String[] field = line.split(": ", 2);
      headers.add(field[0], field[1]);
    }
    String result;
    try {
      Conditions.Selection part = Conditions.evaluate(headers, "\"a\"", MODIFIED, length);
      result = part.status() + " " + part.from() + "-" + part.to();
    } catch (Rejection e) {
      result = Integer.toString(e.status);
    }
    assertEquals(expected, result);
  }
}
