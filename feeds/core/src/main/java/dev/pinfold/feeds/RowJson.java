package dev.pinfold.feeds;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/// Helpers to write and compare the JSON form of rows.
public final class RowJson {
  /// Preserves the precision of numbers, and ignores unknown fields written by later versions.
  public static final JsonMapper MAPPER =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  /// The end of the range of times that all sinks have.
  private static final long SECOND_MAX = Instant.parse("2261-12-31T00:00:00Z").getEpochSecond();

  private RowJson() {}

  /// A callback that writes JSON.
  @FunctionalInterface
  public interface Writing {
    void to(JsonGenerator json) throws IOException;
  }

  /// What is written, with nothing between values.
  public static byte[] bytes(Writing values) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(1_024);
    try (JsonGenerator json = MAPPER.createGenerator(bytes)) {
      values.to(json.setRootValueSeparator(null));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /// Writes an object of some members on a line of its own.
  public static void line(JsonGenerator json, Writing members) throws IOException {
    json.writeStartObject();
    members.to(json);
    json.writeEndObject();
    json.writeRaw('\n');
  }

  /// An object of some members.
  public static ObjectNode tree(Writing members) {
    return read(bytes(json -> line(json, members)), ObjectNode.class);
  }

  /// A record, a map or a tree as JSON.
  public static byte[] write(Object value) {
    return bytes(json -> json.writeObject(value));
  }

  public static <T> T read(byte[] json, Class<T> type) {
    try {
      return MAPPER.readValue(json, type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Writes a time in UTC with milliseconds, held between 1970 and 2261.
  public static void time(String name, @Nullable Instant time, JsonGenerator json)
      throws IOException {
    if (time == null) {
      json.writeNullField(name);
      return;
    }
    LocalDateTime utc =
        LocalDateTime.ofEpochSecond(
            Math.clamp(time.getEpochSecond(), 0, SECOND_MAX), 0, ZoneOffset.UTC);
    char[] text = "0000-00-00T00:00:00.000Z".toCharArray();
    digits(utc.getYear(), text, 3);
    digits(utc.getMonthValue(), text, 6);
    digits(utc.getDayOfMonth(), text, 9);
    digits(utc.getHour(), text, 12);
    digits(utc.getMinute(), text, 15);
    digits(utc.getSecond(), text, 18);
    digits(time.getNano() / 1_000_000, text, 22);
    json.writeFieldName(name);
    json.writeString(text, 0, text.length);
  }

  private static void digits(int number, char[] text, int last) {
    for (int rest = number, at = last; rest > 0; rest /= 10, at--) {
      text[at] = (char) ('0' + rest % 10);
    }
  }
}
