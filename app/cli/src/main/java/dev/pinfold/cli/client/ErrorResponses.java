package dev.pinfold.cli.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.HttpEndpoint;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts error responses to problems, and detects when the address belongs to a different API.
final class ErrorResponses {

  private static final int BYTES_MAX = 64 << 10;

  /// Every Pinfold API serves its OpenAPI document here without authentication.
  private static final String DESCRIPTION = "/openapi.yaml";

  private static final Pattern TITLE = Pattern.compile("(?m)^ +title: *(.+?) *$");

  /// The statuses that any HTTP server may return for an unknown route.
  private static final Set<Integer> UNKNOWN_ROUTE = Set.of(400, 404, 405);

  private final Access access;

  ErrorResponses(Access access) {
    this.access = access;
  }

  /// Converts a response with status 400 or higher.
  ProblemException of(int status, InputStream answer) throws IOException {
    String text = new String(answer.readNBytes(BYTES_MAX), StandardCharsets.UTF_8).strip();
    JsonNode json = json(text);
    if (json == null ? UNKNOWN_ROUTE.contains(status) : isStranger(status, json)) {
      return new ProblemException(otherApi());
    }
    return of(status, json);
  }

  /// Converts an error document, which is null if the body is not JSON.
  ProblemException of(int status, @Nullable JsonNode json) {
    String message = "the server returned HTTP " + status;
    if (json == null) {
      return refused(status, ErrorCodes.REFUSED, message);
    }
    // A failed readiness check has reasons instead of a message.
    if (!json.path("reasons").isEmpty()) {
      message =
          String.join("; ", json.path("reasons").valueStream().map(JsonNode::asText).toList());
    }
    String code = json.path("code").isTextual() ? json.path("code").asText() : ErrorCodes.REFUSED;
    ProblemException refused =
        refused(status, code, json.path("message").asText(json.path("title").asText(message)));
    Problem problem = refused.problem();
    for (Map.Entry<String, JsonNode> detail : json.path("details").properties()) {
      JsonNode value = detail.getValue();
      problem = problem.with(detail.getKey(), value.isTextual() ? value.asText() : value);
    }
    return new ProblemException(problem);
  }

  private ProblemException refused(int status, String code, String message) {
    Problem problem = Problem.of(kind(status), code, message);
    return new ProblemException(
        status == 401 ? problem.with(NextStep.DETAIL, credentials()) : problem);
  }

  private String credentials() {
    return switch (access.api()) {
      case CLUSTER ->
          "pass a file that contains USER:PASSWORD with --credentials-file FILE or"
              + " PINFOLD_CREDENTIALS_FILE";
      case ADMIN -> "pass a token file with --token-file FILE or PINFOLD_TOKEN_FILE";
    };
  }

  private static @Nullable JsonNode json(String text) throws IOException {
    try {
      return Json.read(text);
    } catch (JsonProcessingException _) {
      return null;
    }
  }

  /// Whether the response reports an unknown route or has another API's error format.
  private boolean isStranger(int status, JsonNode json) {
    boolean unknownRoute =
        status == 404
            && (json.path("code").asText().equals(ErrorCodes.NOT_FOUND)
                || json.path("message").asText().equals("not found"));
    // Each API has its own error format.
    boolean isOwnForm =
        switch (access.api()) {
          case CLUSTER -> json.path("code").isNumber();
          case ADMIN -> json.path("code").isTextual();
        };
    return status < 500 && (unknownRoute || !isOwnForm);
  }

  /// Returns the problem for a response from an unexpected API or version.
  Problem otherApi() {
    String who = title();
    String meant = access.api().words();
    if (access.api().title().equals(who)) {
      return Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.OTHER_VERSION,
              "the server does not support this request")
          .with(
              NextStep.DETAIL,
              "compare the versions with pinfold version, and upgrade the servers first");
    }
    return Problem.of(
            Problem.Kind.INVALID,
            ErrorCodes.OTHER_API,
            access.base()
                + " is "
                + (who == null ? "not " + meant : "\"" + who + "\", not " + meant))
        .with(
            NextStep.DETAIL,
            "set the correct address with "
                + access.api().option()
                + " or "
                + access.api().variable()
                + "; the default port is "
                + access.api().port());
  }

  /// Returns the title of the server's OpenAPI document, or null if it has none.
  private @Nullable String title() {
    try (HttpEndpoint endpoint = access.endpoint()) {
      Response in =
          endpoint.send(new Request("GET", DESCRIPTION), Deadline.idle(access.readTimeout().get()));
      Matcher title = TITLE.matcher(new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8));
      return in.status() == 200 && title.find() ? title.group(1) : null;
    } catch (IOException _) {
      // The title only improves the message. The caller already has an error to report.
      return null;
    }
  }

  private static Problem.Kind kind(int status) {
    return switch (status) {
      case 400, 405, 413, 414, 415, 422, 431 -> Problem.Kind.INVALID;
      case 401, 403 -> Problem.Kind.LIMIT;
      case 404 -> Problem.Kind.NOT_FOUND;
      case 409, 412 -> Problem.Kind.CONFLICT;
      case 429 -> Problem.Kind.BUSY;
      default -> Problem.Kind.UNAVAILABLE;
    };
  }
}
