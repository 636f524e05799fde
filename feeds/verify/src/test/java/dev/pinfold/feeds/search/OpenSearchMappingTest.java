package dev.pinfold.feeds.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.RowJson;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

/// Existing indexes have this mapping, so changing it requires a rebuild.
final class OpenSearchMappingTest {
  @Test
  void pinMappingIsStable() throws IOException {
    try (InputStream expected = getClass().getResourceAsStream("expected-pins-index.json")) {
      assertEquals(
          RowJson.MAPPER.readTree(expected).toPrettyString(),
          OpenSearchSink.definition(Row.Kind.PINS).toPrettyString());
    }
  }
}
