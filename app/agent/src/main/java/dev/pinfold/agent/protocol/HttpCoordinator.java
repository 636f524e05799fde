package dev.pinfold.agent.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.PathSegment;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.TlsFailure;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.HttpEndpoint;
import dev.pinfold.content.http.HttpStatus;
import dev.pinfold.content.http.JsonLines;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import dev.pinfold.model.PinDigests;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// A [Coordinator] that calls the server's admin API as described in `PROTOCOL.md`. Thread-safe; an
/// interrupt cancels a call.
///
/// Calls fail with `server_unreachable`, `server_timeout`, `server_refused` for a request that can
/// never succeed, `server_failed` for any other error response, or `server_answer_invalid` for a
/// response that violates the protocol.
public final class HttpCoordinator implements Coordinator, AutoCloseable {

  private static final Logger LOG = System.getLogger(HttpCoordinator.class.getName());

  /// The protocol version of release 1.0.0.
  private static final int PROTOCOL = 3;

  private static final int LINE_BYTES_MAX = 1 << 16;
  private static final int HEARTBEAT_BYTES_MAX = 8 << 20;
  private static final int ERROR_BYTES_MAX = 4096;
  private static final int SEGMENT_BYTES_MAX = 64 << 20;

  /// The server reads no data while it writes to the backup's target.
  private static final Duration EXPORT_IDLE = Duration.ofMinutes(5);

  private interface Reader<T> {
    T read(Response body) throws IOException;
  }

  private interface LineReader<T> {
    T read(JsonNode line) throws IOException;
  }

  private final ServerChannel servers;
  private final @Nullable String token;
  private final Duration timeout;

  /// The session of each peer's last heartbeat, which its other requests name.
  private final Map<String, String> sessions = new ConcurrentHashMap<>();

