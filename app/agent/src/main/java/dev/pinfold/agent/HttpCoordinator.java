package dev.pinfold.agent;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.TlsFailure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// A [Coordinator] that calls the server's admin API as described in `PROTOCOL.md`. Thread-safe; an
/// interrupt cancels a call.
///
/// Calls fail with `server_unreachable`, `server_timeout`, `server_refused` for a request that can
/// never succeed, `server_failed` for any other error response, or `server_answer_invalid` for a
/// response that violates the protocol.
public final class HttpCoordinator implements Coordinator, AutoCloseable {

  private static final int LINE_BYTES_MAX = 1 << 16;
  private static final int HEARTBEAT_BYTES_MAX = 8 << 20;
  private static final int ERROR_BYTES_MAX = 4096;

  private interface Reader<T> {
    T read(InputStream body) throws IOException;
  }

  private interface LineReader<T> {
    T read(JsonNode line) throws IOException;
  }

  private final ServerFailover servers;
  private final @Nullable String token;
  private final Duration timeout;

  /// Older servers reject the `per_group` parameter.
  private volatile boolean fairQueues;

  /// @param base the URL of the admin API, for example `https://pins.example.org/admin`
  /// @param token the bearer token, if the server requires one
  /// @param timeout the timeout of a call, in addition to any long-poll time
  public HttpCoordinator(URI base, @Nullable String token, Duration timeout) {
    this(base, token, timeout, null);
  }

  /// Creates a client for a server whose certificate is signed by a private CA.
  ///
  /// @param tls the TLS context; null to use the JVM's trust store
  public HttpCoordinator(
      URI base, @Nullable String token, Duration timeout, @Nullable SSLContext tls) {
    this(List.of(base), token, timeout, tls);
  }

  /// Creates a client for several servers that share a store. It fails over when the current server
  /// is not ready.
  public HttpCoordinator(
      List<URI> bases, @Nullable String token, Duration timeout, @Nullable SSLContext tls) {
    this.token = token;
    this.timeout = timeout;
    this.servers = new ServerFailover(bases, () -> new ServerHttp(timeout, tls));
  }

  @Override
  public Heartbeat.Answer heartbeat(Heartbeat heartbeat) {
    HttpRequest.Builder request =
        request(heartbeat.peer(), "", "application/json")
            .PUT(BodyPublishers.ofString(Wire.encode(heartbeat).toString()));
    return send(
        request,
        timeout,
        body -> {
          JsonNode answer = JsonLines.object(body, HEARTBEAT_BYTES_MAX);
          fairQueues = answer.path("protocol").asInt(1) >= 2;
          return Wire.heartbeatAnswer(answer);
        });
  }

  @Override
  public List<WorkItem> work(String peer, int max, Duration wait) {
    return work(peer, max, "", wait);
  }

  @Override
  public List<WorkItem> work(String peer, int max, int perGroup, Duration wait) {
    return work(peer, max, fairQueues ? "&per_group=" + perGroup : "", wait);
  }

  private List<WorkItem> work(String peer, int max, String options, Duration wait) {
    String query = "/work?max=" + max + "&wait_ms=" + wait.toMillis() + options;
    return send(
        request(peer, query, null).GET(),
        timeout.plus(wait),
        body -> lines(body, max, Wire::workItem));
  }

  @Override
  public List<Acknowledgement.Answer> acknowledge(
      String peer, List<Acknowledgement> acknowledgements) {
    return send(
        request(peer, "/acks", "application/x-ndjson")
            .POST(ndjson(acknowledgements, each -> Wire.encode(each).toString())),
        timeout,
        body -> answers(body, acknowledgements.size(), Wire::acknowledgementAnswer));
  }

  @Override
  public Placement.Page placements(String peer, @Nullable String after, int max) {
    String query =
        "/placements?max="
            + max
            + (after == null ? "" : "&after=" + URLEncoder.encode(after, StandardCharsets.UTF_8));
    return send(request(peer, query, null).GET(), timeout, body -> page(body, max));
  }

  private static Placement.Page page(InputStream body, int max) throws IOException {
    JsonLines lines = new JsonLines(body, LINE_BYTES_MAX);
    List<Placement> placements = new ArrayList<>();
    for (JsonNode line = lines.next(); line != null; line = lines.next()) {
      if (line.has("next")) {
        return new Placement.Page(placements, Wire.optionalText(line, "next"));
      }
      if (placements.size() == max) {
        throw new JsonLines.BadAnswerException("the response has more placements than requested");
      }
      placements.add(Wire.placement(line));
    }
    throw new JsonLines.BadAnswerException("the response is truncated");
  }

  @Override
  public List<Drift.Answer> drift(String peer, List<Drift> drift) {
    return send(
        request(peer, "/drift", "application/x-ndjson")
            .POST(ndjson(drift, each -> Wire.encode(each).toString())),
        timeout,
        body -> answers(body, drift.size(), Wire::driftAnswer));
  }

  private static <T> BodyPublisher ndjson(List<T> items, Function<T, String> encode) {
    StringBuilder body = new StringBuilder();
    for (T item : items) {
      body.append(encode.apply(item)).append('\n');
    }
    return BodyPublishers.ofString(body.toString());
  }

