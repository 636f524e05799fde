package dev.pinfold.http.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import java.util.function.Consumer;

/// Writes JSON as Go's encoding/json does, and parses it strictly.
public final class Json {

  private Json() {}

  /// Returns the bytes of one document, ending with a line feed.
  /// @throws IllegalStateException if `content` does not write exactly one document
  public static byte[] document(Consumer<JsonWriter> content) {
    JsonWriter out = new JsonWriter();
    content.accept(out);
    out.endDocument();
    return out.take();
  }

  /// Reads one document, with [JsonLimits#DEFAULT].
  public static JsonValue parse(byte[] document) {
    return parse(document, JsonLimits.DEFAULT);
  }

  /// Parses one document. It must be UTF-8 without a byte order mark, duplicate fields or trailing
  /// data.
  /// @throws dev.pinfold.base.ProblemException `malformed_json` with the position, or
  ///     `json_limit_exceeded`
  public static JsonValue parse(byte[] document, JsonLimits limits) {
    return new JsonReading(READING.get(limits), limits).read(document);
  }

  private static final ReadingFactories READING = new ReadingFactories();

  /// Caches the parser factory for the default limits. Other limits are rare and get a new factory.
  private static final class ReadingFactories {

    private final JsonFactory usual = make(JsonLimits.DEFAULT);

    JsonFactory get(JsonLimits limits) {
      return limits.equals(JsonLimits.DEFAULT) ? usual : make(limits);
    }

    private static JsonFactory make(JsonLimits limits) {
      return new JsonFactoryBuilder()
          .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
          .disable(JsonFactory.Feature.CHARSET_DETECTION)
          // Field names are untrusted, so interning them would allow a denial of service.
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(limits.depthMax())
                  .maxStringLength(limits.textCharsMax())
                  .maxNameLength(limits.textCharsMax())
                  .maxNumberLength(64)
                  .maxDocumentLength(limits.bytesMax())
                  .build())
          .recyclerPool(JsonRecyclerPools.newConcurrentDequePool())
          .build();
    }
  }
}
