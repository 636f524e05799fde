package dev.pinfold.mongo.store;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.pinfold.base.Operation;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.documents.value.ValueType;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Numbers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.bson.BSONException;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;
import org.bson.types.ObjectId;

/// Converts losslessly between BSON and the engine's JSON, which is a fixed form of relaxed
/// Extended JSON. A long that fits in an int is written like `5E0`, so that indexes treat it as a
/// number. Dates always have milliseconds, so that they sort as strings. This is a stored format;
/// see docs/reference/mongodb-compatibility.md.
final class StoredJson {
  private static final JsonFactory JSON = new JsonFactory();

  /// A stored document up to this size is decoded without a reservation.
  private static final int UNCOUNTED_BYTES_MAX = 256;

  private static final JsonWriterSettings CANONICAL =
      JsonWriterSettings.builder().outputMode(JsonMode.EXTENDED).build();
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);
  private static final long FIRST = Instant.parse("0000-01-01T00:00:00Z").toEpochMilli();
  private static final long LAST = Instant.parse("9999-12-31T23:59:59.999Z").toEpochMilli();
  private static final Pattern LONG = Pattern.compile("-?\\d{1,10}E0");

  /// The form of a date, with 0 for any digit.
  private static final String DATE = "0000-00-00T00:00:00.000Z";

  private static final Set<String> WRAPPERS =
      Set.of(
          "$oid",
          "$date",
          "$binary",
          "$numberDouble",
          "$numberDecimal",
          "$regularExpression",
          "$timestamp",
          "$code",
          "$symbol",
          "$dbPointer",
          "$minKey",
          "$maxKey",
          "$undefined");

  private StoredJson() {}

  static byte[] write(BsonValue value) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
    try (JsonGenerator json = JSON.createGenerator(bytes)) {
      write(value, json);
    } catch (IOException e) {
      throw Code.BAD_VALUE.of("the value cannot be stored: " + e.getMessage());
    }
    return bytes.toByteArray();
  }

  private static void write(BsonValue value, JsonGenerator json) throws IOException {
    switch (value) {
      case BsonString text -> json.writeString(text.getValue());
      case BsonInt32 number -> json.writeNumber(number.getValue());
      case BsonInt64 number ->
          json.writeNumber(
              number.getValue() + (number.intValue() == number.getValue() ? "E0" : ""));
      case BsonDouble number when Double.isFinite(number.getValue()) ->
          json.writeNumber(number.getValue());
      case BsonBoolean truth -> json.writeBoolean(truth.getValue());
      case BsonObjectId id ->
          json.writeRawValue("{\"$oid\":\"" + id.getValue().toHexString() + "\"}");
      case BsonDateTime date when isText(date) ->
          json.writeRawValue(
              "{\"$date\":\"" + TIME.format(Instant.ofEpochMilli(date.getValue())) + "\"}");
      case BsonArray array -> {
        json.writeStartArray();
        for (BsonValue element : array) {
          write(element, json);
        }
        json.writeEndArray();
      }
      case BsonDocument document -> {
        Code.DOLLAR_PREFIXED_FIELD_NAME.unless(
            typed(document).isDocument(),
            "cannot store a document that has the form of an Extended JSON type wrapper");
        json.writeStartObject();
        for (Map.Entry<String, BsonValue> member : document.entrySet()) {
          json.writeFieldName(member.getKey());
          write(member.getValue(), json);
        }
        json.writeEndObject();
      }
      default -> {
        String whole = new BsonDocument("", value).toJson(CANONICAL);
        json.writeRawValue(whole.substring(whole.indexOf(':') + 2, whole.length() - 1));
      }
    }
  }

  /// Returns whether a date is stored as a string.
  static boolean isText(BsonDateTime date) {
    return date.getValue() >= FIRST && date.getValue() <= LAST;
  }

  static BsonValue read(byte[] bytes) {
    try (JsonParser json = JSON.createParser(bytes)) {
      json.nextToken();
      return read(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static BsonValue read(JsonParser json) throws IOException {
    return switch (json.currentToken()) {
      case VALUE_STRING -> new BsonString(json.getText());
      case VALUE_NUMBER_INT ->
          json.getNumberType() == JsonParser.NumberType.BIG_INTEGER
              ? new BsonDouble(json.getDoubleValue())
              : Numbers.narrow(json.getLongValue());
      case VALUE_NUMBER_FLOAT -> number(json.getText());
      case VALUE_TRUE, VALUE_FALSE -> BsonBoolean.valueOf(json.getBooleanValue());
      case START_ARRAY -> {
        BsonArray array = new BsonArray();
        while (json.nextToken() != JsonToken.END_ARRAY) {
          array.add(read(json));
        }
        yield array;
      }
      case START_OBJECT -> {
        BsonDocument document = new BsonDocument();
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
          json.nextToken();
          document.put(name, read(json));
        }
        yield typed(document);
      }
      default -> BsonNull.VALUE;
    };
  }

  /// Reserves the memory that decoding a stored document takes.
  static void reserve(ValueReader stored) {
    int size = stored.size();
    Operation.progress(Operation.STEP + size);
    if (size > UNCOUNTED_BYTES_MAX) {
      Operation.current().reserveDocument(3L * size + count(stored) * MemoryBudget.FIELD_BYTES);
    }
  }

  /// Returns the number of values in a value. Containers count twice.
  static long count(ValueReader value) {
    if (value.type() != ValueType.OBJECT && value.type() != ValueType.ARRAY) {
      return 1;
    }
    long count = 2;
    for (ValueReader child = value.children(); child.next(); ) {
      count += count(child);
    }
    return count;
  }

  /// Decodes a value without reserving memory.
  static BsonValue decode(ValueReader value) {
    return switch (value.type()) {
      case NULL -> BsonNull.VALUE;
      case BOOLEAN -> BsonBoolean.valueOf(value.bool());
      case INTEGER -> Numbers.narrow(value.integer());
      case DECIMAL -> number(value.decimal());
      case STRING -> new BsonString(value.string());
      case ARRAY -> {
        BsonArray array = new BsonArray();
        for (ValueReader element = value.children(); element.next(); ) {
          array.add(decode(element));
        }
        yield array;
      }
      case OBJECT -> {
        BsonDocument document = new BsonDocument();
        for (ValueReader field = value.children(); field.next(); ) {
          document.put(field.name(), decode(field));
        }
        yield typed(document);
      }
    };
  }

  /// Converts a JSON number that is not written as a 64-bit integer.
  private static BsonValue number(String text) {
    if (text.equals("-0")) {
      return Numbers.ZERO;
    }
    double value = Double.parseDouble(text);
    return text.endsWith("E0") && LONG.matcher(text).matches()
        ? new BsonInt64((long) value)
        : new BsonDouble(value);
  }

  /// Tests the form of a date. A regular expression would take a quarter of the time of a scan.
  private static boolean isDate(String text) {
    boolean matches = text.length() == DATE.length();
    for (int at = 0; matches && at < DATE.length(); at++) {
      char each = text.charAt(at);
      matches = DATE.charAt(at) == '0' ? each >= '0' && each <= '9' : each == DATE.charAt(at);
    }
    return matches;
  }

  private static BsonValue date(String text) {
    long seconds =
        LocalDateTime.of(
                digits(text, 0, 4),
                digits(text, 5, 7),
                digits(text, 8, 10),
                digits(text, 11, 13),
                digits(text, 14, 16),
                digits(text, 17, 19))
            .toEpochSecond(ZoneOffset.UTC);
    return new BsonDateTime(seconds * 1_000 + digits(text, 20, 23));
  }

  private static int digits(String text, int from, int to) {
    int number = 0;
    for (int at = from; at < to; at++) {
      number = 10 * number + text.charAt(at) - '0';
    }
    return number;
  }

  /// Returns the value that an Extended JSON wrapper represents, or the document itself if it is
  /// not a wrapper.
  private static BsonValue typed(BsonDocument document) {
    if (document.isEmpty() || document.size() > 2 || !WRAPPERS.contains(document.getFirstKey())) {
      return document;
    }
    try {
      if (document.size() == 1 && document.get("$oid") instanceof BsonString hex) {
        return hex.getValue().equals(hex.getValue().toLowerCase(Locale.ROOT))
            ? new BsonObjectId(new ObjectId(hex.getValue()))
            : document;
      }
      if (document.size() == 1 && document.get("$date") instanceof BsonString text) {
        return isDate(text.getValue()) ? date(text.getValue()) : document;
      }
      Operation.check();
      return BsonDocument.parse(new BsonDocument("", document).toJson()).get("", document);
    } catch (org.bson.json.JsonParseException
        | IllegalArgumentException
        | DateTimeException
        | BSONException _) {
      // A client that writes plain JSON may use these field names for anything.
      return document;
    }
  }
}
