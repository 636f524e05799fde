package dev.pinfold.http.admin.transfer;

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

/// Buffers an import's response for clients that cannot read while sending, such as browsers and
/// some proxies. After the whole body has arrived, it sends the first rejections and the final
/// line.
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
