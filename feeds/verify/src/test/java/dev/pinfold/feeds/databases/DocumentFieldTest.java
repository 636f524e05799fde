package dev.pinfold.feeds.databases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.feeds.RowJson;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DocumentFieldTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          TEXT      | "a"                                   | a
          TEXT      | null                                  | null
          TEXT      | {"$oid": "65a0"}                      | $:o65a0
          TEXT      | 5                                     | rejected
          TEXT      | ["a"]                                 | rejected
          INTEGER   | 5E0                                   | 5
          INTEGER   | 9223372036854775807                   | 9223372036854775807
          INTEGER   | 9223372036854775808                   | rejected
          INTEGER   | 1E999999999                           | rejected
          INTEGER   | 5.5                                   | rejected
          INTEGER   | "5"                                   | rejected
          FLOAT     | 5                                     | 5.0
          FLOAT     | 1E400                                 | rejected
          BOOLEAN   | false                                 | false
          BOOLEAN   | 0                                     | rejected
          TIMESTAMP | {"$date": "2026-01-31T10:00:00.000Z"} | 2026-01-31T10:00Z
          TIMESTAMP | "2026-02-01T00:59:59.9999999+01:00"   | 2026-01-31T23:59:59.999999Z
          TIMESTAMP | "2026-01-31T10:00:00"                 | rejected
          TIMESTAMP | "0000-01-31T10:00:00Z"                | rejected
          TIMESTAMP | {"$date": {"$numberLong": "5"}}       | rejected
          """)
  void valueIn_nestedField_isConvertedOrRejected(
      DocumentField.Type type, String json, String expected) throws IOException {
    String found;
    try {
      found =
          String.valueOf(
              new DocumentField("f", type, "a.b")
                  .valueIn(RowJson.MAPPER.readTree("{\"a\": {\"b\": " + json + "}}")));
    } catch (DocumentField.UnmappableException _) {
      found = "rejected";
    }
    assertEquals(expected, found);
  }
}