  /// The peer's tags as last logged, or empty while the server accepts those of the agent.
  private volatile String assignedTags = "";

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
    this(
        new ServerFailover(
            bases, base -> new HttpEndpoint(base, timeout, tls, HttpEndpoint.Option.SYSTEM_PROXY)),
        token,
        timeout);
  }

  /// Creates a client that uses a channel, and closes it.
  public HttpCoordinator(ServerChannel servers, @Nullable String token, Duration timeout) {
    this.servers = servers;
    this.token = token;
    this.timeout = timeout;
  }

  /// Registers a new peer's token. This client must have a join token.
  ///
  /// @param tags the tags that the join token must grant
  public void enroll(String peer, String peerToken, Map<String, String> tags) {
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("token", peerToken);
    tags.forEach(body.putObject("tags")::put);
    send(
        request("POST", peer, "/enrollment")
            .with("Content-Type", "application/json")
            .body(body.toString()),
        timeout,
        _ -> true);
  }

  @Override
  public Heartbeat.Answer heartbeat(Heartbeat heartbeat) {
    sessions.put(heartbeat.peer(), heartbeat.session());
    Request request =
        request("PUT", heartbeat.peer(), "")
            .with("Content-Type", "application/json")
            .body(Wire.encode(heartbeat).toString());
    return send(
        request,
        timeout,
        body -> {
          JsonNode answer = JsonLines.object(body, HEARTBEAT_BYTES_MAX);
          if (answer.path("protocol").asInt() < PROTOCOL) {
            throw new ProblemException(
                Problem.of(
                    Kind.UNAVAILABLE,
                    ErrorCodes.UPGRADE_INCOMPLETE,
                    "The server is older than release 1.0.0: upgrade the servers first."));
          }
          logIgnoredTags(answer.path("assigned_tags").toString());
          return Wire.heartbeatAnswer(answer);
        });
  }

  private void logIgnoredTags(String assigned) {
    if (!assigned.isEmpty() && !assigned.equals(assignedTags)) {
      LOG.log(
          Level.WARNING,
          "the server ignores this agent's tags, and the peer has the tags "
              + assigned
              + "; an operator can change them with \"pinfold peer tag\"");
    }
    assignedTags = assigned;
  }

  @Override
  public List<WorkItem> work(String peer, int max, Duration wait) {
    return work(peer, max, "", wait);
  }

  @Override
  public List<WorkItem> work(String peer, int max, int perGroup, Duration wait) {
    return work(peer, max, "&per_group=" + perGroup, wait);
  }

  private List<WorkItem> work(String peer, int max, String options, Duration wait) {
    String query = "/work?max=" + max + "&wait_ms=" + wait.toMillis() + options;
    return send(
        request("GET", peer, query), timeout.plus(wait), body -> lines(body, max, Wire::workItem));
  }

  @Override
  public List<Acknowledgement.Answer> acknowledge(
      String peer, List<Acknowledgement> acknowledgements) {
    return send(
        post(peer, "/acks", acknowledgements, Wire::encode),
        timeout,
        body -> answers(body, acknowledgements.size(), Wire::acknowledgementAnswer));
  }

  @Override
  public @Nullable Digests digests(String peer) {
    Digests digests =
        send(
            request("GET", peer, "/digests"),
            timeout,
            body -> Wire.digests(JsonLines.object(body, LINE_BYTES_MAX)));
    // A custom store may keep no digests.
    return digests.sums().size() == PinDigests.BUCKETS ? digests : null;
  }

  @Override
  public Placement.Page placements(String peer, BitSet buckets, @Nullable String after, int max) {
    if (buckets.cardinality() < PinDigests.BUCKETS) {
      String list = buckets.stream().mapToObj(Integer::toString).collect(Collectors.joining(","));
      return placements(peer, "&buckets=" + list, after, max);
    }
    return placements(peer, after, max);
  }

  @Override
  public Placement.Page placements(String peer, @Nullable String after, int max) {
    return placements(peer, "", after, max);
  }

  private Placement.Page placements(String peer, String filter, @Nullable String after, int max) {
    String query =
        "/placements?max="
            + max
            + filter
            + (after == null ? "" : "&after=" + URLEncoder.encode(after, StandardCharsets.UTF_8));
    return send(request("GET", peer, query), timeout, body -> page(body, max));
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
        post(peer, "/drift", drift, Wire::encode),
        timeout,
        body -> answers(body, drift.size(), Wire::driftAnswer));
  }

  @Override
  public ProtectedPins protectedPins(String peer, @Nullable String after) {
    String query =
        after == null ? "" : "?after=" + URLEncoder.encode(after, StandardCharsets.UTF_8);
    return send(
        request("GET", peer, "/protected" + query),
        timeout,
        body -> Wire.protectedPins(JsonLines.object(body, HEARTBEAT_BYTES_MAX)));
  }

  @Override
  public List<String> denied(String peer, List<String> cids, boolean blocks) {
    return send(
        request("POST", peer, "/denied")
            .with("Content-Type", "application/json")
            .body(Wire.denialCheck(cids, blocks).toString()),
        timeout,
        body -> Wire.denied(JsonLines.object(body, HEARTBEAT_BYTES_MAX)));
  }

  @Override
  public void otherPins(String peer, OtherPinsRequest.Result result) {
    send(
        request("PUT", peer, "/other-pins")
            .with("Content-Type", "application/json")
            .body(Wire.encode(result).toString()),
        timeout,
        _ -> true);
  }

  @Override
  public ScrubState scrub(String peer, @Nullable ScrubState report) {
    Request request =
        report == null
            ? request("GET", peer, "/scrub")
            : request("PUT", peer, "/scrub")
                .with("Content-Type", "application/json")
                .body(Wire.encode(report).toString());
    return send(
        request, timeout, body -> Wire.scrubState(JsonLines.object(body, HEARTBEAT_BYTES_MAX)));
  }

  @Override
  public Map<String, String> export(String peer, String id, InputStream content) {
    return send(
        request("POST", peer, "/exports/" + PathSegment.of(id))
            .with("Content-Type", "application/octet-stream")
            .body(content, -1),
        Deadline.idle(EXPORT_IDLE),
        body -> {
          Map<String, String> rejected = new HashMap<>();
          JsonLines.object(body, HEARTBEAT_BYTES_MAX)
              .path("rejected")
              .properties()
              .forEach(pin -> rejected.put(pin.getKey(), pin.getValue().asText()));
          return rejected;
        });
  }

  @Override
  public BackupSegment backupSegment(String peer, String cid, int number) {
    return send(
        request("GET", peer, "/backup/" + PathSegment.of(cid) + "?segment=" + number),
        Deadline.idle(timeout),
        body ->
            new BackupSegment(
                segment(body),
                (int) header(body, "X-Pinfold-Segments", Integer.MAX_VALUE),
                header(body, "X-Pinfold-Pin-Bytes", Long.MAX_VALUE)));
  }

  /// Reading a body of unknown length, as a proxy may send it, takes twice the memory.
  private static byte[] segment(Response body) throws IOException {
    byte[] car;
    if (body.header("Content-Length") == null) {
      car = body.readNBytes(SEGMENT_BYTES_MAX);
    } else {
      car = new byte[(int) header(body, "Content-Length", SEGMENT_BYTES_MAX)];
      new DataInputStream(body).readFully(car);
    }
    if (body.read() >= 0) {
      throw new JsonLines.BadAnswerException("the segment is larger than 64 MiB");
    }
    return car;
  }

  private static long header(Response response, String name, long max) throws IOException {
    String value = response.header(name);
    if (value == null || !value.matches("[0-9]{1,18}") || Long.parseLong(value) > max) {
      throw new JsonLines.BadAnswerException("the header " + name + " is invalid: " + value);
    }
    return Long.parseLong(value);
  }

  private <T> Request post(String peer, String rest, List<T> items, Function<T, JsonNode> encode) {
    StringBuilder body = new StringBuilder();
    for (T item : items) {
      body.append(encode.apply(item)).append('\n');
    }
    return request("POST", peer, rest)
        .with("Content-Type", "application/x-ndjson")
        .body(body.toString());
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

  private Request request(String method, String peer, String rest) {
    return new Request(method, "/v1/peers/" + PathSegment.of(peer) + rest)
        .with("X-Pinfold-Session", sessions.get(peer))
        .with("Authorization", token == null ? null : "Bearer " + token);
  }

  private <T> T send(Request request, Duration time, Reader<T> reader) {
    return send(request, Deadline.in(time), reader);
  }

  private <T> T send(Request request, Deadline deadline, Reader<T> reader) {
    try (Response answer = servers.send(request, deadline)) {
      if (answer.status() != HttpStatus.OK && answer.status() != HttpStatus.NO_CONTENT) {
        throw failed(request, answer.status(), answer);
      }
      return reader.read(answer);
    } catch (SocketTimeoutException e) {
      throw problem(
          request,
          Kind.UNAVAILABLE,
          ErrorCodes.SERVER_TIMEOUT,
          "The server did not respond in time.",
          e);
    } catch (InterruptedIOException e) {
      throw problem(
          request, Kind.CANCELLED, ErrorCodes.SERVER_CALL_CANCELLED, "The call was cancelled.", e);
    } catch (JsonLines.BadAnswerException e) {
      throw problem(
          request,
          Kind.UNAVAILABLE,
          ErrorCodes.SERVER_ANSWER_INVALID,
          "The server sent an invalid response.",
          e);
    } catch (IOException e) {
      throw problem(
          request,
          Kind.UNAVAILABLE,
          ErrorCodes.SERVER_UNREACHABLE,
          "The connection to the server failed.",
          e);
    }
  }

  private static ProblemException failed(Request request, int status, InputStream body)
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
                never ? ErrorCodes.SERVER_REFUSED : ErrorCodes.SERVER_FAILED,
                never ? "The server rejected the request." : "The server returned an error.")
            .with("request", request.method() + " " + request.target().split("\\?", -1)[0])
            .with("status", status)
            .with("said", said(body.readNBytes(ERROR_BYTES_MAX)));
    return new ProblemException(problem);
  }

  private static String said(byte[] bytes) throws IOException {
    try {
      JsonNode node = JsonLines.object(new ByteArrayInputStream(bytes), ERROR_BYTES_MAX);
      return node.path("code").asText()
          + ": "
          + node.path("title").asText(node.path("message").asText());
    } catch (JsonLines.BadAnswerException e) {
      return new String(bytes, StandardCharsets.UTF_8).strip();
    }
  }

  private static ProblemException problem(
      Request request, Kind kind, String code, String message, IOException cause) {
    Problem problem =
        Problem.of(kind, code, message)
            .with("request", request.method() + " " + request.target().split("\\?", -1)[0])
            .with("cause", words(cause));
    return new ProblemException(problem, cause);
  }

  /// Describes a connection failure. The JDK's TLS messages contain class names.
  private static String words(IOException cause) {
    TlsFailure tls = TlsFailure.of(cause);
    if (tls != null) {
      return tls == TlsFailure.OTHER ? tls.words() + ": " + cause.getMessage() : tls.words();
    }
    String message = String.valueOf(cause.getMessage());
    return cause instanceof ConnectException ? message.toLowerCase(Locale.ROOT) : message;
  }

  @Override
  public void close() {
    servers.close();
  }
}
