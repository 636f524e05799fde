package dev.pinfold.shards.wire;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import dev.pinfold.shards.map.Event;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.stream.Stream;

/// Encodes and decodes records as JSON. Unknown fields, such as those of a later version, are
/// ignored.
///
/// A record that implements a sealed interface has a type tag in the field `is`. The tag is the
/// record's [JsonTypeName]. It is stored and sent, so it stays the same if the class is renamed.
public final class Json {
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
  private interface Named {}

  private static final JsonMapper MAPPER =
      mapper(Request.class, Operation.class, Event.class, Request.Scan.class);

  private Json() {}

  private static JsonMapper mapper(Class<?>... sealed) {
    JsonMapper.Builder mapper =
        JsonMapper.builder(
                JsonFactory.builder()
                    .streamReadConstraints(
                        StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
                    .build())
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .visibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE)
            .defaultPropertyInclusion(
                JsonInclude.Value.construct(
                    JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS));
    for (Class<?> kind : sealed) {
      mapper
          .addMixIn(kind, Named.class)
          .registerSubtypes(records(kind).map(Json::tagged).toArray(NamedType[]::new));
    }
    return mapper.build();
  }

  private static Stream<Class<?>> records(Class<?> kind) {
    return kind.isSealed()
        ? Stream.of(kind.getPermittedSubclasses()).flatMap(Json::records)
        : Stream.of(kind);
  }

  private static NamedType tagged(Class<?> type) {
    JsonTypeName tag = type.getAnnotation(JsonTypeName.class);
    if (tag == null) {
      throw new IllegalStateException(type + " needs a type tag: add @JsonTypeName");
    }
    return new NamedType(type, tag.value());
  }

  public static byte[] encode(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static <T> T decode(byte[] json, Class<T> type) {
    try {
      return MAPPER.readValue(json, type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
