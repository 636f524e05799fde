package dev.pinfold.http.admin.support;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Lines;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.http.limit.BodyLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Reads newline-delimited JSON bodies and formats per-line errors.
public final class Ndjson {

  public static final String CONTENT_TYPE = "application/x-ndjson";

  private Ndjson() {}

  /// Reads all lines of a body. One invalid line rejects the whole request.
  /// @throws FailureException 400 with the number of the invalid line, or 413 if there are too many
  ///     lines
  public static <T> List<T> all(Exchange exchange, Function<JsonObject, T> reader) {
    int linesMax = exchange.bodyLimit(BodyLimit.Form.LINES).linesMax();
    Lines lines = exchange.lines();
    List<T> read = new ArrayList<>();
    while (lines.hasNext()) {
      byte[] line = lines.next();
      if (read.size() == linesMax) {
        throw Failure.of(413, ErrorCodes.TOO_MANY_LINES, "The request body has too many lines.")
            .with("allowed", linesMax)
            .raise();
      }
      try {
        read.add(reader.apply(Json.parse(line).asObject()));
      } catch (ProblemException | FailureException e) {
        Failure failure = failure(e);
        throw failure.with("line_of_body", lines.number()).raise();
      }
    }
    return read;
  }

  /// Converts an expected exception to a failure, and rethrows any other.
  public static Failure failure(RuntimeException refusal) {
    return switch (refusal) {
      case FailureException e -> e.failure();
      case ProblemException e when !e.problem().kind().isDefect() -> Failure.of(e.problem(), 400);
      default -> throw refusal;
    };
  }

  /// Writes the fields of an error.
  public static JsonWriter error(Failure failure, JsonWriter json) {
    json.text("code", failure.code()).text("message", failure.message());
    if (!failure.details().isEmpty()) {
      json.name("details").value(failure.details());
    }
    return json;
  }
}
