package dev.pinfold.files;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Converts MongoDB Extended JSON, versions 1 and 2 as written by `mongoexport`, to plain JSON.
/// Numeric wrappers become numbers. Object ids, dates, binary data and regular expressions become
/// strings. Dates are written in UTC with milliseconds, so that they sort correctly as strings.
///
/// Safe for use by many threads.
public final class ExtendedJson {

  /// Deeper than any valid document. A deeper one is returned unchanged, and the database rejects
  /// it.
  private static final int DEPTH_MAX = 500;

  /// The most values inside a wrapper such as `$date`, which are read into memory.
  private static final int WRAPPED_VALUES_MAX = 100_000;

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CHARSET_DETECTION)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(DEPTH_MAX)
                  .maxStringLength(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .build())
          .build();

  private static final Set<String> KNOWN =
      Set.of(
          "$oid",
          "$date",
          "$numberInt",
          "$numberLong",
          "$numberDouble",
          "$numberDecimal",
          "$binary",
          "$uuid",
          "$regularExpression",
          "$regex",
          "$timestamp",
          "$symbol",
          "$code",
          "$undefined",
          "$minKey",
          "$maxKey");

  private static final Pattern NUMBER =
      Pattern.compile("-?(?:0|[1-9]\\d*)(?:\\.\\d+)?(?:[eE][+-]?\\d+)?");

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX").withZone(ZoneOffset.UTC);

  /// Patterns are operators in a filter.
  private static final Set<String> KNOWN_IN_FILTERS =
      KNOWN.stream().filter(name -> !name.startsWith("$reg")).collect(Collectors.toSet());

  private final Set<String> known;
  private int wrappedValues;

  private ExtendedJson(Set<String> known) {
    this.known = known;
  }

  /// A number by its literal.
  private record Numeral(String literal) {}

  /// The document without such objects; the same array if it has none, or is no JSON.
  public static byte[] plain(byte[] json) {
    return new ExtendedJson(KNOWN).without(json);
  }

  /// A filter with the values that such objects stand for, as they are in documents made by
  /// [#plain].
  public static String inFilter(String filter) {
    byte[] json = filter.getBytes(StandardCharsets.UTF_8);
    return new String(new ExtendedJson(KNOWN_IN_FILTERS).without(json), StandardCharsets.UTF_8);
  }

  private byte[] without(byte[] json) {
    if (!mayHaveAny(json)) {
      return json;
    }
    try (JsonParser in = FACTORY.createParser(json);
        ByteArrayBuilder out = new ByteArrayBuilder(json.length)) {
      try (JsonGenerator generator = FACTORY.createGenerator(out)) {
        while (in.nextToken() != null) {
          value(in, generator);
        }
      }
      return out.toByteArray();
    } catch (JsonProcessingException _) {
      // Who encodes it says what is wrong, and where.
      return json;
    } catch (IOException e) {
      throw new UncheckedIOException("unexpected I/O error on a byte array", e);
    }
  }

  private static boolean mayHaveAny(byte[] json) {
    for (int i = 1; i < json.length; i++) {
      if (json[i] == '$' && json[i - 1] == '"') {
        return true;
      }
    }
    return false;
  }

  private void value(JsonParser in, JsonGenerator out) throws IOException {
    switch (in.currentToken()) {
      case START_OBJECT -> object(in, out);
      case START_ARRAY -> {
        out.writeStartArray();
        while (in.nextToken() != JsonToken.END_ARRAY) {
          value(in, out);
        }
        out.writeEndArray();
      }
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> out.writeNumber(in.getText());
      default -> out.copyCurrentEvent(in);
    }
  }

  private void object(JsonParser in, JsonGenerator out) throws IOException {
    String name = in.nextFieldName();
    if (name != null && known.contains(name)) {
      wrappedValues = 0;
      Map<String, @Nullable Object> members = new LinkedHashMap<>();
      while (name != null) {
        in.nextToken();
        members.put(name, tree(in));
        name = in.nextFieldName();
      }
      write(meant(members), out);
      return;
    }
    out.writeStartObject();
    while (name != null) {
      out.writeFieldName(name);
      in.nextToken();
      value(in, out);
      name = in.nextFieldName();
    }
    out.writeEndObject();
  }

  /// Reads a small value whole.
  private @Nullable Object tree(JsonParser in) throws IOException {
    if (++wrappedValues > WRAPPED_VALUES_MAX) {
      throw new StreamConstraintsException("too many values in a wrapper");
    }
    return switch (in.currentToken()) {
      case START_OBJECT -> {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
          in.nextToken();
          members.put(name, tree(in));
        }
        yield meant(members);
      }
      case START_ARRAY -> {
        List<@Nullable Object> elements = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
          elements.add(tree(in));
        }
        yield elements;
      }
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new Numeral(in.getText());
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_NULL -> null;
      default -> in.getText();
    };
  }

  private static void write(@Nullable Object value, JsonGenerator out) throws IOException {
    switch (value) {
      case null -> out.writeNull();
      case Numeral(String literal) -> out.writeNumber(literal);
      case Boolean truth -> out.writeBoolean(truth);
      case Map<?, ?> members -> {
        out.writeStartObject();
        for (Map.Entry<?, ?> member : members.entrySet()) {
          out.writeFieldName(String.valueOf(member.getKey()));
          write(member.getValue(), out);
        }
        out.writeEndObject();
      }
      case List<?> elements -> {
        out.writeStartArray();
        for (Object element : elements) {
          write(element, out);
        }
        out.writeEndArray();
      }
      default -> out.writeString(value.toString());
    }
  }

  /// The value that an object stands for, or the object itself.
  private static @Nullable Object meant(Map<String, @Nullable Object> members) {
    if (members.isEmpty()) {
      return members;
    }
    String name = members.keySet().iterator().next();
    Object value = members.get(name);
    if (members.size() > 1) {
      return ofVersion1(members, name, value);
    }
    return switch (name) {
      case "$oid", "$uuid", "$symbol", "$code" -> value instanceof String ? value : members;
      case "$numberInt", "$numberLong", "$numberDouble", "$numberDecimal" ->
          // What is no number, such as NaN, stays text.
          value instanceof String text && NUMBER.matcher(text).matches()
              ? new Numeral(text)
              : value;
      case "$date" -> time(value, members);
      case "$binary" ->
          value instanceof Map<?, ?> parts && parts.get("base64") instanceof String data
              ? data
              : members;
      case "$regularExpression" ->
          value instanceof Map<?, ?> parts && parts.get("pattern") instanceof String pattern
              ? "/" + pattern + "/" + (parts.get("options") instanceof String o ? o : "")
              : members;
      case "$timestamp" -> value instanceof Map ? value : members;
      case "$undefined" -> null;
      case "$minKey", "$maxKey" -> name;
      default -> members;
    };
  }

  /// Version 1 has the options of a pattern and the type of binary data beside them.
  private static @Nullable Object ofVersion1(
      Map<String, @Nullable Object> members, String name, @Nullable Object value) {
    if (members.size() == 2 && value instanceof String text) {
      if (name.equals("$regex") && members.get("$options") instanceof String options) {
        return "/" + text + "/" + options;
      }
      if (name.equals("$binary") && members.containsKey("$type")) {
        return text;
      }
    }
    return members;
  }

  private static Object time(@Nullable Object value, Map<String, @Nullable Object> otherwise) {
    try {
      return switch (value) {
        case Numeral(String millis) -> TIME.format(Instant.ofEpochMilli(Long.parseLong(millis)));
        case String text -> TIME.format(OffsetDateTime.parse(withColon(text)));
        case null, default -> otherwise;
      };
    } catch (DateTimeException | NumberFormatException _) {
      return otherwise;
    }
  }

  /// Version 1 writes offsets as `+0200`.
  private static String withColon(String time) {
    int length = time.length();
    return time.matches(".*[+-]\\d{4}")
        ? time.substring(0, length - 2) + ":" + time.substring(length - 2)
        : time;
  }
}