  private static <T> List<T> lines(InputStream body, int max, LineReader<T> reader)
      throws IOException {
    JsonLines lines = new JsonLines(body, LINE_BYTES_MAX);
    List<T> items = new ArrayList<>();
    for (JsonNode line = lines.next(); line != null; line = lines.next()) {
      if (items.size() == max) {
        throw new JsonLines.BadAnswerException("the response has more lines than expected");
      }
      items.add(reader.read(line));
    }
    return items;
  }

  private static <T> List<T> answers(InputStream body, int count, LineReader<T> reader)
      throws IOException {
    List<T> answers = lines(body, count, reader);
    if (answers.size() < count) {
      throw new JsonLines.BadAnswerException("the response has fewer lines than the request");
    }
    return answers;
  }

  private HttpRequest.Builder request(String peer, String rest, @Nullable String type) {
    // URLEncoder encodes a space as "+", which is not a space in a path.
    String name = URLEncoder.encode(peer, StandardCharsets.UTF_8).replace("+", "%20");
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(servers.base() + "/v1/peers/" + name + rest));
    if (type != null) {
      request.header("Content-Type", type);
    }
    if (token != null) {
      request.header("Authorization", "Bearer " + token);
    }
    return request;
  }

  private <T> T send(HttpRequest.Builder builder, Duration time, Reader<T> reader) {
    HttpRequest request = builder.build();
    Deadline deadline = Deadline.in(time);
    try {
      HttpResponse<TimedBody> answer = servers.send(request, deadline);
      try (TimedBody body = answer.body()) {
        return switch (answer.statusCode()) {
          case HttpStatus.OK -> reader.read(body);
          case HttpStatus.NO_CONTENT -> reader.read(InputStream.nullInputStream());
          default -> throw failed(request, answer.statusCode(), body);
        };
      }
    } catch (HttpTimeoutException e) {
      throw problem(
          request, Kind.UNAVAILABLE, "server_timeout", "The server did not respond in time.", e);
    } catch (InterruptedIOException e) {
      throw problem(request, Kind.CANCELLED, "server_call_cancelled", "The call was cancelled.", e);
    } catch (JsonLines.BadAnswerException e) {
      throw problem(
          request,
          Kind.UNAVAILABLE,
          "server_answer_invalid",
          "The server sent an invalid response.",
          e);
    } catch (IOException e) {
      throw problem(
          request,
          Kind.UNAVAILABLE,
          "server_unreachable",
          "The connection to the server failed.",
          e);
    }
  }

  private static ProblemException failed(HttpRequest request, int status, InputStream body)
      throws IOException {
    Kind kind =
        switch (status) {
          case HttpStatus.BAD_REQUEST, HttpStatus.UNPROCESSABLE -> Kind.INVALID;
          case HttpStatus.TOO_LARGE -> Kind.LIMIT;
          case HttpStatus.NOT_FOUND -> Kind.NOT_FOUND;
          case HttpStatus.CONFLICT -> Kind.CONFLICT;
          case HttpStatus.TOO_MANY -> Kind.BUSY;
          default -> Kind.UNAVAILABLE;
        };
    boolean never = kind == Kind.INVALID || kind == Kind.LIMIT;
    Problem problem =
        Problem.of(
                kind,
                never ? "server_refused" : "server_failed",
                never ? "The server rejected the request." : "The server returned an error.")
            .with("request", request.method() + " " + request.uri().getPath())
            .with("status", status)
            .with("said", said(body.readNBytes(ERROR_BYTES_MAX)));
    return new ProblemException(problem);
  }

  private static String said(byte[] bytes) throws IOException {
    try {
      JsonNode node = JsonLines.object(new ByteArrayInputStream(bytes), ERROR_BYTES_MAX);
      return node.path("code").asText() + ": " + node.path("message").asText();
    } catch (JsonLines.BadAnswerException e) {
      return new String(bytes, StandardCharsets.UTF_8).strip();
    }
  }

  private static ProblemException problem(
      HttpRequest request, Kind kind, String code, String message, IOException cause) {
    Problem problem =
        Problem.of(kind, code, message)
            .with("request", request.method() + " " + request.uri().getPath())
            .with("cause", words(cause));
    return new ProblemException(problem, cause);
  }

  /// Describes a connection failure. The JDK's messages contain class names, or are empty when a
  /// connection is refused.
  private static String words(IOException cause) {
    TlsFailure tls = TlsFailure.of(cause);
    if (tls != null) {
      return tls == TlsFailure.OTHER ? tls.words() + ": " + cause.getMessage() : tls.words();
    }
    return switch (cause) {
      case ConnectException refused when refused.getCause() instanceof UnresolvedAddressException ->
          "unknown host";
      case ConnectException _ -> "connection refused";
      // The JDK has no exception type for a response that is not HTTP.
      default ->
          String.valueOf(cause.getMessage()).contains("status line")
              ? "the response is not HTTP; if the server uses TLS, start its address with"
                  + " https://"
              : String.valueOf(cause.getMessage());
    };
  }

  @Override
  public void close() {
    servers.close();
  }
}
