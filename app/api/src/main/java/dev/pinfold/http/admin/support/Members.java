package dev.pinfold.http.admin.support;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonLimits;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.http.limit.BodyLimit;
import dev.pinfold.model.GoDuration;
import dev.pinfold.model.Rfc3339;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Validating access to the fields of a client's JSON object. Errors name the field and its allowed
/// values.
public final class Members {

  private final JsonObject object;

  private Members(JsonObject object) {
    this.object = object;
  }

  public static Members of(JsonObject object) {
    return new Members(object);
  }

  /// Parses the request body, which must be an object.
  public static Members body(Exchange exchange) {
    int bytesMax = exchange.bodyLimit(BodyLimit.Form.WHOLE).bytesMax();
    JsonLimits usual = JsonLimits.DEFAULT;
    JsonLimits limits =
        bytesMax <= usual.bytesMax()
            ? usual
            : new JsonLimits(bytesMax, usual.depthMax(), usual.textCharsMax());
    return new Members(Json.parse(exchange.bytes(), limits).asObject());
  }

  /// Parses a body, treating an empty one as an empty object.
  public static Members optionalBody(byte[] body) {
    return new Members(
        body.length == 0 ? new JsonObject("$", Map.of()) : Json.parse(body).asObject());
  }

  /// Rejects any field that is not listed.
  public Members only(String... names) {
    object.only(names);
    return this;
  }

  public JsonObject object() {
    return object;
  }

  /// Returns the failure for an invalid value.
  public static FailureException invalid(String place, Object found, String allowed) {
    return Failure.of(400, ErrorCodes.INVALID_JSON_MEMBER, "A JSON field has an invalid value.")
        .with("place", place)
        .with("found", found)
        .with("allowed", allowed)
        .raise();
  }

  public boolean has(String name) {
    return object.optional(name) != null;
  }

  public long number(String name, long otherwise, long min, long max) {
    JsonValue value = object.optional(name);
    if (value == null) {
      return otherwise;
    }
    long number = value.asLong();
    if (number < min || number > max) {
      throw invalid(value.place(), number, "a whole number from " + min + " to " + max);
    }
    return number;
  }

  public boolean bool(String name, boolean otherwise) {
    JsonValue value = object.optional(name);
    return value == null ? otherwise : value.asBool();
  }

  /// Returns a required string.
  public String required(String name, int charsMax) {
    return bounded(object.required(name), charsMax);
  }

  public String text(String name, String otherwise, int charsMax) {
    JsonValue value = object.optional(name);
    return value == null ? otherwise : bounded(value, charsMax);
  }

  public static String bounded(JsonValue value, int charsMax) {
    String text = value.asText();
    if (text.length() > charsMax) {
      throw invalid(value.place(), text.length() + " characters", "up to " + charsMax);
    }
    return text;
  }

  /// Reads an expiry, given either as a time (`at`) or as a duration from now (`in`).
  /// @return null for no expiry
  public @Nullable Instant end(String at, String in, Clock clock) {
    JsonValue time = object.optional(at);
    JsonValue duration = object.optional(in);
    if (time != null && duration != null) {
      throw invalid(duration.place(), "both " + at + " and " + in, "only one of them");
    }
    Instant now = clock.instant();
    if (duration != null) {
      Duration length = duration(duration);
      if (length.compareTo(Duration.ofSeconds(1)) < 0) {
        throw invalid(duration.place(), duration.asText(), "one second or more");
      }
      return now.plus(length);
    }
    if (time == null) {
      return null;
    }
    Instant end = time(time);
    if (!end.isAfter(now)) {
      throw invalid(time.place(), time.asText(), "a time in the future");
    }
    return end;
  }

  private static Duration duration(JsonValue value) {
    try {
      return GoDuration.parse(value.asText());
    } catch (ProblemException _) {
      throw invalid(value.place(), value.asText(), "a duration such as 90s, 15m or 72h");
    }
  }

  public static Instant time(JsonValue value) {
    try {
      return Rfc3339.parse(value.asText());
    } catch (ProblemException _) {
      throw invalid(
          value.place(), value.asText(), "an RFC 3339 time, such as 2026-01-31T08:00:00Z");
    }
  }
}
