package dev.pinfold.http.admin;

import dev.pinfold.http.ItemSink;
import dev.pinfold.http.ItemSource;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/// The answer of an import for a client that cannot read while it sends, as browsers and some
/// proxies: the first refusals and the last line, when the whole body is there.
record ImportSummary(ItemSource lines, InputStream body) implements ItemSource {

  private static final int REFUSALS_MAX = 100;

  @Override
  public void produce(ItemSink sink) {
    List<byte[]> kept = new ArrayList<>();
    lines.produce(
        line -> {
          JsonValue.JsonObject told = Json.parse(line).asObject();
          boolean isRefusal = told.optional("refused") instanceof JsonValue.JsonObject;
          if (isRefusal ? kept.size() < REFUSALS_MAX : told.optional("done") != null) {
            kept.add(line);
          }
        });
    try {
      body.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    kept.forEach(sink::item);
  }
}
