package dev.pinfold.http.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses one document into [JsonValue]s. The parser's depth limit bounds the recursion.
final class JsonReading {

  /// The initial capacity of the root object, enough for the fields of a pin.
  private static final int ROOT_MEMBERS = 24;

  /// Every value has its own copy of its path, so longer paths are abbreviated.
  private static final int PLACE_CHARS_MAX = 128;

  private final JsonFactory factory;
  private final JsonLimits limits;
  private int values;

  JsonReading(JsonFactory factory, JsonLimits limits) {
    this.factory = factory;
    this.limits = limits;
  }

  JsonValue read(byte[] document) {
    if (document.length > limits.bytesMax()) {
      throw limit("The JSON document is too large.", "bytes", limits.bytesMax());
    }
    try (JsonParser in = factory.createParser(document)) {
      JsonValue value = value(in, in.nextToken(), "$");
      if (in.nextToken() != null) {
        throw malformed("unexpected data after the document", in.currentTokenLocation());
      }
      return value;
    } catch (StreamConstraintsException e) {
      throw limit("The JSON document exceeds a limit.", "reason", e.getOriginalMessage());
    } catch (JsonProcessingException e) {
      throw malformed(e.getOriginalMessage(), e.getLocation());
    } catch (IOException e) {
      // The only remaining IOException is CharConversionException, for invalid UTF-8.
      throw malformed(String.valueOf(e.getMessage()), null);
    }
  }

  private JsonValue value(JsonParser in, @Nullable JsonToken token, String path)
      throws IOException {
    if (++values > JsonLimits.valuesMax(limits.bytesMax())) {
      throw limit(
          "The JSON document exceeds a limit.", "values", JsonLimits.valuesMax(limits.bytesMax()));
    }
    String place = abbreviated(path);
    return switch (token) {
      case null -> throw malformed("unexpected end of input", in.currentLocation());
      case START_OBJECT -> object(in, place);
      case START_ARRAY -> array(in, place);
      case VALUE_STRING -> new JsonValue.JsonText(place, text(in, in.getText()));
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(in, place);
      case VALUE_TRUE -> new JsonValue.JsonBool(place, true);
      case VALUE_FALSE -> new JsonValue.JsonBool(place, false);
      case VALUE_NULL -> new JsonValue.JsonNull(place);
      case NOT_AVAILABLE, END_OBJECT, END_ARRAY, FIELD_NAME, VALUE_EMBEDDED_OBJECT ->
          throw malformed("expected a value", in.currentTokenLocation());
    };
  }

  private static String abbreviated(String path) {
    if (path.length() <= PLACE_CHARS_MAX) {
      return path;
    }
    boolean splitsPair = Character.isLowSurrogate(path.charAt(PLACE_CHARS_MAX));
    return path.substring(0, PLACE_CHARS_MAX - (splitsPair ? 1 : 0)) + "...";
  }

  private JsonValue object(JsonParser in, String place) throws IOException {
    Map<String, JsonValue> members =
        LinkedHashMap.newLinkedHashMap(
            in.getParsingContext().getNestingDepth() == 1 ? ROOT_MEMBERS : 4);
    for (JsonToken token = in.nextToken(); token != JsonToken.END_OBJECT; token = in.nextToken()) {
      String name = text(in, in.currentName());
      if (members.containsKey(name)) {
        throw malformed("Duplicate field '" + name + "'", in.currentTokenLocation());
      }
      members.put(name, value(in, in.nextToken(), place + "." + name));
    }
    return new JsonValue.JsonObject(place, members);
  }

  private JsonValue array(JsonParser in, String place) throws IOException {
    List<JsonValue> elements = new ArrayList<>();
    for (JsonToken token = in.nextToken(); token != JsonToken.END_ARRAY; token = in.nextToken()) {
      elements.add(value(in, token, place + "[" + elements.size() + "]"));
    }
    return new JsonValue.JsonArray(place, elements);
  }

  private JsonValue number(JsonParser in, String place) throws IOException {
    if (in.hasToken(JsonToken.VALUE_NUMBER_INT)
        && in.getNumberType() == JsonParser.NumberType.INT) {
      return new JsonValue.JsonNumber(place, BigDecimal.valueOf(in.getIntValue()));
    }
    BigDecimal number = in.getDecimalValue();
    // A short literal such as 1e999999999 would take unbounded time to expand.
    if (Math.abs((long) number.scale()) > 1000) {
      throw malformed("the exponent of a number is out of range", in.currentTokenLocation());
    }
    return new JsonValue.JsonNumber(place, number);
  }

  private static String text(JsonParser in, String text) {
    if (!GoFormat.isWellFormed(text)) {
      throw malformed("a string contains an unpaired surrogate", in.currentTokenLocation());
    }
    return text;
  }

  private static ProblemException malformed(String reason, @Nullable JsonLocation at) {
    Problem problem =
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.MALFORMED_JSON,
                "The body is not well-formed JSON.")
            .with("reason", reason);
    if (at != null) {
      problem = problem.with("line", at.getLineNr()).with("column", at.getColumnNr());
    }
    return new ProblemException(problem);
  }

  private static ProblemException limit(String message, String key, Object value) {
    return new ProblemException(
        Problem.of(Problem.Kind.INVALID, ErrorCodes.JSON_LIMIT_EXCEEDED, message).with(key, value));
  }
}
