package dev.pinfold.feeds;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;

/// A document of a collection.
///
/// @param document as JSON
public record DocumentRow(String key, String document) implements Row {
  @Override
  public int weight() {
    return key.length() + document.length();
  }

  @Override
  public void members(JsonGenerator json) throws IOException {
    json.writeStringField("id", key);
    json.writeFieldName("document");
    json.writeRawValue(document);
  }

  @Override
  public void columns(JsonGenerator json) throws IOException {
    json.writeStringField("id", key);
    json.writeStringField("document", document);
  }
}
