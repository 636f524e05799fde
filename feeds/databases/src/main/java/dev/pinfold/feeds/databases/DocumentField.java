package dev.pinfold.feeds.databases;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// A field that a feed extracts from each document, as a column or a property.
///
/// @param name consists of letters, digits and `_`, so that statements can contain it
/// @param path the field names that lead to the value, separated by dots
public record DocumentField(String name, Type type, String path) {
  /// The type of a field in the sink.
  public enum Type {
    TEXT("a string or an ObjectId"),
    INTEGER("a 64-bit integer"),
    FLOAT("a finite number"),
    BOOLEAN("a boolean"),
    TIMESTAMP("a date, or an ISO 8601 string with a time zone, in the years 1 to 9999");

    private final String accepted;

    Type(String accepted) {
      this.accepted = accepted;
    }
  }

  /// A document that the sink's mapping cannot represent.
  static final class UnmappableException extends Exception {
    private static final long serialVersionUID = 1L;

    UnmappableException(String reason) {
      super(reason);
    }
  }

  /// Returns a `String`, `Long`, `Double`, `Boolean` or `OffsetDateTime` in UTC, or null if the
  /// field is missing or null.
  @Nullable Object valueIn(JsonNode document) throws UnmappableException {
    JsonNode json = document;
    for (String step : path.split("\\.", -1)) {
      json = json.path(step);
    }
    if (json.isMissingNode() || json.isNull()) {
      return null;
    }
    Object value = convert(json);
    if (value == null) {
      throw invalid("must be " + type.accepted);
    }
    return value;
  }

  UnmappableException invalid(String reason) {
    return new UnmappableException("the field " + path + " " + reason);
  }

  private @Nullable Object convert(JsonNode json) {
    return switch (type) {
      // An ObjectId gets the form of a document ID, so that references match.
      case TEXT ->
          json.path("$oid").isTextual() ? "$:o" + json.path("$oid").textValue() : json.textValue();
      case INTEGER ->
          json.canConvertToLong() && json.canConvertToExactIntegral() ? json.longValue() : null;
      case FLOAT ->
          json.isNumber() && Double.isFinite(json.doubleValue()) ? json.doubleValue() : null;
      case BOOLEAN -> json.isBoolean() ? json.booleanValue() : null;
      case TIMESTAMP -> time((json.isObject() ? json.path("$date") : json).asText());
    };
  }

  /// Truncates to PostgreSQL's precision, because its rounding could change the month.
  private static @Nullable OffsetDateTime time(String text) {
    try {
      OffsetDateTime time = OffsetDateTime.parse(text).withOffsetSameInstant(ZoneOffset.UTC);
      return time.getYear() < 1 || time.getYear() > 9999
          ? null
          : time.truncatedTo(ChronoUnit.MICROS);
    } catch (DateTimeException _) {
      return null;
    }
  }
}
