package dev.pinfold.content.kubo;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.HttpEndpoint;
import dev.pinfold.content.http.HttpStatus;
import dev.pinfold.content.http.JsonLines;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Sends [RpcCall]s to a daemon and converts failures into problems.
///
/// A daemon reports a failure in the middle of a stream in an HTTP trailer. The call then fails
/// after the earlier items have been delivered.
final class KuboRpc implements AutoCloseable {

  private static final int ANSWER_BYTES_MAX = 1 << 20;
  private static final int LINE_BYTES_MAX = 1 << 16;
  private static final int ERROR_BYTES_MAX = 4096;
  private static final Pattern QUOTATION = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"");

  private interface Reader<T> {
    T read(InputStream body) throws IOException;
  }

  /// A request body.
  record Upload(String contentType, InputStream body) {}

  private final URI api;
  private final @Nullable String authorization;
  private final HttpEndpoint http;

  KuboRpc(URI api, @Nullable String authorization, KuboTimeouts timeouts) {
    this.api = api;
    this.authorization = authorization;
    this.http = new HttpEndpoint(api, timeouts.connect(), null);
  }

  URI api() {
    return api;
  }

  boolean isLocal() {
    return http.isLocal();
  }

  /// Runs a call whose response is one JSON object.
  JsonNode object(RpcCall call, Deadline deadline) {
    return object(call, deadline, ANSWER_BYTES_MAX);
  }

  JsonNode object(RpcCall call, Deadline deadline, int bytesMax) {
    return send(call, null, deadline, body -> JsonLines.object(body, bytesMax));
  }

  /// Runs a call whose response is binary, and returns at most `bytesMax` bytes of it.
  byte[] bytes(RpcCall call, Deadline deadline, int bytesMax) {
    return send(call, null, deadline, body -> body.readNBytes(bytesMax));
  }

  /// Runs a streaming call and delivers each JSON object as it arrives.
  void lines(RpcCall call, Deadline deadline, Consumer<JsonNode> consumer) {
    lines(call, null, deadline, consumer);
  }

  /// Runs a streaming call that may have a request body.
  void lines(
      RpcCall call, @Nullable Upload upload, Deadline deadline, Consumer<JsonNode> consumer) {
    send(
        call,
        upload,
        deadline,
        body -> {
          JsonLines lines = new JsonLines(body, LINE_BYTES_MAX);
          for (JsonNode line = lines.next(); line != null; line = lines.next()) {
            if ("error".equals(line.path("Type").asText()) && line.has("Message")) {
              throw failed(call, HttpStatus.SERVER_ERROR, line.path("Message").asText());
            }
            consumer.accept(line);
          }
          return true;
        });
  }

  /// Sends a call and returns the response, whatever its status. The caller must close it.
  Response response(RpcCall call, Deadline deadline) throws IOException {
    return http.send(request(call), deadline);
  }

  /// Runs a call whose response is binary and of any size. The caller must close the stream.
  InputStream stream(RpcCall call, Deadline deadline) throws IOException {
    Response answer = response(call, deadline);
    if (answer.status() == HttpStatus.OK) {
      return answer;
    }
    try (answer) {
      throw failed(call, answer.status(), message(answer));
    }
  }

  private Request request(RpcCall call) {
    return new Request("POST", call.path())
        .with("Authorization", authorization)
        .retried(call.repeatable());
  }

  private <T> T send(RpcCall call, @Nullable Upload upload, Deadline deadline, Reader<T> reader) {
    Request request = request(call);
    if (upload != null) {
      request = request.with("Content-Type", upload.contentType()).body(upload.body(), -1);
    }
    try (Response answer = http.send(request, deadline)) {
      if (answer.status() != HttpStatus.OK) {
        throw failed(call, answer.status(), message(answer));
      }
      return reader.read(answer);
    } catch (SocketTimeoutException e) {
      throw new ProblemException(timedOut(call), e);
    } catch (Response.StreamErrorException e) {
      throw failed(call, HttpStatus.SERVER_ERROR, String.valueOf(e.getMessage()));
    } catch (JsonLines.BadAnswerException e) {
      throw new ProblemException(daemonFailed(call, Kind.UNAVAILABLE, e.getMessage()), e);
    } catch (IOException e) {
      throw new ProblemException(
          DaemonProblem.ofConnection(api, e).with("command", call.command()), e);
    }
  }

  private static String message(InputStream body) throws IOException {
    byte[] bytes = body.readNBytes(ERROR_BYTES_MAX);
    String text = new String(bytes, StandardCharsets.UTF_8);
    try {
      JsonNode node = JsonLines.object(new ByteArrayInputStream(bytes), ERROR_BYTES_MAX);
      return node.path("Message").asText(text);
    } catch (JsonLines.BadAnswerException e) {
      return text.strip();
    }
  }

  private static ProblemException failed(RpcCall call, int status, String message) {
    String lower = withoutQuotations(message).toLowerCase(Locale.ROOT);
    if (status == HttpStatus.NOT_FOUND) {
      return new ProblemException(
          problem(
              call,
              Kind.INVALID,
              ErrorCodes.DAEMON_LACKS_COMMAND,
              "The IPFS daemon does not support the command."));
    }
    if (status == HttpStatus.FORBIDDEN) {
      return new ProblemException(
          problem(call, Kind.INVALID, ErrorCodes.DAEMON_FORBIDDEN, "The IPFS daemon denied access.")
              .with("said", message)
              .with("next", DaemonProblem.ACCESS_HELP));
    }
    if (lower.contains("not pinned")) {
      return new ProblemException(
          problem(call, Kind.NOT_FOUND, ErrorCodes.NOT_PINNED, "The CID is not pinned."));
    }
    if (lower.contains("timed out") || lower.contains("deadline exceeded")) {
      return new ProblemException(timedOut(call).with("said", message));
    }
    Kind kind = status < HttpStatus.SERVER_ERROR ? Kind.INVALID : Kind.UNAVAILABLE;
    return new ProblemException(daemonFailed(call, kind, message).with("status", status));
  }

  /// Removes quoted strings from an error message. Kubo quotes the client's input, which must not
  /// affect how the error is classified.
  static String withoutQuotations(String message) {
    return QUOTATION.matcher(message).replaceAll("");
  }

  private static Problem timedOut(RpcCall call) {
    return problem(
        call,
        Kind.CANCELLED,
        ErrorCodes.DAEMON_TIMEOUT,
        "The IPFS daemon did not respond in time.");
  }

  private static Problem daemonFailed(RpcCall call, Kind kind, @Nullable String said) {
    return problem(call, kind, ErrorCodes.DAEMON_FAILED, "The IPFS daemon returned an error.")
        .with("said", said == null ? "" : said);
  }

  private static Problem problem(RpcCall call, Kind kind, String code, String message) {
    return Problem.of(kind, code, message).with("command", call.command());
  }

  @Override
  public void close() {
    http.close();
  }
}
